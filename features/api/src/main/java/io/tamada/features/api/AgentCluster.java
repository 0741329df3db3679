package io.tamada.features.api;

import io.tamada.command.MemberApi;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.port.ControlStore;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.api.UnavailableException;

/// Reads and changes the cluster with the connections and the credentials of this agent.
record AgentCluster(FeatureContext context) implements ClusterAccess {
    @Override
    public Member self() {
        return MemberApi.of(context.settings());
    }

    @Override
    public String name() {
        return context.settings().name().value();
    }

    @Override
    public ClusterKeys keys() {
        return new ClusterKeys(context.settings().namespace(), context.settings().scope());
    }

    @Override
    public ClusterView view() throws UnavailableException {
        return switch (new PatroniControlStore(kv(), keys()).read(ETCD_TIMEOUT)) {
            case ControlStore.ClusterReadResult.Seen seen -> seen.view();
            case ControlStore.ClusterReadResult.Unreachable(String reason) ->
                    throw UnavailableException.ofEtcd(reason);
        };
    }

    @Override
    public ClusterView lastView() {
        Snapshot snapshot = context.snapshot();
        ClusterView view = snapshot == null ? null : snapshot.view();
        return view == null ? ClusterView.EMPTY : view;
    }

    @Override
    public boolean isPrimaryLeader() {
        Snapshot snapshot = context.snapshot();
        return snapshot != null
                && snapshot.postgres().isPrimary()
                && (snapshot.lease() instanceof LeaderLease.Held
                        || snapshot.lease() instanceof LeaderLease.Unconfirmed);
    }

    @Override
    public EtcdKv kv() throws UnavailableException {
        return context.requireEtcd().kv();
    }

    @Override
    public MemberClient members() {
        RestServerSettings.BasicAuth login = context.restSettings().login();
        return new MemberClient(
                context.http()::send, login == null ? null : "Basic " + login.encoded());
    }

    @Override
    public void record(EventKind kind, String member, String text, String actor) {
        ClusterEventRecorder recorder = context.features().find(ClusterEventRecorder.class);
        if (recorder != null) {
            recorder.record(kind, member, text, actor);
        }
    }
}
