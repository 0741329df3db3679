package io.tamada.rest.control;

import io.tamada.core.cluster.ConfigChange.Author;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.order.ServerRequestSlot;
import io.tamada.core.port.ControlStore;
import io.tamada.core.port.PeerProbe;
import io.tamada.core.port.TimeSource;
import io.tamada.rest.RestServerSettings;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The parts of the agent on which the command controllers act.
///
/// @param settings supplies the current settings, which a reload may change.
/// @param wake wakes the HA loop.
/// @param reload reads the configuration file again.
/// @param onCommand records who has sent a command. Changes of the configuration have their own
///     history.
/// @param onForcedFailover records who has accepted which risk.
public record ControlPorts(
        Supplier<RestServerSettings> settings,
        SnapshotHolder snapshots,
        ControlStore store,
        PeerProbe peers,
        ServerRequestSlot serverRequests,
        ConfigCheck check,
        TrialStartCheck startCheck,
        TimeSource time,
        Runnable wake,
        Runnable reload,
        RestartSchedule restarts,
        DashboardRequests page,
        PlannedStopReport stopReport,
        Consumer<Author> onCommand,
        BiConsumer<Author, String> onForcedFailover) {}
