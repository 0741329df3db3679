package io.tamada.features.api;

import io.tamada.core.cluster.ClusterConfig;
import java.io.IOException;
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

    /// Prepares a location below this cluster's repository, and returns the command with which
    /// another cluster sets up its backups there.
    SetupInvocation prepareSetup(String location) throws IOException;

    /// Removes a cluster's backups and WAL from a location below this cluster's repository.
    ///
    /// @return false if nothing was removed, because a backup has begun after `since`.
    boolean removeUnlessContinued(String location, String cluster, Instant since)
            throws IOException, InterruptedException;
}
