package io.tamada.chaos.cluster.backup;

import static io.tamada.chaos.cluster.backup.BackedUpCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.TestBinaries;
import io.tamada.chaos.cluster.TestNode;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Does what an operator does after a member has rejoined without its last transactions.
///
/// @param former the member that had the transactions.
record LostTransactions(BackedUpCluster backups, TestNode former) {

    /// Returns the output of `tamada why` as soon as it names the table.
    String awaitReport(String table) {
        backups.awaitEvent("wal_diverged");
        String report =
                Await.value(
                        "the report about " + table,
                        TIMEOUT,
                        () -> {
                            String output = backups.succeed("why");
                            return output.contains(table)
                                    ? new Await.Seen.Yes<>(output)
                                    : new Await.Seen.NotYet<>(output);
                        });
        assertThat(backups.events()).contains(table);
        assertThat(former.rest("/why/diverged-wal").body())
                .contains("committed transaction")
                .doesNotContain(table);
        return report;
    }

    /// Runs the command of the report as it is printed, and queries the temporary server.
    String restoreAndQuery(String report, String query) {
        Matcher command = find("(?m)^ +(tamada .*restore --to-dir (\\S+) .*)$", report);
        String output = shell(command.group(1));
        try {
            assertThat(output).contains("up to its last transaction");
            String psql = TestBinaries.POSTGRES.resolve("psql").toString();
            return Launched.run(
                            Launched.As.POSTGRES,
                            backups.cluster().directory(),
                            TIMEOUT,
                            List.of(psql, "-XAtc", query, find("URL: (.*)", output).group(1)))
                    .strip();
        } finally {
            var _ = backups.succeed("restore", "--to-dir", command.group(2), "--remove");
        }
    }

    private String shell(String command) {
        String directory = Objects.requireNonNull(AgentProgram.launcher().getParent()).toString();
        return Launched.run(
                Launched.As.CALLER,
                backups.cluster().directory(),
                TIMEOUT,
                List.of("sh", "-c", "PATH=$0:$PATH; " + command, directory));
    }

    private static Matcher find(String pattern, String text) {
        Matcher match = Pattern.compile(pattern).matcher(text);
        assertThat(match.find()).as(text).isTrue();
        return match;
    }
}
