package io.tamada.features.regions.link;

import io.tamada.rest.api.UnavailableException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the link needs from an agent besides etcd and the REST API.
public interface RegionHost {

    /// Returns null unless this member holds the leader lock and its server responds or has
    /// been shut down for a switch.
    @Nullable LeaderServer leaderServer();

    /// The configuration that the HA loop applies. While etcd is unreachable, it is the last known
    /// one.
    RegionConfig appliedConfig();

    /// Whether the latest cycle of the HA loop has failed to read etcd.
    boolean isEtcdUnreachable();

    /// Writes a checkpoint, so that a shutdown takes little time.
    void checkpoint() throws UnavailableException;

    /// Copies the next segment that the standby lacks from the backup repository into `pg_wal`.
    /// It waits longer for the repository than the server's `restore_command` does.
    ArchiveFetch fetchArchivedWal() throws UnavailableException, InterruptedException;

    /// Returns the IDs and kinds of the active operations, apart from routine work.
    List<String> activeOperations();

    /// Cancels the backups and test restores, which cannot finish in a read-only cluster.
    void cancelRoutineWork();

    /// Returns these entries of the secret store in a form that only the cluster secret opens.
    Map<String, String> exportSecrets(List<String> names) throws UnavailableException;

    /// Adds the entries that the secret store lacks.
    void importSecrets(Map<String, String> exported) throws UnavailableException;
}
