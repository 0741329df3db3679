package io.tamada.features.api;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.member.Member;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.RestoreBarrierStore;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;

/// The cluster as one agent reads and changes it. Any thread may call these methods. Tests use
/// `FakeCluster`.
public interface ClusterAccess {
    /// The timeout of a request to etcd.
    Duration ETCD_TIMEOUT = Duration.ofSeconds(3);

    /// This member, with the address of its REST API.
    Member self();

    ClusterKeys keys();

    /// Reads the cluster from etcd.
    ClusterView view() throws UnavailableException;

    /// Returns the cluster as the HA loop has last read it, without blocking. The view is empty
    /// until the HA loop has reached etcd.
    ClusterView lastView();

    /// Whether this member holds the leader lock and its server runs as the primary.
    boolean isPrimaryLeader();

    /// Direct access to etcd. A feature keeps its own documents in an [EtcdRecord] instead.
    EtcdKv kv() throws UnavailableException;

    MemberClient members();

    /// Adds an event to the cluster's events; see [ClusterEventRecorder#record].
    void record(EventKind kind, String member, String text, String actor);

    default String name() {
        return self().name().value();
    }

    /// Whether the HA loop has read etcd, and has not seen the member there.
    default boolean wasAbsent(String member) {
        ClusterView view = lastView();
        return !view.members().isEmpty() && view.member(member) == null;
    }

    /// The transactions that stop all servers and that replace the cluster's data.
    default RestoreBarrierStore barrier() throws UnavailableException {
        return new RestoreBarrierStore(kv(), keys());
    }

    /// Throws unless etcd has confirmed the change.
    static void require(WriteResult result) throws UnavailableException {
        switch (result) {
            case WriteResult.Done() -> {}
            case WriteResult.Refused(String reason) ->
                    throw new UnavailableException("A change in etcd was refused: " + reason);
            case WriteResult.Unknown(String reason) -> throw UnavailableException.ofEtcd(reason);
        }
    }
}
