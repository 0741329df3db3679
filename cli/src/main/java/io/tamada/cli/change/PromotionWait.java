package io.tamada.cli.change;

import io.tamada.command.ControlCommand.ClusterContext;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.TimeArgument;
import io.tamada.command.WatchOptions;
import io.tamada.core.member.Member;
import io.tamada.platform.runtime.Deadline;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Waits until a new leader has been promoted. The REST API responds as soon as it has the leader
/// lock, as Patroni does, and the leader may then still have to fetch or replay WAL.
record PromotionWait(ClusterContext place, Consumer<String> out) {

    private static final double POLL_INTERVAL_SECONDS = 0.1;
    private static final Duration SILENCE = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    void run() throws CommandException {
        Deadline deadline = Deadline.after(TIMEOUT);
        Deadline silence = Deadline.after(SILENCE);
        boolean hasSpoken = false;
        for (Member leader = leader(); isPending(leader); leader = leader()) {
            String name = leader == null ? "The candidate" : leader.name().value();
            if (deadline.hasPassed()) {
                throw new CommandException(
                        1,
                        "%s has acquired the leader lock, but the cluster has no primary after %d minutes. Run tamada why."
                                .formatted(name, TIMEOUT.toMinutes()));
            } else if (!hasSpoken && silence.hasPassed()) {
                hasSpoken = true;
                out.accept(
                        "%s %s has acquired the leader lock, and is not promoted yet.%n"
                                .formatted(TimeArgument.stamp(), name));
            }
            if (!WatchOptions.slept(POLL_INTERVAL_SECONDS)) {
                throw new CommandException(
                        1, "The command was interrupted. The promotion continues.");
            }
        }
    }

    /// Returns null while etcd does not respond, which happens when the vote of two nodes moves.
    private @Nullable Member leader() {
        try {
            return place.refresh().leaderMember();
        } catch (CommandException _) {
            return null;
        }
    }

    /// Patroni publishes its role only in its next cycle, so its record shows nothing.
    private static boolean isPending(@Nullable Member leader) {
        return leader == null || (leader.isTamada() && !leader.role().isLeading());
    }
}
