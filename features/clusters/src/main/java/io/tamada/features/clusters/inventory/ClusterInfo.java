package io.tamada.features.clusters.inventory;

import io.tamada.features.clusters.shared.ResourcePlan;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The host cluster, or one of its dedicated clusters.
///
/// @param state `creating`; `running`; `degraded` if a node is missing or is not streaming;
///     `unavailable` if no leader is known; or `replaced` after a changeover.
/// @param plan absent for the host cluster.
/// @param limitsEnforced whether systemd enforces the plan on the machine that has reported.
/// @param port the port of PostgreSQL.
/// @param poolerPort the port of the read-write pooler, if pooling is on.
/// @param mode the replication mode: `asynchronous`, `synchronous`, `strict` or `quorum`.
/// @param members one for each machine on which the cluster runs or should run.
/// @param databases the databases that `tamada db` manages. Lists omit them.
/// @param backups absent in lists, and if the cluster has no repository.
/// @param source present for a follower.
/// @param followers the names of the clusters that follow this one.
/// @param walPosition the position of the leader in bytes; present for a follower and its source.
/// @param timeline the timeline of that position.
/// @param problem why the state could not be read completely.
public record ClusterInfo(
        String name,
        String state,
        int version,
        @Nullable ResourcePlan plan,
        boolean limitsEnforced,
        int port,
        @Nullable Integer poolerPort,
        @Nullable String mode,
        List<ClusterMemberInfo> members,
        @Nullable List<ClusterDatabaseInfo> databases,
        @Nullable ClusterBackupInfo backups,
        @Nullable ClusterSourceInfo source,
        List<String> followers,
        @Nullable Long walPosition,
        @Nullable Integer timeline,
        @Nullable String problem) {

    public static final String PATH = "/v1/clusters";
    public static final String RUNNING = "running";

    /// @param role as in `GET /cluster`, such as `leader` or `sync_standby`; absent if unknown.
    /// @param state as in `GET /cluster`, or `absent`.
    public record ClusterMemberInfo(
            String name,
            @Nullable String host,
            @Nullable String role,
            String state,
            @Nullable Long lagBytes) {

        public boolean isPrimary() {
            return "leader".equals(role) && state.equals(RUNNING);
        }

        /// Whether the member is the primary, or the running leader of a follower.
        public boolean isLeader() {
            return isPrimary()
                    || ("standby_leader".equals(role) && (state.equals(RUNNING) || isStreaming()));
        }

        public boolean isStreaming() {
            return state.equals("streaming");
        }
    }

    /// The cluster that a follower follows.
    ///
    /// @param streaming whether the leader of the follower receives WAL from it.
    /// @param lagBytes the WAL that the leader has yet to replay; absent if it is unknown.
    public record ClusterSourceInfo(String name, boolean streaming, @Nullable Long lagBytes) {}

    public @Nullable ClusterMemberInfo leader() {
        return members.stream().filter(ClusterMemberInfo::isLeader).findFirst().orElse(null);
    }

    public ClusterInfo withRelations(@Nullable ClusterSourceInfo followed, List<String> following) {
        return new ClusterInfo(
                name,
                state,
                version,
                plan,
                limitsEnforced,
                port,
                poolerPort,
                mode,
                members,
                databases,
                backups,
                followed,
                following,
                walPosition,
                timeline,
                problem);
    }

    /// @param applications the applications that are attached.
    public record ClusterDatabaseInfo(String name, long sizeBytes, List<String> applications) {}

    /// @param latestAt when the newest backup was finished.
    public record ClusterBackupInfo(String repository, int count, @Nullable Instant latestAt) {}

    /// @param clusters the host cluster, followed by the dedicated ones.
    /// @param destroyed the destroyed clusters whose backups are still kept.
    public record ClusterListing(List<ClusterInfo> clusters, List<KeptBackups> destroyed) {}

    public record KeptBackups(String name, String repository, Instant until) {}

    /// Returns the state of a cluster that has been created.
    public static String stateOf(List<ClusterMemberInfo> members) {
        if (members.stream().noneMatch(ClusterMemberInfo::isLeader)) {
            return "unavailable";
        }
        return members.stream().allMatch(it -> it.isPrimary() || it.isStreaming())
                ? RUNNING
                : "degraded";
    }
}
