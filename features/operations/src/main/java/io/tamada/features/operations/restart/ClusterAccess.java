package io.tamada.features.operations.restart;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a rolling restart needs from etcd and from the members' REST API.
public interface ClusterAccess {

    /// @param status zero if the member has not answered; `body` then has the reason.
    record MemberResponse(int status, String body) {}

    /// Returns null if etcd does not answer.
    @Nullable ClusterView view();

    /// Sends a request to all these members at once, with the agent's own credentials. An interrupt
    /// ends the wait.
    ///
    /// @param body null for a request without a body.
    /// @param actor the name under which the members record the request.
    /// @return one response for each member, in the same order.
    List<MemberResponse> send(
            List<Member> members,
            String method,
            String path,
            @Nullable String body,
            String actor,
            Duration timeout);
}
