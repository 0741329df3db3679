package io.tamada.platform.dependency;

import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.member.MemberName;

/// A part of a cluster that an operation can need, and that an operation or a command can replace.
///
/// @param name tells the resources of one kind apart; empty if a cluster has only one.
public record ClusterResource(ResourceKind kind, String name) {

    /// The present data of the cluster, which a restore replaces.
    public static final ClusterResource DATA = new ClusterResource(ResourceKind.DATA, "");

    /// The cluster secret and the CA.
    public static final ClusterResource SECRET = new ClusterResource(ResourceKind.SECRET, "");

    /// Whether the cluster is a standby cluster, which a promotion or a demotion changes.
    public static final ClusterResource ROLE = new ClusterResource(ResourceKind.ROLE, "");

    /// The major version of PostgreSQL, which an upgrade in place changes.
    public static final ClusterResource MAJOR_VERSION =
            new ClusterResource(ResourceKind.MAJOR_VERSION, "");

    /// The running servers, their roles and their settings.
    public static final ClusterResource SERVERS = new ClusterResource(ResourceKind.SERVERS, "");

    /// The trial cluster of an upgrade, and the data that it keeps.
    public static final ClusterResource UPGRADE_FILES =
            new ClusterResource(ResourceKind.UPGRADE_FILES, "");

    /// The record of which region may accept writes.
    public static final ClusterResource REGION_TERM =
            new ClusterResource(ResourceKind.REGION_TERM, "");

    /// The contents of the first backup repository.
    public static final ClusterResource REPOSITORY =
            new ClusterResource(ResourceKind.REPOSITORY, "");

    public static final ClusterResource SECOND_REPOSITORY =
            new ClusterResource(ResourceKind.SECOND_REPOSITORY, "");

    /// The databases that the cluster serves, which a changeover moves to another cluster.
    public static final ClusterResource DATABASES = new ClusterResource(ResourceKind.DATABASES, "");

    public enum ResourceKind {
        DATA,
        ROLE,
        MEMBER,
        DATA_DIRECTORY,
        BACKUP,
        PASSWORD,
        SECRET,
        MAJOR_VERSION,
        SERVERS,
        UPGRADE_FILES,
        REGION_TERM,
        REPOSITORY,
        SECOND_REPOSITORY,
        DATABASE,
        DEDICATED_CLUSTER,
        DATABASES;

        /// Whether a [Dependency] can name such a resource. Only active operations claim the
        /// others.
        public boolean canBeDependency() {
            return switch (this) {
                case DATA, ROLE, MEMBER, DATA_DIRECTORY, BACKUP, PASSWORD, SECRET, MAJOR_VERSION ->
                        true;
                case SERVERS,
                        UPGRADE_FILES,
                        REGION_TERM,
                        REPOSITORY,
                        SECOND_REPOSITORY,
                        DATABASE,
                        DEDICATED_CLUSTER,
                        DATABASES ->
                        false;
            };
        }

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

    public static ClusterResource database(String name) {
        return new ClusterResource(ResourceKind.DATABASE, name);
    }

    /// Another cluster that runs on the machines of this one.
    public static ClusterResource dedicatedCluster(String name) {
        return new ClusterResource(ResourceKind.DEDICATED_CLUSTER, name);
    }

    /// Returns the resource as the object of a sentence.
    public String description() {
        return switch (kind) {
            case DATA -> "the data of the cluster";
            case ROLE -> "the role of the cluster";
            case MEMBER -> "the member " + name;
            case DATA_DIRECTORY -> "a data directory";
            case BACKUP -> "a backup";
            case PASSWORD -> "the %s password".formatted(name);
            case SECRET -> "the cluster secret";
            case MAJOR_VERSION -> "the major version";
            case SERVERS -> "the servers";
            case UPGRADE_FILES -> "the files of an upgrade";
            case REGION_TERM -> "the roles of the regions";
            case REPOSITORY -> "the backup repository";
            case SECOND_REPOSITORY -> "the second backup repository";
            case DATABASE -> "the database " + name;
            case DATABASES -> "the databases of the cluster";
            case DEDICATED_CLUSTER -> "the cluster " + name;
        };
    }
}
