package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// A variable that Compose does not pass on is ignored without any message.
class ComposeVariablesTest {

    private static final Pattern FIRST_COLUMN =
            Pattern.compile("(?m)(?<=^\\| `|\\G`, `)[A-Z][A-Z0-9_]+");

    /// These differ between the nodes, or the other services of a compose file depend on them.
    private static final String FIXED =
            "NODE_(NAME|HOST)|LOCATIONS|LOCATION_DNS|LISTEN_ADDRESS|ETCD_(HOSTS|VOTE)|PGDATA|PATRONI_CONFIG_FILE|POSTGRES_SOCKETS";

    @Test
    void everyDocumentedVariableOfANodeIsPassedOn() throws IOException {
        String manual = Files.readString(Path.of("../docs/reference/variables.md"));
        String section =
                manual.substring(
                        manual.indexOf("## Variables of `tamada node`"),
                        manual.indexOf("## Other variables"));
        List<String> documented =
                FIRST_COLUMN.matcher(section).results().map(MatchResult::group).toList();
        List<String> passed = Files.readAllLines(Path.of("../compose/node-variables.txt"));
        String compose = Files.readString(Path.of("../compose/three-node.yaml"));

        assertThat(documented)
                .contains("TLS_ENABLED", "RESTORE_PASSPHRASE")
                .filteredOn(name -> !passed.contains(name) && !compose.contains(name + ": "))
                .allMatch(name -> name.matches(FIXED));
    }
}
