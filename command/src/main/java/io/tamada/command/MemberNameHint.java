package io.tamada.command;

import io.tamada.config.DcsSettings;
import org.jspecify.annotations.Nullable;

/// Recognizes the name of a member that was given where a command expects the name of a cluster.
public final class MemberNameHint {

    private MemberNameHint() {}

    /// Returns "NAME is a member of cluster SCOPE" if that is true of the configured cluster, and
    /// otherwise null. This method reads the configured cluster, so call it only after the cluster
    /// `name` has turned out to have no members.
    public static @Nullable String find(DcsSettings settings, String name) {
        String configured = settings.scope();
        if (configured == null || configured.equals(name)) {
            return null;
        }
        try {
            return DcsOptions.read(settings, configured).view().member(name) == null
                    ? null
                    : "%s is a member of cluster %s".formatted(name, configured);
        } catch (DcsOptions.CommandException _) {
            // The etcd user may have permission to read only the cluster that was named.
            return null;
        }
    }
}
