package io.tamada.features.imports.run;

import io.tamada.features.databases.shared.ImportTargets.ImportTarget;
import io.tamada.features.imports.model.ImportFailure;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.ImportState;
import io.tamada.features.imports.model.ImportStatus;
import io.tamada.features.imports.run.ImportSite.CopyStage;
import io.tamada.features.imports.run.ImportSite.SourceObjects;
import io.tamada.features.imports.server.ForeignServer;
import io.tamada.features.imports.server.ImportSlot;
import io.tamada.features.imports.server.LocalTarget;
import io.tamada.features.imports.server.SourceChanges;
import io.tamada.features.imports.server.WriteBlock;
import io.tamada.features.logical.CopiedTables;
import io.tamada.features.logical.CopyProgress;
import io.tamada.features.logical.StandInRoles;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Runs the steps of an import on this member.
public record AgentImportSite(ImportResources resources) implements ImportSite {

    /// The database or its tables do not exist, or it accepts no connections yet.
    private static final Set<String> INCOMPLETE =
            Set.of("3D000", "55000", "3F000", "42P01", "42501");

    /// A cleanup that has to wait for a transaction in the source is repeated after this time, and
    /// does not count as a failure.
    private static final Duration CLEANUP_INTERVAL = Duration.ofSeconds(10);

    private interface ImportWork {
        void run() throws IOException, SqlFailure, InterruptedException;
    }

    private ImportPlan plan() {
        return resources.plan();
    }

    @Override
    public boolean isLeader() {
        return resources.context().cluster().isPrimaryLeader();
    }

    @Override
    public CopyStage stage() throws IOException, SqlFailure {
        ImportTarget database = resources.database();
        if (database == null || database.isOpen()) {
            return database == null ? CopyStage.EMPTY : CopyStage.OPEN;
        }
        try (SqlSession owner =
                LocalTarget.of(resources.context().server(), plan(), database)
                        .connect(plan().database(), ForeignServer.TIMEOUT)) {
            CopyProgress progress = plan().scope().progress();
            if (progress.has(owner, ImportCutover.SEALED)) {
                return CopyStage.SEALED;
            } else if (!progress.has(owner, InitialCopy.COPIED + LocalTarget.history(owner))) {
                return isInherited(owner) ? CopyStage.INHERITED : CopyStage.EMPTY;
            }
            return progress.has(owner, CopyVerification.VERIFIED)
                    ? CopyStage.VERIFIED
                    : CopyStage.COPIED;
        } catch (SqlFailure failure) {
            if (INCOMPLETE.contains(failure.state())) {
                return CopyStage.EMPTY;
            }
            throw failure;
        }
    }

    /// A promotion empties the unlogged tables, and a major upgrade may not keep the subscription.
    /// Logical replication copies small unlogged tables at its end.
    private boolean isInherited(SqlSession owner) throws SqlFailure {
        return !plan().scope()
                        .progress()
                        .startingWith(owner, InitialCopy.COPIED + CopiedTables.major(owner) + "-")
                        .isEmpty()
                && owner.value(
                                "SELECT 1 FROM pg_class WHERE relpersistence = 'u' AND %s LIMIT 1"
                                        .formatted(
                                                plan().replicates()
                                                                && plan().accepted().stream()
                                                                        .noneMatch(it ->
                                                                                it.contains(
                                                                                        "rows of table"))
                                                        ? "false"
                                                        : "true"))
                        == null;
    }

    /// Gives up an inherited copy that has not passed its verification, so that it is made again.
    ///
    /// @throws ImportFailure if the copy is no such one.
    private void discardInherited(ImportFailure failure) throws IOException, SqlFailure {
        CopyProgress progress = plan().scope().progress();
        try (SqlSession owner = resources.target().owner()) {
            if (!progress.has(owner, InitialCopy.RESUMED)
                    || progress.has(owner, CopyVerification.VERIFIED)) {
                throw failure;
            }
            LoggerFactory.getLogger(AgentImportSite.class)
                    .warn(
                            "The copy of {} from the earlier primary is not usable. {}",
                            plan().database(),
                            failure.getMessage());
            progress.forget(owner, InitialCopy.COPIED);
        }
    }

    @Override
    public void resume() throws IOException, SqlFailure, InterruptedException {
        new InitialCopy(resources).resume();
    }

    @Override
    public @Nullable String failure() {
        return resources.activity().failure();
    }

    /// Keeps the operation from repeating hours of work that would fail again.
    private void once(ImportWork work) throws IOException, SqlFailure, InterruptedException {
        try {
            work.run();
        } catch (ImportFailure failure) {
            resources.activity().fail(String.valueOf(failure.getMessage()));
        }
    }

    @Override
    public void copy() throws IOException, SqlFailure, InterruptedException {
        once(new InitialCopy(resources)::run);
    }

