package io.tamada.platform.supervision;

import io.tamada.platform.os.FileFailure;
import io.tamada.platform.os.PosixKill;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps one companion program running, by a thread of its own. The process outlives the agent; the
/// next agent finds it and goes on with it.
public final class Supervisor implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    /// A process that has run for so long has not failed to start.
    private static final Duration LIVED = Duration.ofMinutes(1);

    /// Long enough for etcd, which lets the calls under way end first.
    private static final Duration STOPS_WITHIN = Duration.ofSeconds(15);

    private static final Duration CLOSE_WITHIN = Duration.ofSeconds(2);

    private enum Wanted {
        /// Nobody has said anything yet: a process that was found is left alone.
        AS_FOUND,
        RUNNING,
        STOPPED
    }

    private final SupervisedProgram program;
    private final String name;
    private final Path file;
    private final SupervisedOutput output;
    private final Duration round;
    private final Thread thread;

    private Wanted wanted = Wanted.AS_FOUND;
    private @Nullable SupervisedProcess process;
    private boolean starting;
    private boolean closed;
    private @Nullable String complaint;

    /// How long the next start waits after one that has failed.
    private Duration pause = SHORTEST_PAUSE;

    private long notBeforeNanos = System.nanoTime();
    private long startedNanos;

    /// @param output the file that gets what the program prints. The program runs in its directory.
    public Supervisor(SupervisedProgram program, Path output) {
        this(program, output, ROUND);
    }

    Supervisor(SupervisedProgram program, Path output, Duration round) {
        this.program = program;
        this.round = round;
        this.name = program.name();
        this.file = output;
        this.output = new SupervisedOutput(output);
        this.thread = Thread.ofPlatform().name("tamada-" + name).daemon().unstarted(this::run);
    }

    /// Adopts the process that an agent before this one has left, and begins to look after it.
    ///
    /// @throws IOException when the processes of this machine cannot be seen.
    public void start() throws IOException {
        SupervisedProcess found = SupervisedProcess.find(program);
        if (found != null) {
            LOG.info("{} runs already, pid {}", name, found.pid());
            output.begin();
            synchronized (this) {
                process = found;
                startedNanos = System.nanoTime();
            }
        }
        thread.start();
    }

    /// Keeps the program running from now on.
    public void keepRunning() {
        want(Wanted.RUNNING);
    }

    /// Ends the process, and starts none until [#keepRunning].
    public void stop() {
        want(Wanted.STOPPED);
    }

    private synchronized void want(Wanted next) {
        if (wanted != next) {
            wanted = next;
            hurry();
        }
    }

    /// As [#stop], and waits for the end.
    ///
    /// @return whether no process is left.
    public synchronized boolean stopWithin(Duration timeout) throws InterruptedException {
        stop();
        long end = System.nanoTime() + timeout.toNanos();
        while (!hasStopped() && end - System.nanoTime() > 0) {
            wait(Math.max(1, (end - System.nanoTime()) / 1_000_000));
        }
        return hasStopped();
    }

    /// Whether no process is left, and none begins by itself.
    public synchronized boolean hasStopped() {
        return wanted == Wanted.STOPPED && process == null && !starting;
    }

    /// The next start does not wait until the pause after a failed one is over.
    public synchronized void hurry() {
        pause = SHORTEST_PAUSE;
        notBeforeNanos = System.nanoTime();
        notifyAll();
    }

    public synchronized boolean isRunning() {
        return process != null && process.isAlive();
    }

    /// Null when none runs.
    public synchronized @Nullable SupervisedProcess process() {
        return isRunning() ? process : null;
    }

    /// Whether [#keepRunning] was said last.
    public synchronized boolean isWanted() {
        return wanted == Wanted.RUNNING;
    }

    /// What is wrong; null when nothing is known to be.
    public synchronized @Nullable String complaint() {
        return complaint;
    }

    /// Notes what is wrong, and logs it unless that was the last thing said.
    public synchronized void complain(String what) {
        if (!what.equals(complaint)) {
            LOG.warn("{}: {}", name, what);
            complaint = what;
        }
    }

    public synchronized void clearComplaint() {
        complaint = null;
    }

    private void run() {
        while (true) {
            try {
                SupervisedProcess running;
                synchronized (this) {
                    if (closed) {
                        return;
                    }
                    running = process;
                    if (running == null) {
                        wait(round.toMillis());
                    }
                }
                if (running != null) {
                    boolean _ = running.awaitExit(round);
                }
                if (!isClosed()) {
                    round();
                }
            } catch (InterruptedException closing) {
                // `closed` says so, or nobody meant this thread.
            } catch (IOException failure) {
                complain(FileFailure.text(failure));
            } catch (RuntimeException bug) {
                LOG.error("looking after {} has failed and goes on", name, bug);
            }
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private void round() throws IOException, InterruptedException {
        SupervisedProcess running;
        Wanted now;
        synchronized (this) {
            running = process;
            now = wanted;
        }
        if (running != null && !running.isAlive()) {
            hasEnded(running);
            running = null;
        }
        if (running != null) {
            output.limit();
        }
        String why = program.look(running);
        switch (now) {
            case AS_FOUND -> {}
            case STOPPED -> {
                if (running != null) {
                    end(running);
                }
            }
            case RUNNING -> {
                if (running != null && why == null) {
                    clearComplaint();
                    return;
                }
                if (running != null) {
                    LOG.info("{} is started anew: {}", name, why);
                    if (!end(running)) {
                        return;
                    }
                }
                launch();
            }
        }
    }

    private void hasEnded(SupervisedProcess ended) {
        String words;
        try {
            List<String> printed = output.lastLines();
            words = printed.isEmpty() ? "it printed nothing" : program.reason(printed);
        } catch (IOException unreadable) {
            words = "its output cannot be read: " + file;
        }
        LOG.warn("{} has ended by itself: {}", name, words);
        synchronized (this) {
            process = null;
            complaint = words;
            boolean hasLived = System.nanoTime() - startedNanos > LIVED.toNanos();
            if (hasLived) {
                pause = SHORTEST_PAUSE;
            }
            waitLonger();
            notifyAll();
        }
        ended.close();
    }

    /// The next start is due after the present pause, the one after it later.
    private synchronized void waitLonger() {
        notBeforeNanos = System.nanoTime() + pause.toNanos();
        Duration doubled = pause.multipliedBy(2);
        pause = doubled.compareTo(LONGEST_PAUSE) < 0 ? doubled : LONGEST_PAUSE;
    }

    private void launch() throws IOException, InterruptedException {
        synchronized (this) {
            if (wanted != Wanted.RUNNING || System.nanoTime() - notBeforeNanos < 0) {
                return;
            }
            starting = true;
        }
        SupervisedProcess started = null;
        try {
            List<String> commandLine = program.prepare();
            if (commandLine == null) {
                return;
            }
            output.begin();
            started = SupervisedProcess.start(commandLine, file);
            LOG.info("Started {}, pid {}", name, started.pid());
        } catch (IOException | RuntimeException failure) {
            waitLonger();
            throw failure;
        } finally {
            synchronized (this) {
                starting = false;
                if (started != null) {
                    process = started;
                    startedNanos = System.nanoTime();
                    complaint = null;
                }
                notifyAll();
            }
        }
    }

    /// @return whether the process is gone.
    private boolean end(SupervisedProcess running) throws InterruptedException {
        program.beforeStop(running);
        running.signal(PosixKill.SIGTERM);
        if (!running.awaitExit(STOPS_WITHIN)) {
            LOG.warn("{} does not stop, and is killed", name);
            running.signal(PosixKill.SIGKILL);
            if (!running.awaitExit(STOPS_WITHIN)) {
                complain("it does not end: its disk does not answer");
                return false;
            }
        }
        LOG.info("{} has stopped", name);
        synchronized (this) {
            process = null;
            complaint = null;
            notifyAll();
        }
        running.close();
        return true;
    }

    /// Ends the supervision; the process runs on.
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        thread.interrupt();
        try {
            thread.join(CLOSE_WITHIN);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
