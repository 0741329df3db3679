package io.tamada.postgres.copy;

import io.tamada.core.postgres.ControlData;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.operation.RunningTask;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Determines whether a primary that was not shut down cleanly has written WAL past the fork point
/// of its timeline. The control file does not show this, and crash recovery would add a checkpoint.
/// pg_waldump reads as far as recovery would, and changes nothing.
final class WalPastFork {

    private static final Duration LIMIT = Duration.ofHours(1);

    /// pg_waldump says one of these where no valid record follows.
    private static final List<String> ENDS =
            List.of(
                    "error in WAL record",
                    "could not find a valid record",
                    "could not find any WAL file",
                    "could not find file");

    enum WalExtent {
        WITHIN,
        BEYOND,
        UNKNOWN
    }

    private final InstanceParts instance;

    WalPastFork(InstanceParts instance) {
        this.instance = instance;
    }

    WalExtent reach(RunningTask operation, ControlData control, Lsn point)
            throws IOException, InterruptedException {
        if (!control.checkpoint().isBefore(point)) {
            return WalExtent.BEYOND;
        }
        Timeline timeline = control.timeline();
        operation.progress("reading the local WAL up to " + point);
        WalExtent upTo =
                read(
                        operation,
                        timeline,
                        List.of("--start=" + control.checkpoint(), "--end=" + point));
        return upTo == WalExtent.BEYOND
                ? read(operation, timeline, List.of("--start=" + point, "--limit=1"))
                : upTo;
    }

    /// @return `BEYOND` if the whole range exists.
    private WalExtent read(RunningTask operation, Timeline timeline, List<String> range)
            throws IOException, InterruptedException {
        InstanceSettings settings = instance.settings();
        List<String> command = new ArrayList<>();
        command.add(settings.binary("pg_waldump").toString());
        command.add("--quiet");
        command.add("--path=" + settings.dataDirectory().resolve("pg_wal"));
        command.add("--timeline=" + timeline);
        command.addAll(range);
        Tool dump =
                Tool.start(
                        command,
                        CleanEnvironment.forTool(),
                        settings.dataDirectory(),
                        instance.state().toolLog("pg_waldump"));
        Tool.ToolResult result = operation.finish(dump, LIMIT);
        if (result.succeeded()) {
            return WalExtent.BEYOND;
        }
        return ENDS.stream().anyMatch(dump.outputText()::contains)
                ? WalExtent.WITHIN
                : WalExtent.UNKNOWN;
    }
}
