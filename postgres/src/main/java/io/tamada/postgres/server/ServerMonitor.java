package io.tamada.postgres.server;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.member.MemberState;
import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.LoginFailure;
import io.tamada.core.postgres.ProbeResultHolder;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.quorum.StandbySilence;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.config.WantedParameters;
import io.tamada.postgres.files.DirectoryWatch;
import io.tamada.postgres.files.DirectoryWatch.Freshness;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.files.TimedFileAccess;
import io.tamada.postgres.files.TimelineFiles;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the postmaster and the server's latest status. One thread polls every second, and more
/// often while a caller waits for a change. Readers never block.
public final class ServerMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(ServerMonitor.class);

    static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration STARTING_INTERVAL = Duration.ofMillis(100);

    /// With the time that an answer may take, still less than [ProbeResultHolder#FRESH].
    private static final Duration RESTING_INTERVAL = Duration.ofSeconds(2);

    /// Polling slows down if `loop_wait` is at least this long and nothing has changed for this
    /// long.
    private static final Duration CALM = Duration.ofSeconds(10);

    /// A primary in synchronous mode is polled at this interval for a moment after each change.
    /// After a failover, no standby may replace it until several polls have shown that commits wait
    /// again.
    private static final Duration TRANSITION_INTERVAL = Duration.ofMillis(50);

    private static final Duration TRANSITION = Duration.ofMillis(1500);

    /// Applies while commits depend on particular standbys, so that a silent one is noticed soon.
    private static final Duration SYNCHRONOUS_INTERVAL = Duration.ofMillis(500);

    /// How long a running server may take to answer a new agent. On a busy machine,
    /// the first query can time out, and the second one has twice as much time.
    private static final Duration FIRST_QUERY_TIMEOUT = Duration.ofSeconds(5);

    private final InstanceSettings settings;
    private final TimeSource time;
    private final ProbeResultHolder probeResults;
    private final Runnable wake;
    private final DirectoryWatch directory;
    private final InstanceProcesses processes;
    private final ProgressCounter progressCounter;
    private final LocalProbe probe;
    private final NewClientCheck newClients;
    private final ClientAccessWatch clients;
    private final LoginProbe logins;
    private final TimedFileAccess files = new TimedFileAccess();
    private @Nullable PostmasterPid lastFile;
    private final Function<ServerProcess, MemberState> memberState;

    private final ProbeInterval pace = new ProbeInterval();
    private final ApplyDelay applyDelay = new ApplyDelay();

    private volatile @Nullable Postmaster postmaster;
    private volatile boolean orphansLeft;
    private volatile @Nullable ServerStatus status;
    private volatile boolean stopping;
    private volatile boolean crashed;
    private volatile boolean lockLeft;
    private volatile boolean commitsWaited;

    /// The last status of a primary, which the same postmaster remains. A primary that refuses
    /// logins is not down.
    private volatile @Nullable ServerStatus asPrimary;

    private volatile boolean isStandby;
    private volatile boolean refuses;

    /// Whether the server answers, and has refused the agent's login.
    private volatile boolean lockedOut;

    private volatile Deadline firstQueryEnd = Deadline.PASSED;

    private boolean hadAnswered;
    private Deadline nextDirectoryRefresh = Deadline.after(CALM);
    private Deadline transitionEnd = Deadline.PASSED;
    private volatile Monotonic notAnsweringSince;
    private volatile WantedParameters wanted = WantedParameters.NOTHING;
    private volatile boolean closed;
    private volatile boolean mayRest;
    private volatile boolean isSynchronous;
    private volatile Deadline calmFrom = Deadline.after(CALM);

    private volatile BooleanSupplier isChanging = () -> false;

    public ServerMonitor(
            InstanceSettings settings,
            TimeSource time,
            ProbeResultHolder probeResults,
            Runnable wake,
            DirectoryWatch directory,
            InstanceProcesses processes,
            ProgressCounter progressCounter,
            Sessions sessions,
            TimelineFiles timelines,
            Function<ServerProcess, MemberState> memberState) {
        this.settings = settings;
        this.time = time;
        this.probeResults = probeResults;
        this.wake = wake;
        this.directory = directory;
        this.processes = processes;
        this.progressCounter = progressCounter;
        this.probe = new LocalProbe(settings, sessions, timelines, applyDelay);
        this.newClients = new NewClientCheck(time, sessions::localAddress, this::samplePostmaster);
        this.clients = new ClientAccessWatch(time, probeResults, wake);
        this.logins = new LoginProbe(settings, sessions, processes);
        this.memberState = memberState;
        this.notAnsweringSince = time.now();
        probeResults.onDemand(this::poke);
        directory.tolerateWhile(() -> postmaster != null);
    }

    public void start() {
        if (findPostmaster() != null) {
            firstQueryEnd = Deadline.after(FIRST_QUERY_TIMEOUT);
        } else if (!processes.find().isEmpty()) {
            orphansLeft = true;
            Thread.ofPlatform().name("orphans").daemon().start(this::endOrphans);
        }
        Thread.ofPlatform().name("postgres-probe").daemon().start(this::run);
        Thread.ofPlatform()
                .name("postgres-login")
                .daemon()
                .start(() -> clients.run(logins, this::rests, () -> closed));
        Thread.ofPlatform()
                .name("postgres-door")
                .daemon()
                .start(() ->
                        newClients.watch(
                                () -> rests() ? CALM : INTERVAL,
                                () -> status != null,
                                () -> closed));
    }

    public void close() {
        closed = true;
        Postmaster running = postmaster;
        if (running != null) {
            running.release();
        }
        poke();
    }

    private void run() {
        while (!closed) {
            long beganNanos = System.nanoTime();
            try {
                tick();
            } catch (RuntimeException | IOException failure) {
                LOG.warn("Cannot check the state of the local server", failure);
            }
            awaitNextPoll(beganNanos);
        }
        probe.disconnect();
        files.close();
    }

    /// Synchronous replication has to follow its standbys closely.
    public void paceFor(ClusterConfig config) {
        isSynchronous = config.synchronous().isOn();
        mayRest = config.loopWait().compareTo(CALM) >= 0 && !isSynchronous;
    }

    /// Whether nothing has changed for a while, in a cluster that allows slower polling.
    public boolean rests() {
        return mayRest && isCalm();
    }

    /// Whether the server responds, and nothing has changed for a while.
    private boolean isCalm() {
        return status != null && newClients.refusingSince() == null && calmFrom.hasPassed();
    }

    /// Polls the server now.
    public void poke() {
        calmFrom = Deadline.after(CALM);
        pace.poke();
    }

    /// How soon the next answer comes.
    public ProbeInterval pace() {
        return pace;
    }

    /// Since when new connections hang although the server responds; null while it accepts them.
    public @Nullable Monotonic refusingSince() {
        return status == null ? null : newClients.refusingSince();
    }

    /// Why every new login fails; null while logins work.
    public @Nullable LoginFailure loginFailure() {
        return probeResults.access().failure();
    }

    /// @param beganNanos when the last poll began, so that slow responses do not lower the polling
    ///     rate.
    private void awaitNextPoll(long beganNanos) {
        boolean starting = postmaster != null && status == null && !stopping && !refuses;
        Duration elapsed = Duration.ofNanos(System.nanoTime() - beganNanos);
        try {
            if (starting) {
                pace.await(STARTING_INTERVAL, Duration.ZERO);
            } else if (isSynchronous && asPrimary != null && !transitionEnd.hasPassed()) {
                pace.await(TRANSITION_INTERVAL, Duration.ZERO);
            } else if (isSynchronous && dependsOnStandby(status)) {
                pace.await(SYNCHRONOUS_INTERVAL, elapsed);
            } else {
                pace.await(rests() ? RESTING_INTERVAL : INTERVAL, elapsed);
            }
        } catch (InterruptedException _) {
            closed = true;
        }
    }

    private LoginActivity.PostmasterSample samplePostmaster() {
        Postmaster running = postmaster;
        return LoginActivity.PostmasterSample.of(running == null ? -1 : running.pid());
    }

    private static boolean dependsOnStandby(@Nullable ServerStatus status) {
        return status != null
                && status.replication().stream().anyMatch(it -> it.syncState().equals("sync"));
    }

    private void tick() throws IOException {
        ServerStatus before = status;
        Monotonic askedAt = time.now();
        WantedParameters now = wanted.now(isChanging.getAsBoolean(), directory.standbyMinimums());
        Postmaster running = postmaster;
        if (running == null) {
            running = files.access(this::findPostmaster, null);
        }
        ServerStatus answer = null;
        boolean isReady = false;
        LocalProbe.LoginRefusal refusal = LocalProbe.LoginRefusal.NONE;
        if (running != null && running.isRunning()) {
            PostmasterPid file =
                    files.access(() -> PostmasterPid.read(settings.dataDirectory()), lastFile);
            lastFile = file;
            if (file != null && file.pid() == running.pid()) {
                if (file.status() == PostmasterPid.PostmasterStatus.STOPPING) {
                    stopping = true;
                } else if (!stopping && file.status() == PostmasterPid.PostmasterStatus.READY) {
                    answer = probe.query(running, askedAt, now, () -> stopping);
                    answer = answer == null ? null : StandbySilence.measured(before, answer);
                    refusal = probe.refusal();
                    isReady = true;
                }
            }
        }
        noteClientAccess(isReady ? running : null, answer, askedAt);
        boolean isFull = refusal == LocalProbe.LoginRefusal.TOO_MANY_CLIENTS;
        boolean isOnlySlow = clients.isOnlyStatusSlow();
        // A server of unknown role may be treated as a primary only if it is full.
        refuses =
                asPrimary == null
                        ? isFull && !isStandby
                        : refusal != LocalProbe.LoginRefusal.NONE || isOnlySlow;
        boolean wasLockedOut = lockedOut;
        lockedOut = refusal == LocalProbe.LoginRefusal.WRONG_LOGIN;
        note(running, answer);
        if (!isReady || !probe.hasTimedOut()) {
            firstQueryEnd = Deadline.PASSED;
        }
        if (lockedOut || (isStandby && (isFull || isOnlySlow))) {
            // A server that serves its clients is not a start that has stalled.
            progressCounter.rest();
        } else if (running != null && status == null && !stopping) {
            progressCounter.ofStart(processes.find());
        }
        // The control file shows whether a stop makes progress, and which parameters a standby's
        // replay is waiting for.
        boolean isPaused = answer != null && answer.replayPaused();
        Freshness freshness =
                running == null || stopping || isPaused ? Freshness.EXACT : Freshness.RELAXED;
        if (freshness == Freshness.EXACT || !isCalm() || nextDirectoryRefresh.hasPassed()) {
            nextDirectoryRefresh = Deadline.after(CALM);
            files.access(() -> directory.refresh(freshness), directory.latest());
        }
        publish(askedAt);
        if (hasChanged(before, status) || (lockedOut && !wasLockedOut)) {
            calmFrom = Deadline.after(CALM);
            transitionEnd = Deadline.after(TRANSITION);
            wake.run();
        }
    }

    /// @param asked null when no server was ready to be asked.
    private synchronized void noteClientAccess(
            @Nullable Postmaster asked, @Nullable ServerStatus answer, Monotonic askedAt) {
        if (asked == null || asked != postmaster || stopping || orphansLeft) {
            clients.reset();
        } else if (answer != null) {
            clients.statusAnswered(answer);
        } else if (probe.hasTimedOut()) {
            clients.statusTimedOut(askedAt);
        } else if (probe.refusal() == LocalProbe.LoginRefusal.TOO_MANY_CLIENTS) {
            clients.statusFoundServerFull();
        } else if (probe.wasTerminated()) {
            clients.statusTerminated();
        } else {
            clients.statusFailed();
        }
    }

    private synchronized void note(@Nullable Postmaster asked, @Nullable ServerStatus answer) {
        // The server may have gone while it was asked; its exit has been noted then.
        if (asked == null || asked != postmaster || stopping || orphansLeft) {
            answer = null;
        }
        if (answer == null && status != null) {
            notAnsweringSince = time.now();
        }
        status = answer;
        if (answer != null) {
            isStandby = answer.inRecovery();
            asPrimary = answer.inRecovery() ? null : answer;
        }
    }

    private boolean hasChanged(@Nullable ServerStatus before, @Nullable ServerStatus after) {
        if (before == null || after == null) {
            return (before == null) != (after == null);
        }
        return before.inRecovery() != after.inRecovery()
                || before.streaming() != after.streaming()
                || !before.timeline().equals(after.timeline())
                || !before.synchronous().equals(after.synchronous())
                || !followers(before).equals(followers(after))
                || (isSynchronous && StandbySilence.hasChanged(before, after));
    }

    /// Lists the standbys that stream or are waited for. Synchronous mode must react to changes
    /// quickly.
    private static List<String> followers(ServerStatus status) {
        return status.replication().stream()
                .map(c -> c.applicationName() + ' ' + c.state() + ' ' + c.syncPriority())
                .toList();
    }

    void publish(Monotonic askedAt) {
        ServerStatus known = status == null && refuses ? asPrimary : status;
        Monotonic shut = newClients.refusingSince();
        if (known != null
                && known.inRecovery()
                && shut != null
                && shut.until(askedAt).compareTo(ProbeResultHolder.FRESH) > 0) {
            // New readers have other standbys. A primary stays healthy until the slower login check
            // has failed, because a 503 makes the proxy close its sessions.
            known = null;
        }
        probeResults.publish(
                new ProbeResultHolder.ProbeReading(known, askedAt, memberState.apply(observe())));
    }

    /// Searches for a postmaster that was started externally. Returns null if there is none.
    public @Nullable Postmaster findPostmaster() {
        try {
            PostmasterPid file = PostmasterPid.read(settings.dataDirectory());
            if (file != null
                    && InstanceProcesses.isAlive(file.pid())
                    && processes.belongs(file.pid())) {
                return adopt(file.pid());
            }
            // Someone may have removed the file. The server keeps writing for up to a minute, and
            // must not be considered down.
            long nameless = processes.postmasterByChildren();
            return nameless == 0 ? null : adopt(nameless);
        } catch (IOException unreadable) {
            probe.recordError("postmaster.pid cannot be read: " + unreadable.getMessage());
        } catch (IllegalStateException | UncheckedIOException unknown) {
            LOG.warn("Cannot determine whether PostgreSQL is running: {}", unknown.getMessage());
        }
        return null;
    }

    /// Starts watching a postmaster. Returns null if it has already exited.
    public synchronized @Nullable Postmaster adopt(long pid) {
        Postmaster known = postmaster;
        if (known != null && known.pid() == pid) {
            return known;
        }
        stopping = false;
        crashed = false;
        asPrimary = null;
        isStandby = false;
        notAnsweringSince = time.now();
        processes.postmaster(pid);
        Postmaster found = Postmaster.watch(pid, this::exited);
        postmaster = found;
        poke();
        return found;
    }

    /// How long ago a responding server exited unexpectedly; null if it did not.
    public synchronized @Nullable Duration sinceUnaskedExit() {
        Monotonic since = notAnsweringSince;
        return crashed && hadAnswered && since != null ? since.until(time.now()) : null;
    }

    private void exited(Postmaster gone) {
        boolean wasStopping = stopping;
        synchronized (this) {
            if (postmaster != gone) {
                return;
            }
            hadAnswered = status != null;
            commitsWaited = asPrimary != null && asPrimary.synchronous().commitsWait();
            status = null;
            asPrimary = null;
            notAnsweringSince = time.now();
            crashed = !wasStopping;
            orphansLeft = true;
            clients.reset();
            processes.postmaster(0);
        }
        if (crashed) {
            LOG.warn(
                    "The postmaster (pid {}) has exited unexpectedly; the agent did not stop it",
                    gone.pid());
        }
        try {
            endOrphans();
            lockLeft = crashed && hasLeftLock(gone);
            directory.refreshWithTimeout(Freshness.EXACT, DirectoryWatch.TIMEOUT);
        } catch (RuntimeException bug) {
            LOG.error("Cannot clean up after the exit of the postmaster", bug);
        } finally {
            synchronized (this) {
                if (postmaster == gone) {
                    postmaster = null;
                }
                stopping = false;
            }
        }
        publish(time.now());
        poke();
        wake.run();
    }

    private boolean hasLeftLock(Postmaster gone) {
        TimedFileAccess disk = new TimedFileAccess();
        try {
            return disk.access(
                    () -> PostmasterPid.holder(settings.dataDirectory()) == gone.pid(), false);
        } catch (IOException unreadable) {
            return false;
        } finally {
            disk.close();
        }
    }

    private void endOrphans() {
        OrphanedProcesses.end(processes, () -> closed);
        orphansLeft = false;
        wake.run();
    }

    public @Nullable Postmaster postmaster() {
        return postmaster;
    }

    public @Nullable ServerStatus status() {
        return status;
    }

    public ApplyDelay applyDelay() {
        return applyDelay;
    }

    public boolean isLockedOut() {
        return lockedOut;
    }

    public String lastError() {
        return probe.lastError();
    }

    public boolean isDown() {
        return postmaster == null && !orphansLeft;
    }

    /// Marks the server as stopping, so that its responses are ignored.
    public void stopping() {
        synchronized (this) {
            stopping = true;
            clients.reset();
            status = null;
            asPrimary = null;
            notAnsweringSince = time.now();
        }
        publish(time.now());
    }

    /// @param commands whether the server's configuration may be written at this moment.
    public void pollWhileChanging(BooleanSupplier commands) {
        isChanging = commands;
    }

    public void expect(WantedParameters parameters) {
        wanted = parameters;
    }

    public ServerProcess observe() {
        // The polling thread sets the status before it ends the wait, so this is read first.
        boolean firstQueryPending = !firstQueryEnd.hasPassed();
        ServerStatus known = status;
        boolean stops = stopping;
        if (postmaster == null && !orphansLeft) {
            return new ServerProcess.Down(crashed, crashed && lockLeft, crashed && commitsWaited);
        }
        boolean alive = !stops && !orphansLeft;
        if (known != null
                && alive
                && known.askedAt().until(time.now()).compareTo(ProbeResultHolder.FRESH) < 0) {
            return new ServerProcess.Answering(known);
        }
        return new ServerProcess.NotAnswering(
                known == null ? notAnsweringSince : known.askedAt(),
                stops || orphansLeft,
                alive && refuses,
                alive && firstQueryPending);
    }
}
