package io.tamada.chaos.cluster.backup;

import static io.tamada.chaos.cluster.backup.BackedUpCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Processes;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.TestSignal;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// Brings a primary into the state in which its upload of one segment hangs, and later segments
/// have overtaken that one.
///
/// @param pipe blocks the upload. It has the name of pgBackRest's temporary file.
record QueuedWal(TestNode primary, Path pipe) {

    private static final int SEGMENTS = 6;

    /// Commits a row.
    interface RowWriter {
        void write() throws SQLException;
    }

    static QueuedWal block(TestNode primary, Path repository, RowWriter writer)
            throws SQLException, IOException {
        long archiver = Processes.withTitle(primary.dataDirectory(), "archiver");
        List<String> segments = new ArrayList<>();
        Path pipe;
        TestSignal.STOP.to(archiver);
        try {
            for (int i = 0; i < SEGMENTS; i++) {
                writer.write();
                segments.addAll(
                        Sql.column(
                                primary.postgresPort(), "SELECT pg_walfile_name(pg_switch_wal())"));
            }
            String blocked = segments.get(2);
            String script =
                    "d=$(echo %s/archive/*/*-1)/%s && mkdir -p $d && f=$d/%s-$(sha1sum <pg_wal/%3$s | cut -c-40).zst.pgbackrest.tmp && mkfifo $f && echo $f"
                            .formatted(repository, blocked.substring(0, 16), blocked);
            pipe =
                    Path.of(
                            Launched.run(
                                            Launched.As.POSTGRES,
                                            primary.dataDirectory(),
                                            TIMEOUT,
                                            List.of("sh", "-c", script))
                                    .strip());
        } finally {
            TestSignal.CONT.to(archiver);
        }
        var queued = new QueuedWal(primary, pipe);
        Await.until(
                "the last segment to overtake the blocked one",
                Duration.ofMinutes(1),
                () -> queued.files().contains(segments.getLast()),
                queued::files);
        assertThat(queued.workers()).isNotEmpty();
        return queued;
    }

    private String files() {
        return Arrays.toString(Objects.requireNonNull(pipe.getParent()).toFile().list());
    }

    /// Returns the processes that archive asynchronously for this node.
    List<Long> workers() {
        return Processes.withArgument(primary.dataDirectory() + ".tamada").stream()
                .filter(pid -> Processes.title(pid).matches(".*archive-push:(async|local).*"))
                .toList();
    }
}
