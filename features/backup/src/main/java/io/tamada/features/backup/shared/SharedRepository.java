package io.tamada.features.backup.shared;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Lets other clusters keep their backups in paths below this cluster's repository. A feature
/// obtains it from [RunningFeatures#find].
public interface SharedRepository {

    /// A command line of `tamada`.
    ///
    /// @param variables its environment variables, which contain secrets.
    record SetupInvocation(List<String> arguments, Map<String, String> variables) {
        @Override
        public String toString() {
            return arguments.toString();
        }
    }

    /// Returns the repository that a cluster's configuration names, or null if it names none.
    @Nullable String repositoryOf(ClusterConfig config);

    /// Whether a cluster has never had a repository, as opposed to having disabled its backups.
    boolean isUnconfigured(ClusterConfig config);

    /// Returns a text that changes whenever the keys or the options of the repository in a
    /// configuration do. It contains no secret.
    String accessOf(ClusterConfig config);

    /// Prepares a location below this cluster's repository, and returns the command with which
    /// another cluster sets up its backups there.
    SetupInvocation prepareSetup(String location) throws IOException;

    /// Removes a cluster's backups and WAL from a location below this cluster's repository.
    ///
    /// @return false if nothing was removed, because a backup has begun after `since`.
    boolean removeUnlessContinued(String location, String cluster, Instant since)
            throws IOException, InterruptedException;

    /// Restores the backups of a cluster that has a node on this machine, and leaves a cleanly
    /// stopped primary. The repository is only read.
    ///
    /// @param source the settings of that node.
    /// @param primary a superuser's session on the source's primary, which is made to archive its
    ///     latest WAL first; null if the source has no primary.
    /// @param target a text that [RestoreTargetSyntax#isAbsoluteTarget] accepts.
    /// @param data an empty directory.
    /// @param log the file that receives the output of the recovery.
    void restoreCopy(
            InstanceSettings source,
            @Nullable SqlSession primary,
            String target,
            Path data,
            Path log)
            throws IOException, InterruptedException;
}
