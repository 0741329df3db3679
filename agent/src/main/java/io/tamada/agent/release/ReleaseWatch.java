package io.tamada.agent.release;

import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.loop.GuardRelease;
import io.tamada.core.loop.Snapshot;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.supervision.SupervisedEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Maintains a shell that runs [ReleaseMain] when both this process and the postmaster have died.
/// The guard cannot release the leader lock itself: it supports neither gRPC nor TLS, and must
/// never wait for a disk.
public final class ReleaseWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ReleaseWatch.class);

    /// `read` blocks on a pipe that closes when this process exits. The wait for the postmaster is
    /// limited to one ttl, after which the lease has expired anyway.
    private static final String SCRIPT =
            "read _; timeout \"$1\" tail -s 0.05 --pid=\"$2\" -f /dev/null && shift 2 && exec \"$@\"";

    private record Watched(ReleaseRequest request, long postmaster, Duration ttl) {}

    private final Path guardDirectory;
    private final Function<LeaderKey, ReleaseRequest> requests;

    /// Starting a process can block on disk I/O, so it must not happen on the HA loop's thread.
    private final ExecutorService starter =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("release-watch").daemon().factory());

    private volatile @Nullable Watched wanted;
    private volatile @Nullable Process shell;

    public ReleaseWatch(Path guardDirectory, Function<LeaderKey, ReleaseRequest> requests) {
        this.guardDirectory = guardDirectory;
        this.requests = requests;
    }

    /// Called on the HA loop's thread after each cycle.
    ///
    /// @param postmaster the postmaster's PID; zero if it is not running.
    public void observed(Snapshot snapshot, long postmaster) {
        LeaderKey key = GuardRelease.key(snapshot);
        if (key != null && postmaster == 0) {
            // The server has died. The shell stays, because this process may die before it steps
            // down.
            return;
        }
        Watched now =
                key == null
                        ? null
                        : new Watched(requests.apply(key), postmaster, snapshot.timing().ttl());
        if (!Objects.equals(now, wanted)) {
            wanted = now;
            starter.execute(this::replaceShell);
        }
    }

    private void replaceShell() {
        endShell();
        Watched watched = wanted;
        try {
            shell = watched == null ? null : start(watched);
        } catch (IOException failure) {
            LOG.warn(
                    "cannot start the process that releases the leader lock if the agent and"
                            + " PostgreSQL both die; a failover would then wait for the lease to"
                            + " expire: {}",
                    FileFailure.text(failure));
        }
    }

    private Process start(Watched watched) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "sh",
                                "-c",
                                SCRIPT,
                                "tamada-release",
                                Long.toString(watched.ttl().toSeconds()),
                                Long.toString(watched.postmaster())));
        command.addAll(thisJava());
        command.addAll(List.of(ReleaseMain.class.getName(), guardDirectory.toString()));
        ProcessBuilder builder =
                new ProcessBuilder(command).inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE);
        SupervisedEnvironment.replace(builder.environment());
        builder.environment().put("LC_ALL", "C.UTF-8");
        builder.environment().put(ReleaseRequest.VARIABLE, watched.request().json());
        return builder.start();
    }

    /// Returns the command line of this process up to, but not including, its main class.
    private static List<String> thisJava() throws IOException {
        return Stream.of(Files.readString(Path.of("/proc/self/cmdline")).split("\0", -1))
                .takeWhile(word -> !word.startsWith("io.tamada."))
                .toList();
    }

    /// The shell is killed before the pipe closes, because it would take that for the agent's
    /// death.
    private void endShell() {
        Process running = shell;
        if (running != null) {
            running.destroyForcibly();
        }
    }

    /// An agent that exits cleanly has stepped down or is being restarted, so no release is needed.
    @Override
    public void close() {
        wanted = null;
        endShell();
    }
}
