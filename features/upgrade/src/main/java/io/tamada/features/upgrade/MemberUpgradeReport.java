package io.tamada.features.upgrade;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one member can contribute to a major upgrade.
///
/// @param installed the major versions whose binaries the agent has found.
/// @param extensions the extensions that are installed for the requested version.
/// @param backupProblem why the member could not archive the WAL of that version; null if it could.
/// @param layoutProblem why the data cannot be moved out of the data directory; null if it can.
/// @param system the system identifier of the data directory; null if it has no usable data.
/// @param stoppedAt the latest checkpoint, if the server is stopped for an upgrade; otherwise null.
/// @param keptSystems the system identifiers of the data that is kept from another version.
/// @param rehearses whether the agent can try another version with its configuration.
/// @param copyRate the bytes per second of the member's last large base backup; 0 if unknown.
record MemberUpgradeReport(
        List<Integer> installed,
        List<String> extensions,
        @Nullable String backupProblem,
        @Nullable String layoutProblem,
        long freeBytes,
        @Nullable String system,
        @Nullable String stoppedAt,
        List<String> keptSystems,
        boolean rehearses,
        long copyRate) {

    static final String PATH = "/v1/upgrade";
}
