package io.tamada.agent;

import io.tamada.agent.fencing.Deadman;
import io.tamada.agent.fencing.FencedServer;
import io.tamada.agent.fencing.FencingLadder;
import io.tamada.agent.fencing.LinuxWatchdog;
import io.tamada.agent.guard.Guard;
import io.tamada.agent.guard.GuardProgram;
import io.tamada.config.AgentSettings;
import io.tamada.config.WatchdogSettings;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.fencing.FencingStatus.Mode;
import io.tamada.core.port.Fencing;
import io.tamada.platform.os.PipeWatchdog;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.os.PosixWatchdog;
import io.tamada.postgres.LinuxPostgresControl;
import io.tamada.postgres.settings.PostgresSettings;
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

    private final Deadman deadman;
    private final @Nullable Guard guard;
    private final Fencing ladder;

    /// @param onStrike called when the guard has stopped the server.
    Fences(
            AgentSettings settings,
            LinuxPostgresControl postgres,
            Shared shared,
            Consumer<Guard.Strike> onStrike) {
        this.guard = guard(settings, postgres, shared, onStrike);
        this.ladder = new FencingLadder(guard, watchdog(settings.watchdog(), shared));
        this.deadman =
                new Deadman(
                        shared.deadline,
                        new Server(postgres, guard),
                        shared.clock,
                        shared::isPaused,
                        GRACE_AT_START);
        shared.deadman = deadman;
    }

    /// Returns the fencing layers outside this process, which the HA loop arms with its lease.
    Fencing ladder() {
        return ladder;
    }

    void start() {
        deadman.start();
    }

    static Path guardDirectory(AgentSettings settings) {
        return PostgresSettings.beside(settings.postgresql().dataDirectory()).resolve("guard");
    }

    /// Starts and returns the guard, or returns null if the guard is turned off.
    private static @Nullable Guard guard(
            AgentSettings settings,
            LinuxPostgresControl postgres,
            Shared shared,
            Consumer<Guard.Strike> onStrike) {
        Path place = guardDirectory(settings);
        Mode mode = settings.tamada().guard();
        if (mode == Mode.OFF) {
            Guard.retireAll(place);
            return null;
        }
        Guard guard =
                new Guard(
                        GuardProgram.ofThisInstallation(),
                        place,
                        () -> postgres.processes().directory(),
                        () -> postgres.processes().whyUnseen(),
                        mode,
                        shared.clock,
                        onStrike);
        guard.start();
        return guard;
    }

    /// Returns the kernel watchdog, or null if it is turned off.
    private static @Nullable LinuxWatchdog watchdog(WatchdogSettings wanted, Shared shared) {
        return wanted.mode() == Mode.OFF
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
    private record Server(LinuxPostgresControl postgres, @Nullable Guard guard)
            implements FencedServer {

        @Override
        public boolean mayBePrimary() {
            return postgres.observe().mayBePrimary();
        }

        @Override
        public boolean isGuarded() {
            return guard != null && guard.rung().state() == FencingStatus.State.ARMED;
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
        deadman.close();
        if (guard != null) {
            guard.close();
        }
    }
}
