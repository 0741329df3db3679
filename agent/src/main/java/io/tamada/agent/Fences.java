package io.tamada.agent;

import io.tamada.agent.fencing.FencedServer;
import io.tamada.agent.fencing.FencingLayers;
import io.tamada.agent.fencing.FencingThread;
import io.tamada.agent.fencing.LinuxWatchdog;
import io.tamada.agent.guard.Guard;
import io.tamada.agent.guard.GuardBinary;
import io.tamada.config.AgentSettings;
import io.tamada.config.WatchdogSettings;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.fencing.FencingStatus.FencingMode;
import io.tamada.core.port.Fencing;
import io.tamada.platform.os.PipeWatchdog;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.os.PosixWatchdog;
import io.tamada.postgres.LinuxPostgresControl;
import io.tamada.postgres.settings.InstanceSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The fencing layers, which stop a primary whose lease has expired. Each layer covers a failure of
/// the previous one: the fencing thread in this process, the guard process, and the kernel
/// watchdog.
final class Fences implements AutoCloseable {

    /// How long an adopted primary may run before its lease is confirmed.
    private static final Duration GRACE_AT_START = Duration.ofSeconds(10);

    private final FencingThread fencingThread;
    private final @Nullable Guard guard;
    private final Fencing layers;

    /// @param onFencing called when the guard has stopped the server.
    Fences(
            AgentSettings settings,
            LinuxPostgresControl postgres,
            SharedState shared,
            Consumer<Guard.FencingEvent> onFencing) {
        this.guard = guard(settings, postgres, shared, onFencing);
        this.layers = new FencingLayers(guard, watchdog(settings.watchdog(), shared));
        this.fencingThread =
                new FencingThread(
                        shared.deadline,
                        new FencedInstance(postgres, guard),
                        shared.clock,
                        shared::isPaused,
                        GRACE_AT_START);
        shared.fencingThread = fencingThread;
    }

    /// Returns the fencing layers outside this process, which the HA loop arms with its lease.
    Fencing layers() {
        return layers;
    }

    void start() {
        fencingThread.start();
    }

    static Path guardDirectory(AgentSettings settings) {
        return InstanceSettings.stateDirectoryOf(settings.postgresql().dataDirectory())
                .resolve("guard");
    }

    /// Starts and returns the guard, or returns null if the guard is turned off.
    private static @Nullable Guard guard(
            AgentSettings settings,
            LinuxPostgresControl postgres,
            SharedState shared,
            Consumer<Guard.FencingEvent> onFencing) {
        Path place = guardDirectory(settings);
        FencingMode mode = settings.tamada().guard();
        if (mode == FencingMode.OFF) {
            Guard.retireAll(place);
            return null;
        }
        Guard guard =
                new Guard(
                        GuardBinary.ofThisInstallation(),
                        place,
                        () -> postgres.processes().directory(),
                        () -> postgres.processes().whyUnseen(),
                        mode,
                        shared.clock,
                        onFencing);
        guard.start();
        return guard;
    }

    /// Returns the kernel watchdog, or null if it is turned off.
    private static @Nullable LinuxWatchdog watchdog(WatchdogSettings wanted, SharedState shared) {
        return wanted.mode() == FencingMode.OFF
                ? null
                : new LinuxWatchdog(
                        wanted.mode(),
                        wanted.safetyMarginSeconds(),
                        switch (wanted.driver()) {
                            case DEFAULT -> new PosixWatchdog(Path.of(wanted.device()));
                            case TESTING -> new PipeWatchdog(Path.of(wanted.device()));
                        },
                        shared.clock);
    }

    /// Adapts the local server for the fencing thread.
    private record FencedInstance(LinuxPostgresControl postgres, @Nullable Guard guard)
            implements FencedServer {

        @Override
        public boolean mayBePrimary() {
            return postgres.observe().mayBePrimary();
        }

        @Override
        public boolean isGuarded() {
            return guard != null && guard.layer().state() == FencingStatus.LayerState.ARMED;
        }

        @Override
        public void quit() {
            postgres.processes().signalPostmaster(PosixKill.SIGQUIT);
        }

        @Override
        public void kill() {
            postgres.processes().killAll();
        }
    }

    @Override
    public void close() {
        fencingThread.close();
        if (guard != null) {
            guard.close();
        }
    }
}