    @Override
    public @Nullable String lag() throws IOException, SqlFailure {
        try {
            return new CopyVerification(resources).lag();
        } catch (ImportFailure failure) {
            discardInherited(failure);
            return "The copy of the earlier primary cannot follow the source.";
        }
    }

    @Override
    public void verify() throws IOException, SqlFailure, InterruptedException {
        once(() -> {
            try {
                new CopyVerification(resources).run();
            } catch (ImportFailure failure) {
                discardInherited(failure);
            }
        });
    }

    @Override
    public boolean isFinishRequested() {
        return resources.activity().finish() != null;
    }

    @Override
    public void refuseFinish(String reason) {
        resources.activity().refuseFinish(reason);
    }

    @Override
    public boolean isSourceBlocked() throws IOException, SqlFailure {
        try (SqlSession source = resources.source().connect()) {
            return new WriteBlock(plan(), source).current() != 0;
        } catch (IOException failure) {
            refuseFinish(String.valueOf(failure.getMessage()));
            resources
                    .activity()
                    .enter(plan().replicates() ? ImportState.CATCHING_UP : ImportState.PREPARING);
            throw failure;
        }
    }

    @Override
    public void unblockSource() throws IOException, SqlFailure {
        try (SqlSession source = resources.source().connect()) {
            var block = new WriteBlock(plan(), source);
            long number = block.current();
            // An agent that was frozen must not remove the block of a later leader.
            if (isLeader() && stage().compareTo(CopyStage.SEALED) < 0) {
                block.open(number);
            }
        }
    }

    @Override
    public void seal() throws IOException, SqlFailure, InterruptedException {
        var cutover = new ImportCutover(resources);
        List<String> accepted = resources.activity().finish();
        if (!plan().replicates()) {
            once(cutover::sealDump);
        } else if (accepted != null) {
            try {
                cutover.sealReplica(accepted);
            } catch (IOException failure) {
                refuseFinish(String.valueOf(failure.getMessage()));
            } catch (SqlFailure failure) {
                refuseFinish(
                        "A statement has failed: %s.".formatted(ForeignServer.reason(failure)));
            }
        }
    }

    @Override
    public void open(String actor) throws IOException, SqlFailure, InterruptedException {
        new ImportCutover(resources).open(actor);
    }

    @Override
    public boolean hasMarks() throws SqlFailure {
        if (resources.database() == null) {
            return false;
        }
        try (SqlSession superuser = inside()) {
            return superuser.value("SELECT to_regnamespace('%s')".formatted(plan().name())) != null;
        }
    }

    @Override
    public void removeMarks() throws SqlFailure {
        try (SqlSession superuser = inside()) {
            superuser.execute(
                    "DROP SCHEMA IF EXISTS %s CASCADE; %s"
                            .formatted(plan().name(), StandInRoles.REMOVAL));
        }
    }

    private SqlSession inside() throws SqlFailure {
        return resources.context().server().connect(plan().database(), ForeignServer.TIMEOUT);
    }

    @Override
    public boolean hasTarget() {
        ImportTarget database = resources.database();
        return database != null && !database.isOpen();
    }

    @Override
    public void discardTarget() {
        resources.targets().discard(plan().database(), plan().name());
    }

    @Override
    public SourceObjects sourceObjects() throws IOException, SqlFailure {
        try (SqlSession source = resources.source().connect()) {
            if (new ImportSlot(plan(), source).exists()) {
                return SourceObjects.SLOT;
            }
            return source.value("SELECT to_regnamespace('%s')".formatted(plan().name())) == null
                    ? SourceObjects.NONE
                    : SourceObjects.ONLY_BLOCK;
        }
    }

    @Override
    public void removeSlot() throws IOException, SqlFailure, InterruptedException {
        try (SqlSession source = resources.source().connect()) {
            new ImportSlot(plan(), source).remove();
        } catch (SourceChanges.SourceInUse _) {
            resources
                    .activity()
                    .note(ImportActivity.ImportProblem.BUSY_SOURCE, ImportStatus.DELAYED_CLEANUP);
            Thread.sleep(CLEANUP_INTERVAL);
        }
    }

    @Override
    public void cleanSource() throws IOException, SqlFailure, InterruptedException {
        try (SqlSession source = resources.source().connect()) {
            new ImportSlot(plan(), source).removeAll();
        } catch (SourceChanges.SourceInUse _) {
            Thread.sleep(CLEANUP_INTERVAL);
        }
    }

    @Override
    public boolean hasLogin() throws IOException {
        return resources.storedLogin() != null;
    }

    @Override
    public void forgetLogin() throws IOException {
        ImportResources.forgetLogin(resources.context(), plan().name());
        DurableFiles.deleteTree(resources.work());
    }
}
