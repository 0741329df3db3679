package io.tamada.rest.control;

import io.tamada.core.cluster.ConfigChange.Author;
import io.tamada.core.loop.SnapshotBoard;
import io.tamada.core.order.OrderBoard;
import io.tamada.core.port.ControlStore;
import io.tamada.core.port.PeerProbe;
import io.tamada.core.port.TimeSource;
import io.tamada.rest.RestSettings;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The parts of the agent on which the command controllers act.
///
/// @param settings supplies the current settings, which a reload may change.
/// @param wake wakes the HA loop.
/// @param reload reads the configuration file again.
/// @param onCommand records who has sent a command. Changes of the configuration have their own
///     history.
public record ControlPorts(
        Supplier<RestSettings> settings,
        SnapshotBoard snapshots,
        ControlStore store,
        PeerProbe peers,
        OrderBoard orders,
        ConfigCheck check,
        StartCheck startCheck,
        TimeSource time,
        Runnable wake,
        Runnable reload,
        RestartSchedule restarts,
        PageRequests page,
        PlannedStopReport stopReport,
        Consumer<Author> onCommand) {}
