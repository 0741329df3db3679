package io.tamada.features.imports.run;

import io.tamada.features.imports.dump.DumpEntry;
import io.tamada.features.imports.dump.DumpRestore;
import io.tamada.features.imports.dump.ImportTools;
import io.tamada.features.imports.dump.PlainScript;
import io.tamada.features.imports.dump.UploadedDump;
import io.tamada.features.imports.model.ImportFailure;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.ImportState;
import io.tamada.features.imports.server.ApplicationSettings;
import io.tamada.features.imports.server.ForeignServer;
import io.tamada.features.imports.server.ImportDisk;
import io.tamada.features.imports.server.ImportSlot;
import io.tamada.features.imports.server.LocalTarget;
import io.tamada.features.imports.server.TargetSchema;
import io.tamada.features.imports.server.WriteBlock;
import io.tamada.features.logical.CopiedTables;
import io.tamada.features.logical.CopyDifference;
import io.tamada.features.logical.CopyProgress;
import io.tamada.features.logical.DatabasePair;
import io.tamada.features.logical.DefinitionComparison;
import io.tamada.features.logical.RowReplication;
import io.tamada.features.logical.StandInRoles;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.server.SessionSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Creates the new database, and fills it from a dump. For logical replication, the dump has the
/// snapshot of the slot, so the indexes are built after the rows, and the subscription begins where
/// the dump ends.
final class InitialCopy {

    /// The new database has this step, with the history of the server's WAL, when it is complete.
    static final String COPIED = "copied on ";

    /// The new database has this step, with the number of the block under which a dump was made.
    static final String BLOCK = "dumped under block ";

    /// The new database has this step if it was copied on an earlier primary.
    static final String RESUMED = "resumed";

    /// A dump is not compressed if the disk has room for this many copies of the source.
    private static final int AMPLE_SPACE = 4;

    private final ImportResources resources;
    private final ImportPlan plan;
    private final ImportActivity activity;

    InitialCopy(ImportResources resources) {
        this.resources = resources;
        this.plan = resources.plan();
        this.activity = resources.activity();
    }

    void run() throws IOException, SqlFailure, InterruptedException {
        activity.enter(ImportState.PREPARING);
        if (plan.method() == ImportMethod.FILE && !new UploadedDump(resources.work()).exists()) {
            throw new ImportFailure("The dump was sent to an earlier leader. Repeat the command.");
        }
        resources.targets().discard(plan.database(), plan.name());
        try (SqlSession local = resources.local()) {
            resources
                    .targets()
                    .create(
                            plan.database(),
                            plan.name(),
                            plan.locale().creationOptions(CopiedTables.major(local)));
        }
        LocalTarget target = resources.target();
        CopyProgress progress = plan.scope().progress();
        // This session does not survive a crash, which may lose commits of the restore.
        try (SqlSession witness = target.owner();
                SqlSession superuser = target.superuserForExtensions()) {
            String history = LocalTarget.history(witness);
            new TargetSchema(plan).prepare(superuser, resources.requireDatabase().owner());
            witness.execute(progress.definition());
            StandInRoles.create(superuser, plan.roles().named(), plan.name());
            if (plan.method() == ImportMethod.FILE) {
                restoreFile(target, superuser);
                var settings = new ApplicationSettings(plan, resources.tools());
                settings.apply(settings.ofDump(), witness, superuser);
                resources.roleMapping(witness, null).apply();
            } else {
                copyServer(target, witness, superuser);
            }
            progress.record(witness, COPIED + history);
        }
    }

    /// Continues with a copy that an earlier primary has completed. It may lack the last changes
    /// that the slot has sent, so all its tables have to be compared again.
    void resume() throws IOException, SqlFailure, InterruptedException {
        activity.enter(ImportState.PREPARING);
        LocalTarget target = resources.target();
        CopyProgress progress = plan.scope().progress();
        try (SqlSession owner = target.owner();
                SqlSession superuser = target.superuser()) {
            if (plan.replicates()) {
                ForeignServer source = resources.source();
                superuser.execute(
                        "ALTER SUBSCRIPTION %s CONNECTION %s"
                                .formatted(
                                        plan.name(),
                                        SqlSession.literal(
                                                source.toolConnection(SessionSettings.of(0)))));
                try (SqlSession session = source.connect()) {
                    new ImportSlot(plan, session).release();
                }
            }
            List<String> steps =
                    new ArrayList<>(List.of(COPIED + LocalTarget.history(owner), RESUMED));
            progress.startingWith(owner, BLOCK).forEach(number -> steps.add(BLOCK + number));
            progress.replaceAll(owner, steps);
        }
    }

