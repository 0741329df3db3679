package io.tamada.features.api;

import io.tamada.command.MemberApi;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.membership.EtcdMembership;
import org.jspecify.annotations.Nullable;

/// What `tamada doctor` provides to [FeatureProvider#checkCluster].
///
/// @param view the state of the cluster in etcd.
/// @param etcd the members of etcd and their nodes; null if they cannot be listed.
/// @param members the client of the members' REST API.
/// @param localAgent null if the command was not given the configuration file of an agent.
public record DoctorContext(
        ClusterView view,
        @Nullable EtcdMembership etcd,
        MemberApi members,
        @Nullable AgentSettings localAgent) {}
