package io.tamada.agent.guard;

import io.tamada.agent.guard.GuardFrames.GuardCommand;
import io.tamada.agent.guard.GuardFrames.GuardResponse;
import io.tamada.agent.guard.GuardFrames.GuardState;
import io.tamada.agent.guard.GuardMailbox.GuardRequest;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.fencing.FencingStatus.FencingMode;
import io.tamada.core.fencing.FencingStatus.Layer;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.process.AgentPriority;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages the guard, which is the third fencing layer. The guard is a process outside the JVM that
/// enforces the write deadline regardless of the agent's state.
///
/// A dedicated thread connects to the guard that a previous run of this agent left, or starts a new
/// one, and forwards the HA loop's requests to it. If the guard is lost, the thread starts a
/// replacement and immediately sends it the latest request. The HA loop waits at most
/// [#CONFIRMATION_TIMEOUT] for a confirmation.
///
/// The guard is never disarmed merely because the agent exits. Only the HA loop decides that, from
/// its observations.
public final class Guard implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Guard.class);

    static final Duration CONFIRMATION_TIMEOUT = Duration.ofMillis(300);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration DISARMED_POLL_INTERVAL = Duration.ofSeconds(5);
    private static final Duration ANSWER_ROUND = Duration.ofMillis(50);

    /// This limit is a number of rounds and not a duration. After the whole machine was frozen, the
    /// clock has advanced, but the guard must still get a chance to run.
    private static final int UNRESPONSIVE_ROUNDS = 40;

    /// A process that survives SIGKILL for this many rounds is blocked in disk I/O.
    private static final int DYING_ROUNDS = 40;

    private static final long NEVER_FIRED = -1;

    private static final long FIRST_RETRY_DELAY_NANOS = Duration.ofMillis(100).toNanos();
    private static final long MAX_RETRY_DELAY_NANOS = Duration.ofSeconds(5).toNanos();

    /// @param lateness how long after the deadline the guard acted.
    public record FencingEvent(Instant at, Duration lateness) {}

    private final GuardBinary binary;
    private final GuardDirectory place;
    private final Supplier<String> dataDirectory;
    private final Supplier<@Nullable String> unseen;
    private final GuardMailbox desk;
    private final TimeSource time;
    private final Consumer<FencingEvent> onFencing;
    private final Thread thread;
    private volatile boolean closed;
    private volatile @Nullable GuardLink link;
    private volatile @Nullable Monotonic unseenSince;

    private List<UnixDomainSocketAddress> strangers = List.of();
    private boolean hadOne;
    private GuardState seen = GuardState.DISARMED;
    private long seenLateness = NEVER_FIRED;
    private String lastFailure = "";

    /// @param directory the directory for the guard's socket; private to this user.
    /// @param dataDirectory the data directory, as it appears as the working directory of the
    ///     instance's processes.
    /// @param unseen returns why the guard would not find those processes, or null if it would. The
    ///     guard searches for them in the same way as this process.
    /// @param onFencing called on the guard's manager thread when the deadline has passed and the
    ///     guard has stopped the server. The reported time is wall-clock time.
    public Guard(
            GuardBinary binary,
            Path directory,
            Supplier<String> dataDirectory,
            Supplier<@Nullable String> unseen,
            FencingMode mode,
            TimeSource time,
            Consumer<FencingEvent> onFencing) {
        this.binary = binary;
        this.place = new GuardDirectory(directory);
        this.dataDirectory = dataDirectory;
        this.unseen = unseen;
        this.desk = new GuardMailbox(mode, time);
        this.time = time;
        this.onFencing = onFencing;
        this.thread = Thread.ofPlatform().name("guard").daemon(true).unstarted(this::keep);
    }

    public void start() {
        strangers = place.strangers();
        thread.start();
    }

    /// Whether a guard is running in this directory.
    public static boolean standsIn(Path directory) {
        try {
            return GuardDirectory.isGuard(new GuardDirectory(directory).pid());
        } catch (IOException never) {
            return false;
        }
    }

    /// Terminates the guards that earlier agents have left. An armed one must not fence the server
    /// after the guard has been turned off.
    public static void retireAll(Path directory) {
        GuardDirectory place = new GuardDirectory(directory);
        try (SocketChannel own = place.connect()) {
            int _ = own.write(GuardFrames.request(GuardCommand.RETIRE, 0, 0, 0));
        } catch (IOException nobody) {
            LOG.debug("no guard to retire in {}", directory);
        }
        retire(place.strangers());
    }

    /// Makes the guard's deadline expire immediately, unless an agent is connected to the guard.
    ///
    /// @return true if no process of the instance is left and none can survive until an agent
    ///     returns.
    public static boolean expire(Path directory) {
        try (GuardLink guard = new GuardLink(new GuardDirectory(directory).connect())) {
            for (int round = 0; round < DYING_ROUNDS; round++) {
                GuardResponse response = answer(guard, guard.send(GuardCommand.EXPIRE, 0, 0));
                if (response == null || response.state() != GuardState.FIRED) {
                    return false;
                }
                if (response.cleared()) {
                    return true;
                }
                LockSupport.parkNanos(ANSWER_ROUND.toNanos());
            }
            return false;
        } catch (IOException nobody) {
            return false;
        }
    }

    /// Sends a deadline to the guard.
    ///
    /// @return null if the guard has confirmed it and can enforce it; otherwise the reason.
    public @Nullable String arm(Monotonic quitBy, Monotonic killBy) {
        String failed = send(GuardCommand.ARM, quitBy.nanos(), killBy.nanos());
        return failed == null ? unseen.get() : failed;
    }

    /// @return null if the guard has confirmed that it is disarmed; otherwise why it has not.
    public @Nullable String disarm() {
        return send(GuardCommand.DISARM, 0, 0);
    }

    private @Nullable String send(GuardCommand request, long quitAt, long killAt) {
        long number = desk.post(request, quitAt, killAt);
        GuardLink current = link;
        if (current != null) {
            current.wake();
        }
        return desk.await(number, CONFIRMATION_TIMEOUT);
    }

    /// Returns the guard's state. A guard that would not find the server is reported as
    /// unavailable.
    public Layer layer() {
        Layer layer = desk.layer();
        String reason = unseen.get();
        if (reason == null || layer.state() == FencingStatus.LayerState.UNAVAILABLE) {
            unseenSince = null;
            return layer;
        }
        Monotonic since = unseenSince;
        if (since == null) {
            since = time.now();
            unseenSince = since;
            LOG.error("guard: {}", reason);
        }
        return new Layer(
                layer.mode(),
                FencingStatus.LayerState.UNAVAILABLE,
                reason,
                since,
                layer.kills(),
                layer.repairs());
    }

    @Override
    public void close() {
        closed = true;
        GuardLink current = link;
        if (current != null) {
            current.wake();
        }
        LockSupport.unpark(thread);
    }

    private void keep() {
        long pause = FIRST_RETRY_DELAY_NANOS;
        while (!closed) {
            try (GuardLink connected = connected()) {
                if (connected == null) {
                    LockSupport.parkNanos(pause);
                    pause = Math.min(2 * pause, MAX_RETRY_DELAY_NANOS);
                    continue;
                }
                pause = FIRST_RETRY_DELAY_NANOS;
                link = connected;
                serve(connected);
            } catch (IOException gone) {
                if (!closed) {
                    desk.absent(String.valueOf(gone.getMessage()), false);
                    LOG.warn("guard: {}; starting a new guard process", gone.getMessage());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                closed = true;
            } catch (RuntimeException bug) {
                desk.absent(bug.toString(), false);
                LOG.error(
                        "guard: unexpected error while managing the guard process; retrying", bug);
                LockSupport.parkNanos(MAX_RETRY_DELAY_NANOS);
            } finally {
                link = null;
            }
        }
    }

    /// Connects to a responsive guard for this data directory, and starts one if necessary. Returns
    /// null if none is available now.
    private @Nullable GuardLink connected() throws InterruptedException {
        String directory = dataDirectory.get();
        GuardLink living = handshake(directory);
        if (living != null) {
            return living;
        }
        String failure = binary.start(place.directory(), directory);
        GuardLink started = failure == null ? handshake(directory) : null;
        if (started == null) {
            String reason = failure == null ? "the guard process is not responding" : failure;
            desk.absent(reason, true);
            if (!reason.equals(lastFailure)) {
                LOG.error("guard: {}", reason);
                lastFailure = reason;
            }
        }
        return started;
    }

    private @Nullable GuardLink handshake(String directory) {
        GuardLink candidate = null;
        try {
            candidate = new GuardLink(place.connect());
            long asked = candidate.send(GuardCommand.STATE, 0, 0);
            GuardResponse response = answer(candidate, asked);
            if (response == null) {
                killHungGuard();
            } else if (response.directoryHash() != GuardFrames.hash(directory)) {
                LOG.warn(
                        "guard: the running guard process watches another data directory;"
                                + " starting a new one");
                long farewell = candidate.send(GuardCommand.RETIRE, 0, 0);
                GuardResponse _ = answer(candidate, farewell);
            } else {
                welcome(response);
                return candidate;
            }
        } catch (IOException nobodyListens) {
            LOG.debug("no guard listens in {}", place.directory());
        }
        if (candidate != null) {
            candidate.close();
        }
        return null;
    }

    private void welcome(GuardResponse response) {
        try {
            AgentPriority.share(place.pid());
        } catch (IOException unreadable) {
            LOG.debug("guard: its priority is not raised: {}", unreadable.getMessage());
        }
        desk.present(response, hadOne);
        LOG.info(
                "guard: connected to the guard process, which is {}{}",
                response.state().name().toLowerCase(java.util.Locale.ROOT),
                response.memoryLocked() ? "" : "; its memory could not be locked (see ulimit -l)");
        hadOne = true;
        lastFailure = "";
        reportFencing(response, true);
    }

    private static @Nullable GuardResponse answer(GuardLink to, long sequence) throws IOException {
        for (int round = 0; round < UNRESPONSIVE_ROUNDS; round++) {
            GuardResponse response = to.receive(ANSWER_ROUND);
            if (response != null && response.sequence() == sequence) {
                return response;
            }
        }
        return null;
    }

    /// Kills an unresponsive guard, because it prevents a working one from starting.
    private void killHungGuard() throws IOException {
        long pid = place.pid();
        if (GuardDirectory.isGuard(pid)) {
            LOG.warn("guard: process {} is not responding; killing it", pid);
            PosixKill.SignalResult _ = PosixKill.signal(pid, PosixKill.SIGKILL);
        }
    }

    private void serve(GuardLink to) throws IOException {
        String directory = dataDirectory.get();
        while (!closed) {
            if (!directory.equals(dataDirectory.get())) {
                long _ = to.send(GuardCommand.RETIRE, 0, 0);
                throw new IOException("the path of the data directory has changed");
            }
            GuardRequest request = desk.open();
            long sent =
                    request == null
                            ? to.send(GuardCommand.STATE, 0, 0)
                            : to.send(request.command(), request.quitAt(), request.killAt());
            GuardResponse response = answer(to, sent);
            if (response == null) {
                killHungGuard();
                throw new IOException("the guard process is not responding");
            }
            desk.answered(response, request == null ? 0 : request.number());
            if (request != null && !strangers.isEmpty()) {
                retire(strangers);
                strangers = List.of();
            }
            reportFencing(response, false);
            if (desk.open() == null) {
                GuardResponse _ =
                        to.receive(
                                response.state() == GuardState.DISARMED
                                        ? DISARMED_POLL_INTERVAL
                                        : POLL_INTERVAL);
            }
        }
    }

    /// Reports each fencing event once. This includes an event from before this agent started, and
    /// one after which the guard was disarmed before the next poll. The event is reported even if
    /// no process needed SIGKILL, which is the only signal that the guard counts.
    private void reportFencing(GuardResponse response, boolean first) {
        boolean struckNow = response.state() == GuardState.FIRED && seen != GuardState.FIRED;
        boolean struckBetween = !first && response.latenessNanos() != seenLateness;
        seen = response.state();
        seenLateness = response.latenessNanos();
        if (!struckNow && !struckBetween) {
            return;
        }
        Instant at = Instant.now();
        if (seen == GuardState.FIRED) {
            at = at.minus(new Monotonic(response.killAtNanos()).until(time.now()));
        }
        LOG.warn(
                "guard: fenced PostgreSQL, because no agent renewed the write deadline, which"
                        + " passed at {} (SIGQUIT was sent first; {} processes have needed SIGKILL"
                        + " since this guard started)",
                at.truncatedTo(ChronoUnit.MILLIS),
                response.kills());
        onFencing.accept(new FencingEvent(at, Duration.ofNanos(response.latenessNanos())));
    }

    /// Terminates guards of other versions. It is called once the current guard has confirmed a
    /// request from this run of the agent.
    private static void retire(List<UnixDomainSocketAddress> guards) {
        for (UnixDomainSocketAddress address : guards) {
            try (SocketChannel stranger = SocketChannel.open(address)) {
                ByteBuffer farewell = GuardFrames.request(GuardCommand.RETIRE, 0, 0, 0);
                int _ = stranger.write(farewell);
                LOG.info(
                        "guard: stopped the guard process of another Tamada version at {}",
                        address);
            } catch (IOException gone) {
                LOG.debug("no guard listens at {}", address);
            }
        }
    }
}
