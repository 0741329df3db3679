package io.tamada.core.member;

import io.soabase.recordbuilder.core.RecordBuilder;
import org.jspecify.annotations.Nullable;

/// What this agent says of itself whatever its state: its name, its addresses and its tags.
///
/// @param identity id of this installation, kept beside the data directory.
/// @param version the Patroni version whose rules this agent speaks.
/// @param scheduledRestart when its server is to be restarted, and on what conditions, as JSON;
///     null for never.
/// @param proxyUrl of a connection pool in front of its server; null for none.
/// @param poolerUrl the URL that replaces `proxyUrl` while the cluster has pooling enabled.
/// @param createsCluster whether it may make the first instance of a cluster.
/// @param site null if it has none.
/// @param witness whether it only votes in etcd, and runs no PostgreSQL.
@RecordBuilder
public record MemberProfile(
        MemberName name,
        String connUrl,
        String apiUrl,
        String identity,
        String version,
        MemberTags tags,
        @Nullable String scheduledRestart,
        @Nullable String proxyUrl,
        @Nullable String poolerUrl,
        boolean createsCluster,
        @Nullable String site,
        boolean witness)
        implements MemberProfileBuilder.With {

    /// Without a restart to come, or a pool.
    public MemberProfile(
            MemberName name,
            String connUrl,
            String apiUrl,
            String identity,
            String version,
            MemberTags tags) {
        this(name, connUrl, apiUrl, identity, version, tags, null, null, null, true, null, false);
    }
}
