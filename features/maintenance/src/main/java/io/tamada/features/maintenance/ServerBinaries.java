package io.tamada.features.maintenance;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Describes whether a member's server runs the binaries that are installed.
///
/// @param member the name of the member.
/// @param replacedFiles the programs and libraries that were replaced or removed after the server
///     had loaded them. The list is empty while the server is stopped.
/// @param collationChange why a restart may change the order of text; absent if it does not.
/// @param problem why the server could not be checked.
/// @param updating whether dpkg or rpm is changing the packages of the node.
record ServerBinaries(
        String member,
        List<String> replacedFiles,
        @Nullable String collationChange,
        @Nullable String problem,
        boolean updating) {

    static final String PATH = MaintenanceStatus.PATH + "/member";

    ServerBinaries {
        replacedFiles = List.copyOf(replacedFiles);
    }

    boolean needsRestart() {
        return !replacedFiles.isEmpty();
    }
}
