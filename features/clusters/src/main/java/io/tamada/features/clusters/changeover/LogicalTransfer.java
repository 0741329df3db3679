package io.tamada.features.clusters.changeover;

import io.tamada.features.api.Diagnosis;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.NodeAccess;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.features.clusters.step.OperationLauncher;
import io.tamada.features.logical.AcceptedDifferences;
import io.tamada.features.logical.CopyCompletion;
import io.tamada.features.logical.CopyDifference;
import io.tamada.features.logical.CopyObstacle;
import io.tamada.features.logical.CopyProgress;
import io.tamada.features.logical.CopyRelaxation;
import io.tamada.features.logical.CopyTasks;
import io.tamada.features.logical.CopyTools;
import io.tamada.features.logical.DatabasePair;
import io.tamada.features.logical.DdlBlock;
import io.tamada.features.logical.DefinitionComparison;
import io.tamada.features.logical.MaterializedViews;
import io.tamada.features.logical.MeaningSettings;
import io.tamada.features.logical.RoleCopy;
import io.tamada.features.logical.RowComparison;
import io.tamada.features.logical.RowReplication;
import io.tamada.features.logical.SchemaCopy;
import io.tamada.features.operations.model.StepMove;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// Fills the new cluster of a changeover with a logical copy of every database of the old one.

final class LogicalTransfer implements ChangeoverSite.ChangeoverTransfer, AutoCloseable {

    private static final String VERIFIED = "verified by checksum";
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    /// Each check opens a session for every database, and the copy can take hours.
    private static final Duration LAG_POLL_INTERVAL = Duration.ofMillis(500);

    private final HostMachine host;
    private final ServerParty old;
    private final ServerParty target;
    private final AcceptedDifferences accepted;

    /// The sessions and the results that [#prepare] leaves for [#complete].
    private final Map<String, DatabasePair> pairs = new HashMap<>();

    private final List<CopyCompletion> completions = new ArrayList<>();
    private @Nullable DefinitionComparison definitions;

    LogicalTransfer(
            HostMachine host, ServerParty old, ServerParty target, AcceptedDifferences accepted) {
        this.host = host;
        this.old = old;
        this.target = target;
        this.accepted = accepted;
    }

    private List<String> databases() throws IOException, SqlFailure {
        return ChangeoverCluster.databases(old.primary());
    }

    private DatabasePair openPair(String database) throws IOException {
        return new DatabasePair(
                old.cluster(), target.cluster(), database, accepted, DatabasePair.LONG_TIMEOUT);
    }

    /// Returns a pair that stays open, and does not keep the clients waiting for a dead machine.
    private DatabasePair handoverPair(String database) throws IOException {
        ChangeoverCluster source = old.cluster();
        ChangeoverCluster copy = target.cluster();
        return pairs.computeIfAbsent(
                database,
                _ -> new DatabasePair(source, copy, database, accepted, ChangeoverCluster.TIMEOUT));
    }

    private DefinitionComparison definitions() throws IOException, SqlFailure {
        if (definitions == null) {
            definitions =
                    new DefinitionComparison(
                            handoverPair(ChangeoverCluster.MAIN_DATABASE),
                            old.cluster().ownRoles());
        }
        return definitions;
    }

    private ChangeoverReplication replication() throws IOException {
        return new ChangeoverReplication(old.cluster(), target.cluster());
    }

    private ChangeoverParameters parameters() throws IOException, SqlFailure {
        return ChangeoverParameters.of(old.cluster(), databases().size());
    }

    @Override
    public StepMove reserve() throws IOException, SqlFailure {
        NodeAccess node = old.cluster().node();
        ChangeoverParameters parameters = parameters();
        if (old.settings().target() == null) {
            return StepMove.execute(
                    "Changing the dynamic configuration.",
                    () -> node.patchConfig(parameters.reservation(target.name())));
        }
        return new OperationLauncher(host, node)
                .restartWhere(
                        parameters.oldServerRestartQuery(),
                        "All servers support logical replication.",
                        /* keepsLeader= */ hasUnloggedData());
    }

