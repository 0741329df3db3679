package io.tamada.platform.supervision;

import io.tamada.platform.os.FileFailure;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.process.AgentPriority;
import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps one child process running, using a dedicated thread. The process survives the agent, and
/// the next agent finds and adopts it.
public final class Supervisor implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration MIN_RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(30);

    /// After a process has run for this long, its exit does not count as a failed start.
    private static final Duration STABLE_AFTER = Duration.ofMinutes(1);

    /// The timeout is long enough for etcd, which first completes the requests in progress.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private enum DesiredState {
        /// No state has been requested yet, so an adopted process is left alone.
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

    private DesiredState wanted = DesiredState.AS_FOUND;
    private @Nullable SupervisedProcess process;
    private boolean starting;
    private boolean closed;
    private @Nullable String lastError;

    /// The delay before the next start if a start fails.
    private Duration pause = MIN_RETRY_DELAY;

    private Deadline notBefore = Deadline.PASSED;
    private long startedNanos;

    /// @param output the file that receives the program's output. The program runs in that file's
    ///     directory.
    public Supervisor(SupervisedProgram program, Path output) {
        this(program, output, POLL_INTERVAL);
    }

    Supervisor(SupervisedProgram program, Path output, Duration round) {
        this.program = program;
        this.round = round;
        this.name = program.name();
        this.file = output;
        this.output = new SupervisedOutput(output);
        this.thread = Thread.ofPlatform().name("tamada-" + name).daemon().unstarted(this::run);
    }

    /// Adopts a process that a previous agent left running, and starts the supervision.
    ///
    /// @throws IOException if the processes of this machine cannot be listed.
    public void start() throws IOException {
        SupervisedProcess found = SupervisedProcess.find(program);
        if (found != null) {
            LOG.info("{} is already running, pid {}", name, found.pid());
            AgentPriority.share(found.pid());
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
        want(DesiredState.RUNNING);
    }

    /// Stops the process, and does not start it again until [#keepRunning] is called.
    public void stop() {
        want(DesiredState.STOPPED);
    }

    private synchronized void want(DesiredState next) {
        if (wanted != next) {
            wanted = next;
            hurry();
        }
    }

    /// Works like [#stop], and waits for the process to exit.
    ///
    /// @return whether the process has exited.
    public synchronized boolean stopWithTimeout(Duration timeout) throws InterruptedException {
        stop();
        Deadline deadline = Deadline.after(timeout);
        while (!hasStopped() && !deadline.hasPassed()) {
            wait(Math.max(1, deadline.remaining().toMillis()));
        }
        return hasStopped();
    }

    /// Returns whether the process has exited and will not be restarted automatically.
    public synchronized boolean hasStopped() {
        return wanted == DesiredState.STOPPED && process == null && !starting;
    }

    /// Resets the backoff, so that the next start is not delayed by an earlier failure.
    public synchronized void hurry() {
        pause = MIN_RETRY_DELAY;
        notBefore = Deadline.PASSED;
        notifyAll();
    }

    public synchronized boolean isRunning() {
        return process != null && process.isAlive();
    }

    /// Returns null if no process is running.
    public synchronized @Nullable SupervisedProcess process() {
        return isRunning() ? process : null;
    }

    /// Returns whether the latest request was [#keepRunning].
    public synchronized boolean isWanted() {
        return wanted == DesiredState.RUNNING;
    }

    /// Returns the last error, or null if no problem is known.
    public synchronized @Nullable String lastError() {
        return lastError;
    }

    /// Records an error, and logs it unless it repeats the last one.
    public synchronized void recordError(String what) {
        if (!what.equals(lastError)) {
            LOG.warn("{}: {}", name, what);
            lastError = what;
        }
    }

    public synchronized void clearLastError() {
        lastError = null;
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
                // The next iteration checks `closed`. Any other interrupt is ignored.
            } catch (IOException failure) {
                recordError(FileFailure.text(failure));
            } catch (RuntimeException bug) {
                LOG.error(
                        "Unexpected error while supervising {}; supervision continues", name, bug);
            }
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private void round() throws IOException, InterruptedException {
        SupervisedProcess running;
        DesiredState now;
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
        String why = program.check(running);
        switch (now) {
            case AS_FOUND -> {}
            case STOPPED -> {
                if (running != null) {
                    end(running);
                }
            }
            case RUNNING -> {
                if (running != null && why == null) {
                    clearLastError();
                    return;
                }
                if (running != null) {
                    LOG.info("Restarting {}: {}", name, why);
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
        boolean isExpected = false;
        try {
            List<String> printed = output.lastLines();
            words = printed.isEmpty() ? "the process produced no output" : program.reason(printed);
            isExpected = !printed.isEmpty() && program.isExpectedExit(printed);
        } catch (IOException unreadable) {
            words = "the output of the process cannot be read: " + file;
        }
        if (isExpected) {
            LOG.info("{} has exited: {}", name, words);
        } else {
            LOG.warn("{} exited unexpectedly: {}", name, words);
        }
        synchronized (this) {
            process = null;
            lastError = words;
            boolean hasLived = System.nanoTime() - startedNanos > STABLE_AFTER.toNanos();
            if (hasLived) {
                pause = MIN_RETRY_DELAY;
            }
            waitLonger();
            notifyAll();
        }
        ended.close();
    }

    /// Schedules the next start after the current delay, and doubles the delay up to its maximum.
    private synchronized void waitLonger() {
        notBefore = Deadline.after(pause);
        Duration doubled = pause.multipliedBy(2);
        pause = doubled.compareTo(MAX_RETRY_DELAY) < 0 ? doubled : MAX_RETRY_DELAY;
    }

    private void launch() throws IOException, InterruptedException {
        synchronized (this) {
            if (wanted != DesiredState.RUNNING || !notBefore.hasPassed()) {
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
            AgentPriority.share(started.pid());
        } catch (IOException | RuntimeException failure) {
            waitLonger();
            throw failure;
        } finally {
            synchronized (this) {
                starting = false;
                if (started != null) {
                    process = started;
                    startedNanos = System.nanoTime();
                    lastError = null;
                }
                notifyAll();
            }
        }
    }

    /// @return whether the process has exited.
    private boolean end(SupervisedProcess running) throws InterruptedException {
        program.beforeStop(running);
        running.signal(PosixKill.SIGTERM);
        if (!running.awaitExit(STOP_TIMEOUT)) {
            LOG.warn("{} did not stop in time; killing it", name);
            running.signal(PosixKill.SIGKILL);
            if (!running.awaitExit(STOP_TIMEOUT)) {
                recordError(
                        "the process did not exit after SIGKILL; its disk is probably not responding");
                return false;
            }
        }
        LOG.info("{} has stopped", name);
        synchronized (this) {
            process = null;
            lastError = null;
            notifyAll();
        }
        running.close();
        return true;
    }

    /// Stops the supervision and leaves the process running.
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        thread.interrupt();
        try {
            thread.join(CLOSE_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
