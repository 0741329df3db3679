package io.tamada.features.clusters.changeover;

import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.clusters.shared.Changeover;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepMove;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The clusters of a changeover, as the runner of a step sees and changes them. The operations
/// decide the order of these effects, on which it depends that only one cluster accepts
/// applications.

interface ChangeoverSite extends AutoCloseable {

    /// The old or the new cluster.
    interface ChangeoverParty {

        String name();

        ChangeoverSettings settings() throws IOException;

        /// Returns the servers as `tamada.changeover.servers` lists them.
        List<String> servers() throws IOException;

        /// Replaces the section `tamada.changeover`.
        void configure(
                @Nullable String source, @Nullable String target, @Nullable List<String> servers)
                throws IOException;

        /// Ends the reservation for a changeover.
        ///
        /// @param source the cluster that this one replaces from now on; null for none.
        void release(@Nullable String source) throws IOException;

        /// Returns the timeline of the primary, which changes with every promotion.
        String timeline() throws IOException, SqlFailure;

        /// Returns the ID of the [LoginLock], or null if applications can log in.
        @Nullable String lock() throws IOException, SqlFailure;

        /// Replaces any earlier lock by a new one, and returns its ID.
        String shutOut() throws IOException, SqlFailure;

        void letIn() throws IOException, SqlFailure;

        void endSessions() throws IOException, SqlFailure, InterruptedException;

        void endSessionsOnStandbys() throws IOException, InterruptedException;

        /// Waits until the standbys have the lock, so that a failover cannot remove it.
        void awaitStandbys() throws IOException, SqlFailure, InterruptedException;

        /// Records that this cluster has every commit that the old one has made before this lock.
        void seal(String lock) throws IOException, SqlFailure;

        /// Returns the locks for which this cluster has been sealed.
        List<String> seals() throws IOException, SqlFailure;

        /// Makes `tamada db` record that the databases of one cluster now belong to another.
        void transferCatalog(String from, String to) throws IOException;

        /// Removes the slots, the publications and the block of DDL.
        StepMove endPublications() throws IOException, SqlFailure;

        /// Removes the subscriptions and the block of DDL. It does not need the old cluster.
        StepMove endSubscriptions() throws IOException, SqlFailure;
    }

    /// The work that fills the new cluster. No method lets applications in or shuts them out.
    interface ChangeoverTransfer {

        StepMove reserve() throws IOException, SqlFailure;

        StepMove configure() throws IOException, SqlFailure;

        StepMove blockDdl() throws IOException, SqlFailure;

        /// Copies the roles, which cannot log in yet, and the schemas, and starts the replication.
        StepMove subscribe() throws IOException, SqlFailure;

        /// Returns why the slots can no longer be kept, or null.
        @Nullable String slotProblem() throws IOException, SqlFailure;

        /// Returns what the new cluster still lacks, or null if it and its standbys have caught up.
        @Nullable StepMove lag() throws IOException, SqlFailure, InterruptedException;

        StepMove verify() throws IOException, SqlFailure, InterruptedException;

        /// Returns a process whose transaction would keep the poolers from pausing, or null.
        @Nullable String longTransaction() throws IOException, SqlFailure;

        /// Does everything for the handover that the clients need not wait for.
        ///
        /// @return false if the handover has to be tried again later.
        /// @throws IOException if the clusters differ.
        boolean prepare() throws IOException, SqlFailure, InterruptedException;

        /// Returns false if the poolers have resumed, because their transactions did not end in
        /// time.
        boolean pausePoolers() throws IOException, InterruptedException;

        /// Completes the data of the new cluster after the sessions of the old one have ended.
        ///
        /// @throws IOException if the clusters differ.
        void complete() throws IOException, SqlFailure, InterruptedException;
    }

    /// A rule that works with a site.
    interface SiteRule {
        StepMove decide(DurableOperation operation, ChangeoverSite site)
                throws IOException, SqlFailure, InterruptedException;
    }

    /// Gives each decision a new site, and closes it after the decision and after its change.
    static StepMove.MoveRule using(Supplier<ChangeoverSite> sites, SiteRule rule) {
        return operation -> {
            try (ChangeoverSite site = sites.get()) {
                StepMove move = rule.decide(operation, site);
                return new StepMove(
                        move.check(),
                        () -> {
                            try (site) {
                                move.change().apply();
                            }
                        });
            }
        };
    }

    /// Whether this machine may have a node of the cluster.
    boolean mayHaveNodeOf(String cluster);

    /// Whether this is the name of the host cluster, whose agents run the operation.
    boolean isHost(String name);

    /// Whether any machine has the cluster.
    boolean hasCluster(String name) throws IOException;

    /// Whether the first cluster is the one that a changeover has created to replace the second.
    boolean isSuccessor(String cluster, String other) throws IOException;

    /// Returns the actions of the steps that create a cluster.
    Map<String, StepAction> creationActions();

    ChangeoverSurvey.SurveyResult survey(Changeover.ChangeoverRequest request)
            throws IOException, SqlFailure, InterruptedException;

    ChangeoverParty party(String name) throws IOException;

    ChangeoverTransfer transfer(Changeover.ChangeoverRequest request) throws IOException;

    /// Records that the version of PostgreSQL has changed.
    void announce(String text, String actor);

    /// Ends the sessions of this site. A later call opens new ones.
    @Override
    void close();
}
