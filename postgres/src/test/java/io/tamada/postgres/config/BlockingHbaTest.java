package io.tamada.postgres.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class BlockingHbaTest {

    private static final List<String> ROLES = List.of("postgres", "replicator");

    private static String of(String hba, List<String> roles) {
        return BlockingHba.of(hba, roles, roles);
    }

    @Test
    void linesForEverybodyAreForTheAgentsOnly() {
        assertThat(of("# comment\nlocal all all peer map=x\n", ROLES))
                .isEqualTo("local all \"postgres\",\"replicator\" peer map=x\n");
    }

    @Test
    void aRoleOfOursKeepsItsLineAndOthersLoseTheirs() {
        String hba =
                """
                host replication replicator 10.0.0.0/8 scram-sha-256
                host app webapp,"postgres" 0.0.0.0/0 md5
                hostssl all webapp 0.0.0.0 0.0.0.0 md5
                host all all 10.9.9.9/32 reject
                """;
        assertThat(of(hba, ROLES))
                .isEqualTo(
                        """
                        host replication "replicator" 10.0.0.0/8 scram-sha-256
                        host app "postgres" 0.0.0.0/0 md5
                        host all "postgres","replicator" 10.9.9.9/32 reject
                        """);
    }

    @Test
    void whoCannotBeToldMayReplicateAndTheAgentsComeInByPassword() {
        String hba =
                """
                host all +admins 0.0.0.0/0 md5
                host all /^w 0.0.0.0/0 md5
                host all @users 0.0.0.0/0 md5
                host all "all" 0.0.0.0/0 md5
                host replication +standbys 10.0.0.0/8 scram-sha-256
                """;
        String byPassword =
                """
                host all "postgres","replicator" samehost md5
                host replication "postgres","replicator" all md5
                """;
        String here = "local all,replication \"postgres\",\"replicator\" md5\n";
        assertThat(of(hba, ROLES))
                .isEqualTo(
                        "host replication +standbys 10.0.0.0/8 scram-sha-256\n"
                                + byPassword
                                + here);
        assertThat(of("include other.conf\n", ROLES)).isEqualTo(byPassword + here);
        assertThat(BlockingHba.of("include other.conf\n", ROLES, List.of())).isEmpty();
        assertThat(of("host all \"/^p\" all md5\nhost all postgres all reject", ROLES))
                .as("before somebody else's rule shuts the agents out")
                .isEqualTo(byPassword + "host all \"postgres\" all reject\n" + here);
        assertThat(
                        of(
                                "hostnossl all all all reject\nlocal all all peer\n@include x\n"
                                        + "hostssl all +dba all md5",
                                ROLES))
                .as("their own line, which asks for no password, comes first")
                .endsWith("local all \"postgres\",\"replicator\" peer\n" + byPassword + here);
    }

    @Test
    void aLineMayGoOnInTheNextAndAListBehindACommaAndAName() {
        assertThat(of("host all \\\n  web, postgres 0.0.0.0/0 md5", ROLES))
                .isEqualTo("host all \"postgres\" 0.0.0.0/0 md5\n");
        assertThat(of("host \"my db\" \"web app\",postgres 0.0.0.0/0 md5", ROLES))
                .isEqualTo("host \"my db\" \"postgres\" 0.0.0.0/0 md5\n");
    }
}
