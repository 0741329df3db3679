package io.tamada.features.imports;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.OnDemandWorker;
import io.tamada.features.imports.check.RecentChecks;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.ImportStatus;
import io.tamada.features.imports.run.AgentImportSite;
import io.tamada.features.imports.run.ImportActivity;
import io.tamada.features.imports.run.ImportOperation;
import io.tamada.features.imports.run.ImportResources;
import io.tamada.features.imports.run.SlotWatch;
import io.tamada.features.operations.OperationKindSource;
import io.tamada.features.operations.OperationsFeature;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationState;
import io.tamada.platform.files.DurableFiles;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides the operation of an import, watches the running imports, and removes the files of those
/// that have ended.
final class ImportsFeature implements Feature, OperationKindSource {

    private static final Logger LOG = LoggerFactory.getLogger(ImportsFeature.class);

    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(30);

    /// An upload that no import uses is removed when it has not been written to for this time.
    private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(10);

    private final FeatureContext context;
    private final RecentChecks checks;
    private final OnDemandWorker worker;
    private final Map<String, ImportActivity> activities = new ConcurrentHashMap<>();

    /// Only the worker uses the watches.
    private final Map<String, SlotWatch> watches = new HashMap<>();

    private volatile List<ImportStatus> running = List.of();

    ImportsFeature(FeatureContext context) {
        this.context = context;
        this.checks = new RecentChecks(context.threads());
        this.worker = new OnDemandWorker(context.threads(), "watch", this::pass);
    }

    @Override
    public void start() {
        context.onKeyChange(context.cluster().keys().activeOperations, worker::wake);
        context.onEtcdConnected(_ -> worker.wake());
    }

    @Override
    public List<OperationKind> kinds() {
        return List.of(
                new ImportOperation(
                        context.cluster(), plan -> new AgentImportSite(resources(plan))));
    }

    FeatureContext context() {
        return context;
    }

    RecentChecks checks() {
        return checks;
    }

    OperationsFeature operations() {
        return context.features().get(OperationsFeature.class);
    }

    boolean isRunning(String name) {
        return activities.containsKey(name);
    }

    void wake() {
        worker.wake();
    }

    private ImportResources resources(ImportPlan plan) {
        return new ImportResources(context, plan, activity(plan));
    }

    ImportActivity activity(ImportPlan plan) {
        return activities.computeIfAbsent(
                plan.name(),
                _ ->
                        new ImportActivity(problem ->
                                announce(
                                        EventKind.IMPORT_AT_RISK,
                                        "The import of %s needs attention. %s"
                                                .formatted(plan.database(), problem))));
    }

    ImportStatus statusOf(DurableOperation operation) {
        return activities
                .getOrDefault(ImportPlan.of(operation).name(), new ImportActivity(_ -> {}))
                .status(operation);
    }

    /// Returns the operations, the oldest first, without those that a later release has written.
    List<DurableOperation> imports() {
        return operations().listOfKind(ImportPlan.KIND).stream()
                .filter(it -> it.state() != OperationState.UNKNOWN)
                .toList();
    }

    private void announce(EventKind kind, String text) {
        LOG.warn("{}", text);
        context.cluster().record(kind, context.cluster().name(), text, "");
    }

    private @Nullable Duration pass() throws InterruptedException {
        List<DurableOperation> all;
        try {
            all = imports();
        } catch (ProblemException _) {
            // The slots need their limit while etcd is unreachable too.
            for (SlotWatch watch : watches.values()) {
                watch.poll();
            }
            return WATCH_INTERVAL;
        }
        boolean isResponsible = ImportOperation.isResponsible(context.cluster());
        for (DurableOperation operation : all) {
            watch(operation, isResponsible);
        }
        running =
                all.stream()
                        .filter(it -> isResponsible && !it.state().isFinished())
                        .map(this::statusOf)
                        .toList();
        boolean hasFiles = sweep(all, isResponsible);
        return all.stream().anyMatch(it -> !it.state().isFinished())
                ? WATCH_INTERVAL
                : hasFiles ? SWEEP_INTERVAL : null;
    }

    private void watch(DurableOperation operation, boolean isResponsible)
            throws InterruptedException {
        ImportPlan plan = ImportPlan.of(operation);
        if (isResponsible
                && plan.replicates()
                && operation.state() == OperationState.RUNNING
                && !operation.isPastPointOfNoReturn()) {
            watches.computeIfAbsent(plan.name(), _ -> new SlotWatch(resources(plan))).poll();
            return;
        }
        SlotWatch ended = watches.remove(plan.name());
        if (ended != null) {
            ended.close();
        }
        // A request to finish must not take effect when this member is the leader again.
        boolean wasKnown =
                (operation.state().isFinished() || !isResponsible)
                        && activities.remove(plan.name()) != null;
        if (wasKnown && isResponsible && operation.state().isFinished()) {
            forgetLogin(plan);
            if (operation.state() == OperationState.FAILED) {
                announce(
                        EventKind.IMPORT_FAILED,
                        "The import of %s has failed. %s"
                                .formatted(plan.database(), statusOf(operation).message()));
            }
        }
    }

    /// An operation that ends before its first execution has no step to undo.
    private void forgetLogin(ImportPlan plan) {
        try {
            if (plan.method() != ImportMethod.FILE) {
                ImportResources.forgetLogin(context, plan.name());
            }
        } catch (IOException failure) {
            LOG.warn(
                    "The login of the source of {} cannot be deleted: {}",
                    plan.database(),
                    failure.getMessage());
        }
    }

    /// Removes the directories that no import needs, and returns whether one is left.
    private boolean sweep(List<DurableOperation> all, boolean isResponsible) {
        // A former leader must not keep the password and the dump.
        Map<String, Boolean> isObsolete = new HashMap<>();
        all.forEach(it ->
                isObsolete.put(
                        ImportPlan.of(it).name(), it.state().isFinished() || !isResponsible));
        Path root = ImportResources.directory(context);
        try (Stream<Path> directories =
                Files.isDirectory(root) ? Files.list(root) : Stream.empty()) {
            for (Path directory : directories.toList()) {
                String name = directory.getFileName().toString();
                boolean isAbandoned =
                        !checks.uses(name)
                                && Files.getLastModifiedTime(directory)
                                        .toInstant()
                                        .plus(UPLOAD_TIMEOUT)
                                        .isBefore(Instant.now());
                if (isObsolete.getOrDefault(name, isAbandoned)) {
                    DurableFiles.deleteTree(directory);
                }
            }
            return !DurableFiles.isEmptyOrAbsent(root);
        } catch (IOException failure) {
            LOG.debug("The files of an import cannot be removed yet", failure);
            return true;
        }
    }

    @Override
    public void check(Diagnosis diagnosis) {
        for (ImportStatus status : running) {
            for (String problem : status.problems()) {
                diagnosis.warn(
                        "import of " + status.database(),
                        problem.replaceFirst("[.]$", ""),
                        "see tamada db import status " + status.database());
            }
        }
    }
}
