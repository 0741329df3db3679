package io.tamada.platform.dependency;

import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.member.MemberName;

/// A part of a cluster that a command can remove or replace.
///
/// @param name tells the resources of one kind apart; empty if a cluster has only one.
public record ClusterResource(ResourceKind kind, String name) {

    /// The present data of the cluster, which a restore replaces.
    public static final ClusterResource DATA = new ClusterResource(ResourceKind.DATA, "");

    /// The cluster secret and the CA.
    public static final ClusterResource SECRET = new ClusterResource(ResourceKind.SECRET, "");

    /// Whether the cluster is a standby cluster, which a promotion or a demotion changes.
    public static final ClusterResource ROLE = new ClusterResource(ResourceKind.ROLE, "");

    public enum ResourceKind {
        DATA,
        ROLE,
        MEMBER,
        DATA_DIRECTORY,
        BACKUP,
        PASSWORD,
        SECRET;

        /// Whether the resource is data that the destruction of the cluster deletes.
        public boolean isDestroyedWithCluster() {
            return this == DATA || this == MEMBER || this == DATA_DIRECTORY;
        }
    }

    /// A member with everything on its disks.
    public static ClusterResource member(String name) {
        return new ClusterResource(ResourceKind.MEMBER, name);
    }

    /// The data directory of a member, as long as it has the data of this system.
    public static ClusterResource dataDirectory(MemberName member, SystemIdentifier system) {
        return new ClusterResource(ResourceKind.DATA_DIRECTORY, member + "/" + system.value());
    }

    /// The backup and the WAL from which the last state of a system is restored.
    ///
    /// @param system the system identifier, in decimal.
    public static ClusterResource lastBackup(String system) {
        return new ClusterResource(ResourceKind.BACKUP, system);
    }

    /// @param account the label of the login, such as `superuser`.
    public static ClusterResource password(String account) {
        return new ClusterResource(ResourceKind.PASSWORD, account);
    }
}
