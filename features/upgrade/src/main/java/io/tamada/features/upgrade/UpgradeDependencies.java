package io.tamada.features.upgrade;

import io.tamada.config.RotatedAccount;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.MemberName;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependency;
import io.tamada.platform.dependency.DependencySource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Declares what an upgrade in place, or its rollback, depends on until it is confirmed.
public final class UpgradeDependencies implements DependencySource {

    @Override
    @SuppressWarnings("MixedMutabilityReturnType")
    public List<Dependency> dependencies(ClusterView view) {
        VersionChange change = view.versionChange();
        MemberName keeper = change == null ? null : change.keeper();
        if (change == null || keeper == null) {
            return List.of();
        }
        List<Dependency> all = new ArrayList<>();
        boolean hasKeeper = !view.hasLeft(keeper.value());
        if (hasKeeper) {
            String keeps =
                    "%s keeps the only copy of the data of PostgreSQL %d"
                            .formatted(keeper, change.formerMajor());
            all.add(dependency(change, ClusterResource.member(keeper.value()), keeps));
            // Once the keeper has moved that data out of its data directory, a re-clone is
            // harmless.
            all.add(
                    dependency(
                            change,
                            ClusterResource.dataDirectory(keeper, change.formerSystem()),
                            keeps));
        }
        // A rollback cannot be reversed. Its kept data serves only for rescuing rows.
        if (change.isRollback()) {
            return all;
        }
        all.add(
                dependency(
                        change,
                        ClusterResource.lastBackup(change.formerSystem().value()),
                        "the last state of PostgreSQL %d must stay restorable"
                                .formatted(change.formerMajor())));
        if (hasKeeper && !logsInWithoutPassword(view)) {
            // An agent that can log in after a rollback sets the replication password again.
            all.add(
                    dependency(
                            change,
                            ClusterResource.password(RotatedAccount.SUPERUSER.label()),
                            "the data that is kept for a rollback has the present password"));
        }
        return all;
    }

    /// The nodes of `tamada setup` have this rule. Their agents set the present password again
    /// after a rollback.
    private static boolean logsInWithoutPassword(ClusterView view) {
        ClusterConfig config = view.config();
        return config != null
                && Stream.of(ConfiguredRole.PRIMARY, ConfiguredRole.REPLICA)
                        .allMatch(role ->
                                config.postgres().in(role).hba().contains("local all all peer"));
    }

    private static Dependency dependency(
            VersionChange change, ClusterResource resource, String reason) {
        return new Dependency(
                resource,
                "the %s to PostgreSQL %d is not confirmed, because %s. If you no longer need PostgreSQL %d, run tamada upgrade confirm first"
                        .formatted(
                                change.isRollback() ? "rollback" : "upgrade",
                                change.major(),
                                reason,
                                change.formerMajor()));
    }
}
