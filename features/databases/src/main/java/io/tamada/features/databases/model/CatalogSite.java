package io.tamada.features.databases.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cluster that reads a catalog. A fork, a follower and the new cluster of a changeover have a
/// copy of another cluster's catalog, so each credential records the cluster to which it belongs.
///
/// @param isDedicated whether the cluster is a dedicated cluster of a host.
public record CatalogSite(String cluster, boolean isDedicated) {

    /// Returns what a new credential records as its cluster.
    public @Nullable String mark() {
        return isDedicated ? cluster : null;
    }

    public boolean owns(Credential credential) {
        return credential.cluster() == null ? !isDedicated : credential.cluster().equals(cluster);
    }

    /// Returns the attachments to a database that have the addresses of this cluster.
    public List<Attachment> attachments(ManagedDatabase database) {
        return database.attachments().stream()
                .filter(this::owns)
                .map(it -> Attachment.of(it, database.name(), cluster))
                .toList();
    }
}
