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

/// What stops a primary whose lease has run out, each fence for the case that the one before it
/// has failed: the deadman in this process, the guard outside it, the kernel's watchdog.
final class Fences implements AutoCloseable {

    /// How long an adopted primary may run before its lease is proven.
    private static final Duration GRACE_AT_START = Duration.ofSeconds(10);

    private final Deadman deadman;
    private final @Nullable Guard guard;
    private final Fencing ladder;

    /// @param onStrike hears when the guard has stopped the server.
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

    /// The fences outside this process, as the loop tells them of its lease.
    Fencing ladder() {
        return ladder;
    }

    void start() {
        deadman.start();
    }

    static Path guardDirectory(AgentSettings settings) {
        return PostgresSettings.beside(settings.postgresql().dataDirectory()).resolve("guard");
    }

    /// The guard process, already under way; null where none is wanted.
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

    /// The kernel's watchdog; null where none is wanted.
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

    /// The local server as the deadman stops it.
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
