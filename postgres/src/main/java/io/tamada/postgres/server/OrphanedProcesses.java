package io.tamada.postgres.server;

import io.tamada.platform.os.PosixKill;
import io.tamada.platform.runtime.Deadline;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Kills the processes that a postmaster has left behind. Most backends notice its death and exit.
/// A busy one does not: it still acknowledges writes, and holds the shared memory that a new
/// postmaster needs.
public final class OrphanedProcesses {

    private static final Logger LOG = LoggerFactory.getLogger(OrphanedProcesses.class);

    private static final Duration TIMEOUT = Duration.ofMillis(20);
    private static final Duration ROUND = Duration.ofMillis(5);

    private OrphanedProcesses() {}

    /// Returns when no orphan is left. Only the processes that exist now are considered, because
    /// someone may start another postmaster meanwhile. Children of a live postmaster are never
    /// killed, even if the caller considered it dead.
    public static void end(InstanceProcesses processes, BooleanSupplier givenUp) {
        List<Long> left = found(processes, givenUp);
        Deadline patientUntil = Deadline.after(TIMEOUT);
        boolean told = false;
        while (!givenUp.getAsBoolean()) {
            List<Long> orphans;
            try {
                orphans = withoutPostmaster(InstanceProcesses.alive(left));
                left = orphans;
            } catch (UncheckedIOException unknown) {
                // No process is killed while its state is unknown.
                orphans = List.of();
            }
            if (left.isEmpty()) {
                return;
            }
            if (!orphans.isEmpty() && patientUntil.hasPassed()) {
                if (!told) {
                    LOG.warn(
                            "Killing {} server processes that kept running after their"
                                    + " postmaster exited",
                            orphans.size());
                    told = true;
                }
                for (long pid : orphans) {
                    if (processes.belongs(pid)) {
                        PosixKill.SignalResult _ = PosixKill.signal(pid, PosixKill.SIGKILL);
                    }
                }
            }
            if (!rested()) {
                return;
            }
        }
    }

    /// Tries until the process table can be read: a backend that was not seen still acknowledges
    /// writes.
    private static List<Long> found(InstanceProcesses processes, BooleanSupplier givenUp) {
        boolean told = false;
        while (!givenUp.getAsBoolean()) {
            try {
                return processes.find();
            } catch (IllegalStateException unreadable) {
                if (!told) {
                    LOG.error(
                            "Cannot list the processes that the postmaster left behind;"
                                    + " retrying",
                            unreadable);
                    told = true;
                }
            }
            if (!rested()) {
                break;
            }
        }
        return List.of();
    }

    /// False when the thread was interrupted.
    private static boolean rested() {
        try {
            TimeUnit.NANOSECONDS.sleep(ROUND.toNanos());
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Backends are children of their postmaster, and are reparented when it exits. This method
    /// reads only /proc, because the disk with postmaster.pid may hang.
    ///
    /// @throws UncheckedIOException if the parents cannot be determined now.
    private static List<Long> withoutPostmaster(List<Long> pids) {
        Map<Long, Long> parents = new LinkedHashMap<>();
        for (long pid : pids) {
            parents.put(pid, InstanceProcesses.parent(pid));
        }
        Set<Long> postmasters = new HashSet<>(parents.values());
        postmasters.retainAll(parents.keySet());
        postmasters.removeIf(InstanceProcesses::isBackend);
        List<Long> orphans = new ArrayList<>();
        parents.forEach((pid, parent) -> {
            if (!postmasters.contains(pid) && !postmasters.contains(parent)) {
                orphans.add(pid);
            }
        });
        return orphans;
    }
}
