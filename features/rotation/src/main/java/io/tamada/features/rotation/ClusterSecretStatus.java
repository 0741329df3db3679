package io.tamada.features.rotation;

import org.jspecify.annotations.Nullable;

/// How far one member has followed a rotation of the cluster secret. It contains no secret.
///
/// @param managed whether the member has a cluster secret.
/// @param generation that of the latest phase that the member has applied completely; 0 if none.
/// @param phase `announced`, `switched`, `retired` or `withdrawn`; null if the member has not taken
///     part in a rotation.
/// @param etcd during a rotation, the state of the node's etcd member: `none`, `unavailable`,
///     `outdated` or `current`.
/// @param outdatedCaFile the public copy of the CA certificate on the member's machine, if it
///     differs from the CAs that the member trusts.
/// @param problem what the member is waiting for, or why it cannot follow the rotation.
public record ClusterSecretStatus(
        boolean managed,
        long generation,
        @Nullable String phase,
        @Nullable String etcd,
        @Nullable String outdatedCaFile,
        @Nullable String problem) {

    static final String PATH = "/v1/cluster-secret";
}
