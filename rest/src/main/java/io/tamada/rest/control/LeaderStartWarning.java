package io.tamada.rest.control;

import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotBoard;
import io.tamada.core.member.Member;
import io.tamada.platform.http.WebQuestions;
import io.tamada.rest.api.Caller;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warns when a switchover stops a server that would not start again. The switchover is never
/// refused for this, because it is how an operator moves the primary off a broken node.
record LeaderStartWarning(SnapshotBoard snapshots, StartCheck local, WebQuestions members) {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderStartWarning.class);

    /// A leader with a hung disk must not delay its own replacement for long.
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /// Checks the leader, runs the switchover, and appends the warning to the reply.
    Reply around(Caller caller, Supplier<Reply> switchover) {
        Snapshot now = snapshots.latest();
        Member leader = now == null || now.view() == null ? null : now.view().leaderMember();
        if (now == null || leader == null) {
            return switchover.get();
        }
        boolean isLocal = now.self() != null && now.self().name().equals(leader.name());
        StartCheck.Result result = isLocal ? local.run(TIMEOUT) : ask(leader, caller);
        Reply reply = switchover.get();
        if (result == null || !result.fails() || reply.status() / 100 == 4) {
            return reply;
        }
        String warning =
                "PostgreSQL on %s will not start again until this is fixed: %s"
                        .formatted(leader.name(), result.summary());
        LOG.warn("{}", warning);
        return reply.followedBy("\nWarning: " + warning);
    }

    private StartCheck.@Nullable Result ask(Member leader, Caller caller) {
        return leader.isTamada()
                        && members.post(
                                        leader.apiUrl(),
                                        StartCheck.PATH,
                                        caller.authorization(),
                                        caller.actor(),
                                        TIMEOUT)
                                instanceof WebQuestions.Outcome.Said(_, String body)
                ? StartCheck.Result.parse(body)
                : null;
    }
}
