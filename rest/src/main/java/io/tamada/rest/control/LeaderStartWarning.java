package io.tamada.rest.control;

import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.member.Member;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.Caller;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warns when a switchover stops a server that would not start again. The switchover is never
/// refused for this, because it is how an operator moves the primary off a broken node.
record LeaderStartWarning(SnapshotHolder snapshots, TrialStartCheck local, WebRequests members) {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderStartWarning.class);

    /// A leader with a hung disk must not delay its own replacement for long.
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /// Checks the leader, runs the switchover, and appends the warning to the reply.
    CommandResponse around(Caller caller, Supplier<CommandResponse> switchover) {
        Snapshot now = snapshots.latest();
        Member leader = now == null || now.view() == null ? null : now.view().leaderMember();
        if (now == null || leader == null) {
            return switchover.get();
        }
        boolean isLocal = now.self() != null && now.self().name().equals(leader.name());
        TrialStartCheck.TrialStartResult result =
                isLocal ? local.run(TIMEOUT) : query(leader, caller);
        CommandResponse response = switchover.get();
        if (result == null || !result.fails() || response.status() / 100 == 4) {
            return response;
        }
        String warning =
                "PostgreSQL on %s will not start again until this is fixed: %s"
                        .formatted(leader.name(), result.summary());
        LOG.warn("{}", warning);
        return response.followedBy("\nWarning: " + warning);
    }

    private TrialStartCheck.@Nullable TrialStartResult query(Member leader, Caller caller) {
        return leader.isTamada()
                        && members.post(
                                        leader.apiUrl(),
                                        TrialStartCheck.PATH,
                                        caller.authorization(),
                                        caller.actor(),
                                        TIMEOUT)
                                instanceof WebRequests.WebResult.Responded(_, String body)
                ? TrialStartCheck.TrialStartResult.parse(body)
                : null;
    }
}
