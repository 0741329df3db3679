package io.tamada.cli.unmanage;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.api.UnmanageSurvey;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Everything about a node from which [UnmanagePlanner] derives the changes.
///
/// @param agentUnit the agent's systemd unit, without `.service`.
/// @param home the home directory of the owner of the data.
/// @param identity a lasting certificate and its key; null if the server has its own, or none.
/// @param mounts the section of a unit file that waits for the server's file systems.
/// @param memberSlots the slot names of the present and the former members.
/// @param notes what the features have reported as no longer working.
@RecordBuilder
record UnmanageFacts(
        String cluster,
        ClusterConfig config,
        boolean hasExternalEtcd,
        String agentUnit,
        Path data,
        Path state,
        Path home,
        Path configDirectory,
        DistributionService service,
        ManagedServer server,
        ClientAddresses clients,
        @Nullable String identity,
        String mounts,
        Set<String> memberSlots,
        List<UnmanageSurvey.BackupAccess> backups,
        List<String> notes,
        FileSource files)
        implements UnmanageFactsBuilder.With {

    interface FileSource {

        /// Returns null if the file does not exist.
        @Nullable String read(Path file) throws IOException;
    }

    /// Returns the text of a file that must exist.
    String text(Path file) throws IOException {
        String text = files.read(file);
        if (text == null) {
            throw new NoSuchFileException(file.toString());
        }
        return text;
    }

    /// Omits the key.
    @Override
    public String toString() {
        return "UnmanageFacts[" + cluster + "]";
    }
}