    /// Only the primary has the rows of unlogged tables and the values of unlogged sequences, so a
    /// switchover would lose them.
    private boolean hasUnloggedData() throws IOException, SqlFailure {
        for (String database : databases()) {
            try (SqlSession session = old.cluster().connect(database)) {
                if (!session.rows("SELECT FROM pg_class WHERE relpersistence = 'u' LIMIT 1")
                        .isEmpty()) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public StepMove configure() throws IOException, SqlFailure {
        NodeAccess node = target.cluster().node();
        if (target.settings().source() != null) {
            return new OperationLauncher(host, node)
                    .restartWhere(
                            ChangeoverParameters.newServerRestartQuery(),
                            "The settings are in effect.");
        }
        ClusterInventory inventory = host.inventory();
        DedicatedCluster before = inventory.find(old.name());
        DedicatedCluster after = inventory.find(target.name());
        if (after == null) {
            return StepMove.fail("The record of the cluster is gone.");
        }
        boolean keepsMemory = before != null && before.plan().equals(after.plan());
        ObjectNode patch =
                parameters()
                        .forNewCluster(
                                old.name(),
                                after,
                                keepsMemory,
                                MeaningSettings.differingServers(old.primary(), target.primary()));
        return StepMove.execute(
                "Changing the dynamic configuration.", () -> node.patchConfig(patch));
    }

    /// Checks the databases again, because a table may have been created since the assessment.
    @Override
    public StepMove blockDdl() throws IOException, SqlFailure {
        List<String> databases = databases();
        for (String database : databases) {
            try (SqlSession session = old.cluster().connect(database)) {
                if (!DdlBlock.isInPlace(session)) {
                    return StepMove.execute(
                            "Creating the event triggers.", () -> createBlocks(databases));
                }
                String process = DdlBlock.olderWork(session);
                if (process != null) {
                    return StepMove.waiting(
                            "Waiting for the transaction of process %s in the database %s."
                                    .formatted(process, database));
                }
                List<Diagnosis.DoctorFinding> obstacles =
                        CopyObstacle.findAll(
                                CopyObstacle.ObstacleScope.DATABASE, session, database, accepted);
                if (!obstacles.isEmpty()) {
                    return StepMove.fail(obstacles.getFirst().line());
                }
            }
        }
        return StepMove.done("Only temporary objects can be created, changed or dropped.");
    }

    private void createBlocks(List<String> databases) throws IOException, SqlFailure {
        for (String database : databases) {
            try (SqlSession session = old.cluster().connect(database)) {
                DdlBlock.create(session);
            }
        }
    }

    /// The state directory is private, and is removed together with a cluster that is undone.
    private CopyTools tools() throws IOException {
        InstanceSettings local = target.cluster().node().instance();
        return new CopyTools(
                local::binary,
                local.stateDirectory().resolve("changeover"),
                old.cluster(),
                target.cluster());
    }

    @Override
    public StepMove subscribe() throws IOException, SqlFailure {
        if (target.lock() == null) {
            return StepMove.execute("Copying the roles.", this::copyRoles);
        }
        List<String> pending = new ArrayList<>(databases());
        pending.removeAll(RowReplication.subscribedDatabases(target.primary()));
        if (pending.isEmpty()) {
            return StepMove.done("The new cluster has subscribed to all databases.");
        }
        String database = pending.getFirst();
        try (SqlSession session = old.cluster().connect(database)) {
            if (!DdlBlock.isInPlace(session)) {
                return StepMove.fail(
                        "The database %s was created during the changeover.".formatted(database));
            }
        }
        return StepMove.execute(
                "Copying the schema of the database %s.".formatted(database),
                () -> {
                    if (pending.size() == 1) {
                        try (DatabasePair template = openPair(ChangeoverCluster.TEMPLATE)) {
                            copySchema(template);
                        }
                    }
                    try (DatabasePair pair = openPair(database)) {
                        RowReplication.discardPublication(pair.source());
                        copySchema(pair);
                        replication().subscribe(pair);
                    }
                });
    }

    /// Takes the logins of the roles away in the transaction that creates them.
    private void copyRoles() throws IOException, SqlFailure, InterruptedException {
        try (DatabasePair pair = openPair(ChangeoverCluster.MAIN_DATABASE);
                CopyTools tools = tools()) {
            RoleCopy.run(pair, tools, new LoginLock(target.cluster()).closing());
        }
    }

    private void copySchema(DatabasePair pair)
            throws IOException, SqlFailure, InterruptedException {
        try (CopyTools tools = tools()) {
            List<String> rejections = SchemaCopy.run(pair, tools);
            CopyDifference.requireNone(
                    rejections.isEmpty()
                            ? ""
                            : "The new cluster rejects %s. ".formatted(rejections.getFirst()),
                    definitions().ofDatabase(pair, new CopyRelaxation(pair).restoration()));
        }
    }

    @Override
    public @Nullable String slotProblem() throws IOException, SqlFailure {
        return ChangeoverReplication.slotProblem(old.cluster(), old.primary());
    }

    @Override
    public @Nullable StepMove lag() throws IOException, SqlFailure, InterruptedException {
        StepMove lag = replication().lag(old.primary(), target.primary());
        if (lag != null) {
            Thread.sleep(LAG_POLL_INTERVAL);
        }
        return lag;
    }

    @Override
    public StepMove verify() throws IOException, SqlFailure, InterruptedException {
        for (String database : databases()) {
            try (SqlSession session = target.cluster().connect(database)) {
                if (CopyProgress.CHANGEOVER.has(session, VERIFIED)) {
                    continue;
                }
                // A replication that keeps failing would never reach the marks of the comparison.
                StepMove lag = lag();
                List<String> busy =
                        CopyProgress.CHANGEOVER.startingWith(session, RowComparison.BUSY);
                return lag != null
                        ? lag
                        : StepMove.execute(
                                busy.isEmpty()
                                        ? "Comparing the database %s.".formatted(database)
                                        : "Waiting until no long transaction or VACUUM changes %s in the database %s."
                                                .formatted(busy.getFirst(), database),
                                () -> verify(database));
            }
        }
        return StepMove.done("All tables have the same rows.");
    }

    private void verify(String database) throws IOException, SqlFailure, InterruptedException {
        try (DatabasePair pair = openPair(database)) {
            CopyDifference.requireNone(
                    definitions().ofCluster(pair.source(), pair.target(), accepted));
            RowComparison.RowsResult rows = new RowComparison(pair).ofPublished();
            CopyDifference.requireNone(rows.differences());
            if (!rows.busy().isEmpty()) {
                Thread.sleep(RETRY_INTERVAL);
                return;
            }
            var _ = pair.target().runInterruptibly("ANALYZE");
            CopyDifference.requireNone(new MaterializedViews(pair).refresh());
            CopyProgress.CHANGEOVER.record(pair.target(), VERIFIED);
        }
    }

    @Override
    public @Nullable String longTransaction() throws IOException, SqlFailure {
        return new HandoverPause(old.cluster()).longTransaction(old.primary());
    }

    @Override
    public boolean prepare() throws IOException, SqlFailure, InterruptedException {
        requireSameRoles();
        CopyDifference.requireNone(
                MeaningSettings.compareServers(old.primary(), target.primary(), accepted));
        List<String> databases = new ArrayList<>(databases());
        databases.add(ChangeoverCluster.TEMPLATE);
        for (String database : databases) {
            var completion =
                    new CopyCompletion(
                            handoverPair(database),
                            definitions(),
                            !database.equals(ChangeoverCluster.TEMPLATE));
            completions.add(completion);
            try (DatabasePair pair = openPair(database)) {
                if (!completion.prepare(pair)) {
                    return retryLater();
                }
            }
        }
        forEachDatabase(CopyCompletion::drain, () -> {});
        return true;
    }

    /// No event trigger can block a change to a role or a database.
    private void requireSameRoles() throws IOException, SqlFailure {
        CopyDifference.requireNone(
                definitions().ofCluster(old.primary(), target.primary(), accepted));
    }

    /// The sessions keep the old cluster from refreshing views, so they are closed for the wait.
    private boolean retryLater() throws InterruptedException {
        close();
        Thread.sleep(RETRY_INTERVAL);
        return false;
    }

    @Override
    public boolean pausePoolers() throws IOException, InterruptedException {
        return new HandoverPause(old.cluster()).pause() || retryLater();
    }

    @Override
    public void complete() throws IOException, SqlFailure, InterruptedException {
        if (!old.primary().rows("SELECT FROM pg_prepared_xacts").isEmpty()) {
            throw new IOException(
                    "The old cluster has prepared transactions, which could still be committed.");
        }
        forEachDatabase(CopyCompletion::finish, this::requireSameRoles);
        for (CopyCompletion completion : completions) {
            completion.restore();
        }
    }

    private interface CompletionWork {
        void apply(CopyCompletion completion) throws IOException, SqlFailure, InterruptedException;
    }

    private interface SideWork {
        void apply() throws IOException, SqlFailure, InterruptedException;
    }

    /// @param meanwhile runs in this thread.
    private void forEachDatabase(CompletionWork work, SideWork meanwhile)
            throws IOException, SqlFailure, InterruptedException {
        try (var tasks = new CopyTasks<CopyCompletion>()) {
            List<Future<CopyCompletion>> running = new ArrayList<>();
            for (CopyCompletion completion : completions) {
                running.add(
                        tasks.start(() -> {
                            work.apply(completion);
                            return completion;
                        }));
            }
            meanwhile.apply();
            for (Future<CopyCompletion> task : running) {
                var _ = CopyTasks.resultOf(task);
            }
        }
    }

    @Override
    public void close() {
        pairs.values().forEach(DatabasePair::close);
        pairs.clear();
        completions.clear();
    }
}