    private void restoreFile(LocalTarget target, SqlSession superuser)
            throws IOException, SqlFailure, InterruptedException {
        var upload = new UploadedDump(resources.work());
        DumpRestore restore = restore(target, superuser);
        Map<DumpEntry, String> rejections =
                switch (upload.format()) {
                    case PLAIN ->
                            restore.ofScript(new PlainScript(upload.path()), /* hasRows= */ true);
                    case TAR -> restore.ofArchive(upload.path(), 1);
                    case CUSTOM, DIRECTORY -> restore.ofArchive(upload.path(), plan.jobs());
                };
        ImportFailure.requireNone("", DumpRestore.differences(plan, rejections));
    }

    private DumpRestore restore(LocalTarget target, SqlSession superuser) throws IOException {
        activity.enter(ImportState.RESTORING);
        ImportTools tools =
                resources
                        .tools()
                        .reportingTo(tables -> {
                            resources.requireHealth();
                            activity.report(
                                    tables,
                                    plan.tables(),
                                    superuser
                                            .row("SELECT pg_database_size(current_database())")
                                            .number(1),
                                    plan.sourceBytes());
                        });
        return new DumpRestore(plan, tools, target.toolConnection(resources.work()));
    }

    private void copyServer(LocalTarget target, SqlSession witness, SqlSession superuser)
            throws IOException, SqlFailure, InterruptedException {
        ForeignServer source = resources.source();
        Path dump = resources.work().resolve("dump");
        try (SqlSession session = source.connect(plan.database(), DatabasePair.LONG_TIMEOUT)) {
            var slot = new ImportSlot(plan, session);
            if (plan.replicates()) {
                slot.removeAll();
                slot.publish();
                try (SqlSession replication =
                        SqlSession.forReplication(source.login(), DatabasePair.LONG_TIMEOUT)) {
                    dump(source, dump, List.of("--snapshot=" + slot.create(replication)));
                }
            } else {
                // A block of an earlier attempt stays, so that no write gets in between.
                slot.remove();
                if (plan.locksSource()) {
                    var block = new WriteBlock(plan, session);
                    block.prepare();
                    plan.scope().progress().record(witness, BLOCK + block.close());
                    block.awaitWriters();
                }
                dump(source, dump, List.of());
            }
        }
        // The restore does not need the source, so it survives the loss of that connection.
        Map<DumpEntry, String> rejections = restore(target, superuser).ofArchive(dump, plan.jobs());
        DurableFiles.deleteTree(dump);
        requireAccepted(rejections);
        try (SqlSession session = source.connect(plan.database(), DatabasePair.LONG_TIMEOUT)) {
            var settings = new ApplicationSettings(plan, resources.tools());
            settings.apply(settings.ofSource(source, session), witness, superuser);
            resources.roleMapping(witness, session).apply();
        }
        if (plan.replicates()) {
            new TargetSchema(plan)
                    .prepareReplication(superuser, resources.requireDatabase().owner());
            RowReplication.attach(
                    superuser, plan.name(), source.toolConnection(SessionSettings.of(0)));
        }
    }

    private void dump(ForeignServer source, Path directory, List<String> options)
            throws IOException, SqlFailure, InterruptedException {
        activity.enter(ImportState.DUMPING);
        DurableFiles.deleteTree(directory);
        boolean isCompressed =
                ImportDisk.usableBytes(resources.work()) < AMPLE_SPACE * plan.sourceBytes();
        List<String> arguments = new ArrayList<>(source.dumpArguments(plan));
        arguments.addAll(options);
        Collections.addAll(
                arguments,
                "--format=directory",
                "--verbose",
                "--jobs=" + plan.jobs(),
                "--compress=" + (isCompressed ? 1 : 0),
                "--file=" + directory);
        resources
                .tools()
                .reportingTo(tables -> {
                    resources.requireHealth();
                    activity.report(
                            tables,
                            plan.tables(),
                            Files.exists(directory) ? DurableFiles.size(directory) : 0,
                            isCompressed ? 0 : plan.tableBytes());
                })
                .require("pg_dump", arguments);
    }

    /// An object that the target has rejected is a difference, unless the operator has accepted it.
    private void requireAccepted(Map<DumpEntry, String> rejections) throws IOException, SqlFailure {
        if (rejections.isEmpty()) {
            return;
        }
        Map<DumpEntry, String> rows = new LinkedHashMap<>(rejections);
        rows.keySet().removeIf(entry -> !entry.isData() || plan.accepts(entry.label()));
        ImportFailure.requireNone("", DumpRestore.differences(plan, rows));
        CopyDifference first = DumpRestore.differences(plan, rejections).getFirst();
        try (DatabasePair pair = resources.pair(DatabasePair.LONG_TIMEOUT, List.of())) {
            ImportFailure.requireNone(
                    "The %s %s. ".formatted(first.name(), first.text()),
                    DefinitionComparison.ofImport(pair).ofDatabase(pair, ""));
        }
    }
}
