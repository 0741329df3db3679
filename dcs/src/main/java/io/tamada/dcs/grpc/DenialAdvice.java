package io.tamada.dcs.grpc;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthUserGetResponse;
import io.tamada.dcs.EtcdGrant;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.KvResult;
import io.tamada.platform.runtime.Deadline;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Adds the missing grant to the result of a request that etcd has denied.
final class DenialAdvice {

    /// @param role null if the user has none.
    private record UserRole(String user, @Nullable String role) {}

    private final EtcdCalls calls;
    private final EtcdAuthToken credentials;
    private volatile @Nullable UserRole known;

    DenialAdvice(EtcdCalls calls, EtcdAuthToken credentials) {
        this.calls = calls;
        this.credentials = credentials;
    }

    /// @param deadline the end of the request's timeout.
    <T> KvResult<T> added(KvResult<T> result, Supplier<List<Bytes>> keys, Deadline deadline) {
        return result instanceof KvResult.NotApplied<T>(var cause, String reason)
                        && EtcdGrant.isDenied(reason)
                        && !keys.get().isEmpty()
                ? new KvResult.NotApplied<>(
                        cause, EtcdGrant.explain(reason, keys.get(), role(deadline)))
                : result;
    }

    /// Every user may read its own roles. A role with the user's name is preferred, because other
    /// users may share the others.
    private @Nullable String role(Deadline deadline) {
        String user = credentials.username();
        UserRole last = known;
        if (user == null) {
            return null;
        }
        if (last != null && last.user().equals(user)) {
            return last.role();
        }
        var call =
                new EtcdCalls.EtcdCall<
                        AuthUserGetRequest, AuthUserGetResponse, AuthUserGetResponse>(
                        AuthGrpc.getUserGetMethod(),
                        AuthUserGetRequest.newBuilder().setName(user).build(),
                        response -> response,
                        response -> EtcdMessages.header(response.getHeader()),
                        EtcdCalls.Repetition.HARMLESS);
        if (!(calls.call(call, deadline.remaining())
                instanceof KvResult.Answered<AuthUserGetResponse>(var answer))) {
            return null;
        }
        List<String> roles = answer.getRolesList();
        String role = roles.contains(user) ? user : roles.stream().findFirst().orElse(null);
        known = new UserRole(user, role);
        return role;
    }
}
