package io.tamada.features.backup.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.catalog.RestoreTargets;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that choose the state to restore.
public final class RestoreTargetOptions {

    @Option(
            names = "--at",
            paramLabel = "TARGET",
            description =
                    "State to restore: a time such as \"2027-01-31 14:30\" (local, unless it has an offset), \"30m ago\", an LSN, the label of a backup, or latest. Default: latest, but tamada restore --in-place requires a target.")
    private @Nullable String at;

    @Option(
            names = "--timeline",
            paramLabel = "N",
            description =
                    "Timeline to recover along, for example to reach commits that an asynchronous failover has lost. Default: the timeline that the cluster was on at the target.")
    private @Nullable Integer timeline;

    @Mixin private RecoveryOptions recovery = new RecoveryOptions();

    public RecoveryOptions recovery() {
        return recovery;
    }

    /// Returns the name of an option that was given, or null if none was.
    public @Nullable String given() {
        return at != null ? "--at" : timeline != null ? "--timeline" : recovery.given();
    }

    /// Whether `--at` was given.
    public boolean hasTarget() {
        return at != null;
    }

    /// Returns the target. A relative time is counted from this call.
    public RestoreTarget target() throws CommandException {
        if (at == null) {
            return new RestoreTarget.Latest();
        }
        RestoreTarget target = RestoreTargets.parse(at, Instant.now(), ZoneId.systemDefault());
        if (target == null) {
            throw CommandException.usage(
                    "--at: found '%.80s', expected %s. A local time at which the clocks change needs an offset."
                            .formatted(at, RestoreTargets.EXPECTED));
        }
        return target;
    }

    /// Returns null unless the user has chosen a timeline.
    public @Nullable Integer timeline() throws CommandException {
        if (timeline != null && timeline < 1) {
            throw CommandException.usage(
                    "--timeline: found %d, expected a number of at least 1".formatted(timeline));
        }
        return timeline;
    }
}
