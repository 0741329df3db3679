package io.tamada.postgres.server;

import io.tamada.core.port.PostgresControl.SubmitResult;
import io.tamada.core.postgres.RecoveryProgress.TimelineResponse;
import io.tamada.core.postgres.Upstream;
import org.jspecify.annotations.Nullable;

/// Asks the leader's server for its timeline when the loop wants to know; the answer is there for
/// the next turn.
public final class LeaderTimelineQuery {

    private final RemoteTimelineQuery remoteQuery;
    private final Runnable wake;
    private final CommandQueue queries = new CommandQueue("leader-timeline");
    private volatile @Nullable TimelineResponse lastResponse;

    /// @param wake called when the leader has given another answer than before.
    public LeaderTimelineQuery(InstanceParts instance, Runnable wake) {
        this.remoteQuery = new RemoteTimelineQuery(instance);
        this.wake = wake;
    }

    public @Nullable TimelineResponse lastResponse() {
        return lastResponse;
    }

    public SubmitResult query(Upstream leader) {
        return ServerCommands.submitResult(
                queries.add(
                        "ask",
                        () -> {
                            TimelineResponse answer =
                                    new TimelineResponse(leader, remoteQuery.at(leader));
                            boolean news = !answer.equals(lastResponse);
                            lastResponse = answer;
                            if (news) {
                                wake.run();
                            }
                        }));
    }
}
