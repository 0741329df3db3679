package io.tamada.chaos.cluster.backup;

import static io.tamada.chaos.cluster.backup.BackedUpCluster.TIMEOUT;

import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Processes;
import io.tamada.chaos.cluster.SetupNodes;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the forms of restore that leave the cluster unchanged, and queries the restored data.
///
/// @param query returns one value without quotation marks.
record RestoreForms(BackedUpCluster backups, String query) {

    /// @param rows the result of the query; null if the command has failed.
    record RestoreResult(int code, String output, @Nullable String rows) {}

    RestoreResult toDirectory(Instant time, String... options) throws IOException {
        Path directory = backups.cluster().directory().resolve("rescue");
        try {
            BackedUpCluster.CommandOutcome restore =
                    backups.run(
                            Stream.concat(
                                            Stream.of(
                                                    "restore",
                                                    "--to-dir",
                                                    directory.toString(),
                                                    "--at=" + time),
                                            Stream.of(options))
                                    .toArray(String[]::new));
            String rows = null;
            if (restore.code() == 0) {
                String url = restore.output().replaceFirst("(?ms).*^URL: ([^\n]+).*", "$1");
                rows =
                        Launched.run(
                                        Launched.As.POSTGRES,
                                        backups.cluster().directory(),
                                        TIMEOUT,
                                        List.of("psql", "-XAtc", query, url))
                                .strip();
            }
            return new RestoreResult(restore.code(), restore.output(), rows);
        } finally {
            Processes.killInstance(directory.resolve("data"));
            DurableFiles.deleteTree(directory);
        }
    }

    RestoreResult onNewMachine(Path repository, Instant time) throws IOException {
        try (SetupNodes nodes = new SetupNodes()) {
            Launched setup =
                    nodes.start(
                            "tamada setup --restore-from %s --at=%s --no-start --backup-to none --port %d --api-port %d --etcd-port %d"
                                            .formatted(
                                                    repository,
                                                    time,
                                                    nodes.postgres,
                                                    nodes.api,
                                                    FreePorts.pair())
                                    + nodes.own(1));
            int code = setup.exitWithin(TIMEOUT);
            return new RestoreResult(
                    code, setup.output(), code == 0 ? nodes.queryStopped(1, query) : null);
        }
    }
}
