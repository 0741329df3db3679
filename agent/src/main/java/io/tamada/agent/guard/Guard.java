package io.tamada.agent.guard;

import io.tamada.agent.guard.GuardFrames.Reply;
import io.tamada.agent.guard.GuardFrames.Request;
import io.tamada.agent.guard.GuardFrames.State;
import io.tamada.agent.guard.GuardMailbox.Order;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.fencing.FencingStatus.Mode;
import io.tamada.core.fencing.FencingStatus.Rung;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.os.PosixKill;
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
/// [#CONFIRM_WITHIN] for a confirmation.
///
/// The guard is never disarmed merely because the agent exits. Only the HA loop decides that, from
/// its observations.
public final class Guard implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Guard.class);

    static final Duration CONFIRM_WITHIN = Duration.ofMillis(300);

    private static final Duration ASK_EVERY = Duration.ofSeconds(1);
    private static final Duration ASK_DISARMED_EVERY = Duration.ofSeconds(5);
    private static final Duration ANSWER_ROUND = Duration.ofMillis(50);

    /// This limit is a number of rounds and not a duration. After the whole machine was frozen, the
    /// clock has advanced, but the guard must still get a chance to run.
    private static final int SILENT_ROUNDS = 40;

    /// A process that survives SIGKILL for this many rounds is blocked in disk I/O.
    private static final int DYING_ROUNDS = 40;

    private static final long NEVER_STRUCK = -1;

    private static final long FIRST_PAUSE_NANOS = Duration.ofMillis(100).toNanos();
    private static final long LONGEST_PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

    /// @param lateness how long after the deadline the guard acted.
    public record Strike(Instant at, Duration lateness) {}

    private final GuardProgram program;
    private final GuardPlace place;
    private final Supplier<String> dataDirectory;
    private final Supplier<@Nullable String> unseen;
    private final GuardMailbox desk;
    private final TimeSource time;
    private final Consumer<Strike> struck;
    private final Thread keeper;
    private volatile boolean closed;
    private volatile @Nullable GuardLink link;
    private volatile @Nullable Monotonic unseenSince;

    private List<UnixDomainSocketAddress> strangers = List.of();
    private boolean hadOne;
    private State seen = State.DISARMED;
    private long seenLateness = NEVER_STRUCK;
    private String lastFailure = "";

    /// @param directory the directory for the guard's socket; private to this user.
    /// @param dataDirectory the data directory, as it appears as the working directory of the
    ///     instance's processes.
    /// @param unseen returns why the guard would not find those processes, or null if it would. The
    ///     guard searches for them in the same way as this process.
    /// @param struck called on the guard's manager thread when the deadline has passed and the
    ///     guard has stopped the server. The reported time is wall-clock time.
    public Guard(
            GuardProgram program,
            Path directory,
            Supplier<String> dataDirectory,
            Supplier<@Nullable String> unseen,
            Mode mode,
            TimeSource time,
            Consumer<Strike> struck) {
        this.program = program;
        this.place = new GuardPlace(directory);
        this.dataDirectory = dataDirectory;
        this.unseen = unseen;
        this.desk = new GuardMailbox(mode, time);
        this.time = time;
        this.struck = struck;
        this.keeper = Thread.ofPlatform().name("guard").daemon(true).unstarted(this::keep);
    }

    public void start() {
        strangers = place.strangers();
        keeper.start();
    }

    /// Whether a guard is running in this directory.
    public static boolean standsIn(Path directory) {
        try {
            return GuardPlace.isGuard(new GuardPlace(directory).pid());
        } catch (IOException never) {
            return false;
        }
    }

    /// Terminates the guards that earlier agents have left. An armed one must not fence the server
    /// after the guard has been turned off.
    public static void retireAll(Path directory) {
        GuardPlace place = new GuardPlace(directory);
        try (SocketChannel own = place.connect()) {
            int _ = own.write(GuardFrames.request(Request.RETIRE, 0, 0, 0));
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
        try (GuardLink guard = new GuardLink(new GuardPlace(directory).connect())) {
            for (int round = 0; round < DYING_ROUNDS; round++) {
                Reply reply = answer(guard, guard.send(Request.EXPIRE, 0, 0));
                if (reply == null || reply.state() != State.FIRED) {
                    return false;
                }
                if (reply.cleared()) {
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
        String failed = tell(Request.ARM, quitBy.nanos(), killBy.nanos());
        return failed == null ? unseen.get() : failed;
    }

    /// @return null if the guard has confirmed that it is disarmed; otherwise why it has not.
    public @Nullable String disarm() {
        return tell(Request.DISARM, 0, 0);
    }

    private @Nullable String tell(Request request, long quitAt, long killAt) {
        long number = desk.post(request, quitAt, killAt);
        GuardLink current = link;
        if (current != null) {
            current.wake();
        }
        return desk.await(number, CONFIRM_WITHIN);
    }

    /// Returns the guard's state. A guard that would not find the server is reported as
    /// unavailable.
    public Rung rung() {
        Rung rung = desk.rung();
        String reason = unseen.get();
        if (reason == null || rung.state() == FencingStatus.State.UNAVAILABLE) {
            unseenSince = null;
            return rung;
        }
        Monotonic since = unseenSince;
        if (since == null) {
            since = time.now();
            unseenSince = since;
            LOG.error("guard: {}", reason);
        }
        return new Rung(
                rung.mode(),
                FencingStatus.State.UNAVAILABLE,
                reason,
                since,
                rung.kills(),
                rung.repairs());
    }

    @Override
    public void close() {
        closed = true;
        GuardLink current = link;
        if (current != null) {
            current.wake();
        }
        LockSupport.unpark(keeper);
    }

    private void keep() {
        long pause = FIRST_PAUSE_NANOS;
        while (!closed) {
            try (GuardLink connected = connected()) {
                if (connected == null) {
                    LockSupport.parkNanos(pause);
                    pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
                    continue;
                }
                pause = FIRST_PAUSE_NANOS;
                link = connected;
                serve(connected);
            } catch (IOException gone) {
                if (!closed) {
                    desk.absent(String.valueOf(gone.getMessage()), false);
                    LOG.warn("guard: {}; putting another in its place", gone.getMessage());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                closed = true;
            } catch (RuntimeException bug) {
                desk.absent(bug.toString(), false);
                LOG.error("guard: it could not be kept; trying again", bug);
                LockSupport.parkNanos(LONGEST_PAUSE_NANOS);
            } finally {
                link = null;
            }
        }
    }

    /// Connects to a responsive guard for this data directory, and starts one if necessary. Returns
    /// null if none is available now.
    private @Nullable GuardLink connected() throws InterruptedException {
        String directory = dataDirectory.get();
        GuardLink living = greeted(directory);
        if (living != null) {
            return living;
        }
        String failure = program.start(place.directory(), directory);
        GuardLink started = failure == null ? greeted(directory) : null;
        if (started == null) {
            String reason = failure == null ? "it does not answer" : failure;
            desk.absent(reason, true);
            if (!reason.equals(lastFailure)) {
                LOG.error("guard: {}", reason);
                lastFailure = reason;
            }
        }
        return started;
    }

    private @Nullable GuardLink greeted(String directory) {
        GuardLink candidate = null;
        try {
            candidate = new GuardLink(place.connect());
            long asked = candidate.send(Request.STATE, 0, 0);
            Reply reply = answer(candidate, asked);
            if (reply == null) {
                endHungOne();
            } else if (reply.directoryHash() != GuardFrames.hash(directory)) {
                LOG.warn("guard: it watches another directory; putting another in its place");
                long farewell = candidate.send(Request.RETIRE, 0, 0);
                Reply _ = answer(candidate, farewell);
            } else {
                welcome(reply);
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

    private void welcome(Reply reply) {
        desk.present(reply, hadOne);
        LOG.info(
                "guard: it stands, {}{}",
                reply.state().name().toLowerCase(java.util.Locale.ROOT),
                reply.memoryLocked() ? "" : "; its memory could not be locked (see ulimit -l)");
        hadOne = true;
        lastFailure = "";
        tellStrike(reply, true);
    }

    private static @Nullable Reply answer(GuardLink to, long sequence) throws IOException {
        for (int round = 0; round < SILENT_ROUNDS; round++) {
            Reply reply = to.receive(ANSWER_ROUND);
            if (reply != null && reply.sequence() == sequence) {
                return reply;
            }
        }
        return null;
    }

    /// Kills an unresponsive guard, because it prevents a working one from starting.
    private void endHungOne() throws IOException {
        long pid = place.pid();
        if (GuardPlace.isGuard(pid)) {
            LOG.warn("guard: process {} does not answer; ending it", pid);
            PosixKill.Sent _ = PosixKill.signal(pid, PosixKill.SIGKILL);
        }
    }

    private void serve(GuardLink to) throws IOException {
        String directory = dataDirectory.get();
        while (!closed) {
            if (!directory.equals(dataDirectory.get())) {
                long _ = to.send(Request.RETIRE, 0, 0);
                throw new IOException("the data directory is another now");
            }
            Order order = desk.open();
            long sent =
                    order == null
                            ? to.send(Request.STATE, 0, 0)
                            : to.send(order.request(), order.quitAt(), order.killAt());
            Reply reply = answer(to, sent);
            if (reply == null) {
                endHungOne();
                throw new IOException("it does not answer");
            }
            desk.answered(reply, order == null ? 0 : order.number());
            if (order != null && !strangers.isEmpty()) {
                retire(strangers);
                strangers = List.of();
            }
            tellStrike(reply, false);
            if (desk.open() == null) {
                Reply _ =
                        to.receive(
                                reply.state() == State.DISARMED ? ASK_DISARMED_EVERY : ASK_EVERY);
            }
        }
    }

    /// Reports each fencing event once. This includes an event from before this agent started, and
    /// one after which the guard was disarmed before the next poll. The event is reported even if
    /// no process needed SIGKILL, which is the only signal that the guard counts.
    private void tellStrike(Reply reply, boolean first) {
        boolean struckNow = reply.state() == State.FIRED && seen != State.FIRED;
        boolean struckBetween = !first && reply.latenessNanos() != seenLateness;
        seen = reply.state();
        seenLateness = reply.latenessNanos();
        if (!struckNow && !struckBetween) {
            return;
        }
        Instant at = Instant.now();
        if (seen == State.FIRED) {
            at = at.minus(new Monotonic(reply.killAtNanos()).until(time.now()));
        }
        LOG.warn(
                "guard: it has ended the server: no agent renewed the deadline, which passed at {}"
                        + " (SIGQUIT went first; {} processes needed SIGKILL since this guard began)",
                at.truncatedTo(ChronoUnit.MILLIS),
                reply.kills());
        struck.accept(new Strike(at, Duration.ofNanos(reply.latenessNanos())));
    }

    /// Terminates guards of other versions. It is called once the current guard has confirmed a
    /// request from this run of the agent.
    private static void retire(List<UnixDomainSocketAddress> guards) {
        for (UnixDomainSocketAddress address : guards) {
            try (SocketChannel stranger = SocketChannel.open(address)) {
                ByteBuffer farewell = GuardFrames.request(Request.RETIRE, 0, 0, 0);
                int _ = stranger.write(farewell);
                LOG.info("guard: sent one of another version away, {}", address);
            } catch (IOException gone) {
                LOG.debug("no guard listens at {}", address);
            }
        }
    }
}
