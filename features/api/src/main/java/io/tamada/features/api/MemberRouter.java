package io.tamada.features.api;

import io.micronaut.http.HttpRequest;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Answers a read on this member, or relays it to the member that the client has named.
public final class MemberRouter {

    private static final Duration RELAY_TIMEOUT = Duration.ofSeconds(10);

    /// Requests that wait for a failed member must not occupy all workers of the REST API, and
    /// requests for queries must not occupy many connections of the server.
    private static final int MAX_CONCURRENT = 6;

    private final FeatureContext context;
    private final Semaphore free = new Semaphore(MAX_CONCURRENT);

    public MemberRouter(FeatureContext context) {
        this.context = context;
    }

    /// @param name null for the leader, or for this member if there is no leader.
    public <T> T route(
            Caller caller,
            HttpRequest<?> request,
            @Nullable String name,
            Class<T> type,
            Supplier<T> local) {
        Member other = otherMember(name, request);
        if (!free.tryAcquire()) {
            throw ProblemException.unavailable(
                    "This member is already serving %d requests of this kind. Try again."
                            .formatted(MAX_CONCURRENT));
        }
        try {
            return other == null
                    ? local.get()
                    : context.cluster()
                            .members()
                            .relay(other, caller, request, null, type, RELAY_TIMEOUT);
        } finally {
            free.release();
        }
    }

    /// Returns null if this member answers.
    private @Nullable Member otherMember(@Nullable String name, HttpRequest<?> request) {
        MemberName self = context.settings().name();
        if (self.value().equals(name) || MemberClient.isRelayed(request)) {
            return null;
        }
        ClusterView view = context.cluster().lastView();
        if (name == null || name.isEmpty()) {
            Member leader = view.leaderMember();
            return leader == null || leader.name().equals(self) ? null : leader;
        }
        Member member = view.agent(name);
        if (member == null) {
            throw new ProblemException(
                    404,
                    "member_not_found",
                    "member: found '%.60s', expected one of %s"
                            .formatted(name, view.agents().stream().map(Member::name).toList()));
        }
        return member;
    }
}
