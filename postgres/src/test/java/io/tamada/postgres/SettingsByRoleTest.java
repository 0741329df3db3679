package io.tamada.postgres;

import static io.tamada.core.cluster.ConfiguredRole.PRIMARY;
import static io.tamada.core.cluster.ConfiguredRole.REPLICA;
import static io.tamada.core.cluster.ConfiguredRole.STANDBY_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.core.cluster.SettingsByRole;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.wal.Timeline;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real server has the settings of its role whenever a start or a promotion has ended.
@Unprivileged
@Tag("slow")
class SettingsByRoleTest {

    private static final String REPLICATION = "host replication all samehost trust";
    private static final List<String> WITH_ANALYST =
            List.of(REPLICATION, "host all postgres,analyst samehost trust");
    private static final List<String> WITHOUT_ANALYST =
            List.of(REPLICATION, "host all postgres samehost trust");

    @TempDir Path root;

    @Test
    void aServerHasTheSettingsOfEachRoleThatItTakes() throws Exception {
        var settings =
                new SettingsByRole(
                        Map.of(
                                PRIMARY, Map.of("work_mem", "5MB", "max_files_per_process", "900"),
                                REPLICA, Map.of("work_mem", "6MB"),
                                STANDBY_LEADER, Map.of("work_mem", "7MB")),
                        Map.of(PRIMARY, WITHOUT_ANALYST),
                        Map.of(REPLICA, List.of("readers ann analyst")));
        try (TestInstance node = withAnalyst(WITH_ANALYST, settings)) {
            assertThat(admitsAnalyst(node)).isFalse();
            assertThat(node.query("SHOW work_mem")).isEqualTo("5MB");

            restartAsStandby(node);
            assertThat(admitsAnalyst(node)).isTrue();
            assertThat(node.query("SHOW work_mem")).isEqualTo("6MB");
            assertThat(node.file("pg_ident.conf")).contains("readers ann analyst");

            node.control.configure(config(WITH_ANALYST, settings.asStandbyLeader()));
            node.awaitAnswer("SHOW work_mem", "7MB");
            node.control.configure(config(WITH_ANALYST, settings));
            node.awaitAnswer("SHOW work_mem", "6MB");

            node.succeed(new PostgresCommand.Promote(new Timeline(2)));
            assertThat(admitsAnalyst(node)).isFalse();
            assertThat(node.query("SHOW work_mem")).isEqualTo("5MB");
            assertThat(node.file("pg_ident.conf")).doesNotContain("readers ann analyst");
            node.awaitStatus(it -> it.restart().toString().contains("900"));

            restartAsStandby(node);
            node.query("SELECT pg_promote()");
            node.awaitAnswer("SHOW work_mem", "5MB");
            assertThat(admitsAnalyst(node)).as("after a manual promotion").isFalse();
        }
    }

    @Test
    void aRoleWithoutAListGetsTheUsersFileBack() throws Exception {
        var settings = new SettingsByRole(Map.of(), Map.of(REPLICA, WITH_ANALYST), Map.of());
        try (TestInstance node = withAnalyst(List.of(), settings)) {
            String own = node.file("pg_hba.conf");

            restartAsStandby(node);
            assertThat(admitsAnalyst(node)).isTrue();

            node.succeed(new PostgresCommand.Promote(new Timeline(2)));
            assertThat(node.file("pg_hba.conf")).isEqualTo(own);
        }
    }

    @Test
    void theLastGeneralListsStayWhenTheyAreRemovedOnAStandby() throws Exception {
        var settings =
                new SettingsByRole(
                        Map.of(),
                        Map.of(REPLICA, WITH_ANALYST),
                        Map.of(REPLICA, List.of("readers ann analyst")));
        try (TestInstance node = withAnalyst(WITHOUT_ANALYST, settings)) {
            PostgresSection general =
                    config(WITHOUT_ANALYST, settings)
                            .postgres()
                            .with()
                            .ident(List.of("writers bob postgres"))
                            .build();
            node.control.configure(ClusterConfig.DEFAULTS.withPostgres(general));
            restartAsStandby(node);
            assertThat(admitsAnalyst(node)).isTrue();

            node.control.configure(config(List.of(), settings));
            restartAsStandby(node);
            node.succeed(new PostgresCommand.Promote(new Timeline(2)));

            assertThat(admitsAnalyst(node)).isFalse();
            assertThat(node.file("pg_ident.conf")).contains("writers").doesNotContain("readers");
        }
    }

    @Test
    void invalidRulesOfThePrimaryDoNotLeaveThoseOfTheStandbyInEffect() throws Exception {
        try (TestInstance node = withAnalyst(WITH_ANALYST, SettingsByRole.NONE)) {
            var typo = Map.of(PRIMARY, List.of("hots all postgres samehost trust"));
            node.control.configure(
                    config(WITH_ANALYST, new SettingsByRole(Map.of(), typo, Map.of())));
            restartAsStandby(node);
            assertThat(admitsAnalyst(node)).isTrue();

            node.succeed(new PostgresCommand.Promote(new Timeline(2)));
            assertThat(admitsAnalyst(node)).isFalse();
            node.succeed(new PostgresCommand.Stop(StopMode.FAST));
            node.succeed(new PostgresCommand.StartAsPrimary());
            assertThat(admitsAnalyst(node)).isFalse();
            assertThat(node.query("SELECT 1")).isEqualTo("1");
        }
    }

    private TestInstance withAnalyst(List<String> general, SettingsByRole settings)
            throws Exception {
        TestInstance node = new TestInstance(root, "node-a");
        node.control.configure(config(general, settings));
        node.bootstrap();
        node.query("CREATE ROLE analyst LOGIN");
        return node;
    }

    private static ClusterConfig config(List<String> general, SettingsByRole settings) {
        return ClusterConfig.DEFAULTS.withPostgres(
                PostgresSection.DEFAULTS.withHba(general).withByRole(settings));
    }

    private static void restartAsStandby(TestInstance node) throws InterruptedException {
        node.succeed(new PostgresCommand.Stop(StopMode.FAST));
        node.succeed(new PostgresCommand.StartAsStandby(null));
    }

    private static boolean admitsAnalyst(TestInstance node) {
        String url = "jdbc:postgresql://127.0.0.1:" + node.settings.listen().port() + "/postgres";
        try (Connection connection = DriverManager.getConnection(url, "analyst", "")) {
            return !connection.isClosed();
        } catch (SQLException refused) {
            assertThat(refused.getMessage()).contains("no pg_hba.conf entry");
            return false;
        }
    }
}
