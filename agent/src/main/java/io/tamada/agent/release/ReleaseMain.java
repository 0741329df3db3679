package io.tamada.agent.release;

import io.tamada.agent.guard.Guard;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.DeadLeaderRelease;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.grpc.EtcdConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/// The program that [ReleaseWatch] runs to release the leader lock after the agent and the server
/// have died. If it fails for any reason, the lease expires as usual.
public final class ReleaseMain {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration TERM_TIMEOUT = Duration.ofSeconds(2);

    private ReleaseMain() {}

    /// @param arguments the guard's directory.
    public static void main(String[] arguments) {
        try {
            if (Guard.expire(Path.of(arguments[0]))) {
                release(
                        ReleaseRequest.of(
                                Objects.requireNonNull(System.getenv(ReleaseRequest.VARIABLE))));
            }
        } catch (IOException | RuntimeException failure) {
            // The exception's message is not printed, because it may quote the etcd password.
            System.err.println(
                    "the guard could not release the leader lock: "
                            + failure.getClass().getSimpleName());
        }
    }

    private static void release(ReleaseRequest request) {
        try (EtcdConnection etcd = EtcdConnection.open(request.etcd())) {
            if (!request.etcdUrls().isEmpty()) {
                etcd.follow(request::etcdUrls);
            }
            // The reason is recorded first, so that the next leader finds it. An agent that
            // reacquires the leader lock removes it.
            DeadLeaderRelease.recordRelease(
                    new PatroniControlStore(etcd.kv(), request.namespace(), request.scope()),
                    request.key(),
                    TERM_TIMEOUT);
            ClusterKeys keys = new ClusterKeys(request.namespace(), request.scope());
            if (DeadLeaderRelease.release(etcd.kv(), keys, request.key(), TIMEOUT)) {
                System.err.println(DeadLeaderRelease.GUARD_RELEASED);
            }
        }
    }
}
