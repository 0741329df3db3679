package io.tamada.features.imports;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Put;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.annotation.Status;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.api.SecretStores;
import io.tamada.features.databases.shared.DatabaseNames;
import io.tamada.features.databases.shared.ImportTargets;
import io.tamada.features.imports.check.ImportCheck;
import io.tamada.features.imports.check.ImportCheck.CheckOutcome;
import io.tamada.features.imports.dump.UploadedDump;
import io.tamada.features.imports.model.ImportAssessment;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.ImportRequest;
import io.tamada.features.imports.model.ImportState;
import io.tamada.features.imports.model.ImportStatus;
import io.tamada.features.imports.model.ImportStatus.CancelImportRequest;
import io.tamada.features.imports.model.ImportStatus.FinishImportRequest;
import io.tamada.features.imports.model.ImportStatus.ImportList;
import io.tamada.features.imports.model.ImportStatus.UploadPiece;
import io.tamada.features.imports.model.ImportStatus.UploadReceipt;
import io.tamada.features.imports.run.ImportActivity;
import io.tamada.features.imports.run.ImportOperation;
import io.tamada.features.imports.run.ImportResources;
import io.tamada.features.imports.server.ImportDisk;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import io.tamada.rest.api.Unaudited;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks, starts, finishes and cancels imports. Every member accepts these requests, and passes
/// them on to the leader.
@Controller(ImportStatus.PATH)
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class ImportController {

    private final RunningFeatures features;

    ImportController(RunningFeatures features) {
        this.features = features;
    }

    /// Lists the latest import of each database, with its progress.
    @Get
    @RequiresRole(AccessRole.VIEWER)
    ImportList listImports(Caller caller, HttpRequest<?> http) {
        return read(
                caller,
                http,
                ImportList.class,
                () -> {
                    Map<String, ImportStatus> latest = new TreeMap<>();
                    feature().imports().stream()
                            .map(feature()::statusOf)
                            .forEach(it -> latest.put(it.database(), it));
                    return new ImportList(List.copyOf(latest.values()));
                });
    }

    /// Shows the latest import of a database.
    @Get("/{name}")
    @RequiresRole(AccessRole.VIEWER)
    ImportStatus showImport(Caller caller, HttpRequest<?> http, String name) {
        return read(caller, http, ImportStatus.class, () -> feature().statusOf(latest(name)));
    }

    /// Examines whether an import can succeed, and changes nothing on either side.
    @Post("/-/check")
    @RequiresRole(AccessRole.ADMIN)
    ImportAssessment checkImport(Caller caller, HttpRequest<?> http, @Body ImportRequest request) {
        var _ = request.checked();
        return host().onLeader(
                        caller,
                        http,
                        request,
                        ImportAssessment.class,
                        () -> {
                            CheckOutcome outcome =
                                    feature()
                                            .checks()
                                            .outcomeOf(checkOf(request), /* reusesResult= */ false);
                            return outcome == null
                                    ? ImportAssessment.RUNNING
                                    : withConflict(outcome.assessment(), request);
                        });
    }

    /// Another operation may also be the cause of a failed check.
    private ImportAssessment withConflict(ImportAssessment assessment, ImportRequest request) {
        String conflict =
                feature().operations().dryRunWarning(ImportOperation.claims(request.name()));
        return conflict == null
                ? assessment
                : assessment.withFinding(
                        new Diagnosis.DoctorFinding(
                                Diagnosis.Grade.WARN, "operations", conflict, ""));
    }

    /// Starts an import, and responds without waiting for it. It runs the check first, unless the
    /// same request has been checked in the last five minutes.
    ///
    /// @param stopWrites `true` confirms that writes stop in the source if the method is `dump`.
    @Post
    @RequiresRole(AccessRole.ADMIN)
    @Status(HttpStatus.ACCEPTED)
    ImportStatus startImport(
            Caller caller,
            HttpRequest<?> http,
            @Body ImportRequest request,
            @QueryValue("stop_writes") @Nullable String stopWrites) {
        var _ = request.checked();
        return host().onLeader(
                        caller,
                        http,
                        request,
                        ImportStatus.class,
                        () -> start(request, "true".equals(stopWrites), caller.actor()));
    }

    private ImportStatus start(ImportRequest request, boolean mayStopWrites, String actor) {
        CheckOutcome outcome =
                feature().checks().outcomeOf(checkOf(request), /* reusesResult= */ true);
        if (outcome == null) {
            throw ProblemException.unavailable(
                    "The check of the import is still running. Repeat the request.");
        }
        ImportPlan plan = outcome.plan();
        if (plan != null && plan.method() == ImportMethod.DUMP && !mayStopWrites) {
            throw new ProblemException(
                    409,
                    "writes_must_stop",
                    "This import needs a dump, for which writes must stop in the source. To confirm that, add stop_writes=true.");
        }
        feature().checks().forget(request);
        if (plan == null) {
            throw new ProblemException(
                    422,
                    "import_not_possible",
                    Diagnosis.text(outcome.assessment().findings(), Diagnosis.Grade.FAIL));
        } else if (feature().imports().stream()
                .anyMatch(it -> ImportPlan.of(it).name().equals(plan.name()))) {
            throw new ProblemException(
                    409,
                    "upload_used",
                    "An import has used this upload already. Upload the dump again.");
        }
        try {
            if (request.source() != null) {
                SecretStores.ofAgent(feature().context())
                        .put(plan.name(), ApiJson.text(request.source()));
            }
            return submit(plan, actor);
        } catch (SecretStoreException | IOException failure) {
            throw new ProblemException(
                    409, "secret_store_unusable", String.valueOf(failure.getMessage()));
        }
    }

    private ImportStatus submit(ImportPlan plan, String actor) throws IOException {
        try {
            var _ = feature().operations().submit(ImportPlan.KIND, plan, actor);
        } catch (ProblemException refusal) {
            if (plan.method() != ImportMethod.FILE) {
                ImportResources.forgetLogin(feature().context(), plan.name());
            }
            throw refusal;
        }
        return feature().activity(plan).status(latest(plan.database()));
    }

    /// Stops the writes in the source and opens the database, and responds without waiting for
    /// that.
    @Post("/{name}/finish")
    @RequiresRole(AccessRole.ADMIN)
    @Status(HttpStatus.ACCEPTED)
    ImportStatus finishImport(
            Caller caller, HttpRequest<?> http, String name, @Body FinishImportRequest request) {
        List<String> accepted = ImportRequest.checkedNames("accept", request.accept());
        return host().onLeader(
                        caller,
                        http,
                        request,
                        ImportStatus.class,
                        () -> {
                            DurableOperation operation = latest(name);
                            ImportStatus status = feature().statusOf(operation);
                            if (status.state() == ImportState.IN_STEP) {
                                feature()
                                        .activity(ImportPlan.of(operation))
                                        .requestFinish(accepted);
                            } else if (!Set.of(
                                            ImportState.FINISHING,
                                            ImportState.OPEN,
                                            ImportState.FINISHED)
                                    .contains(status.state())) {
                                throw new ProblemException(
                                        409,
                                        "import_not_in_step",
                                        "The import of %s cannot be finished, because its state is '%s'. %s"
                                                .formatted(
                                                        name,
                                                        status.state().text(),
                                                        status.message()));
                            }
                            return feature().statusOf(operation);
                        });
    }

    /// Cancels an import, and responds without waiting until it has removed what it has created.
    @Post("/{name}/cancel")
    @RequiresRole(AccessRole.ADMIN)
    @Status(HttpStatus.ACCEPTED)
    ImportStatus cancelImport(Caller caller, String name, @Body CancelImportRequest request) {
        DurableOperation operation =
                Objects.requireNonNull(
                        feature().operations().cancel(latest(name).id(), caller.actor()));
        ImportPlan plan = ImportPlan.of(operation);
        OperationStep step = operation.currentStep();
        boolean forgets =
                Boolean.TRUE.equals(request.forgetSource()) && plan.method() != ImportMethod.FILE;
        if (!operation.isCancellationAccepted()
                && !operation.state().isUndoing()
                && !(forgets && step != null && step.action().equals(ImportOperation.CLEAN))) {
            throw new ProblemException(
                    409,
                    "operation_not_cancellable",
                    (operation.cancellationRefusal()
                                    + " "
                                    + ImportActivity.leftovers(operation, plan))
                            .strip());
        }
        try {
            if (forgets) {
                ImportResources.forgetLogin(feature().context(), plan.name());
            }
        } catch (IOException failure) {
            throw ProblemException.unavailable(FileFailure.text(failure));
        }
        return feature().statusOf(operation);
    }

    /// Stores a piece of a dump on the leader, for an import that names the ID as its upload.
    ///
    /// @param id 8 random hexadecimal digits.
    /// @param file `dump`, or the name of a file of the directory format.
    @Put("/-/uploads/{id}/{file}")
    @RequiresRole(AccessRole.ADMIN)
    @Unaudited
    UploadReceipt uploadDump(
            Caller caller, HttpRequest<?> http, String id, String file, @Body UploadPiece piece) {
        Path work = unusedDirectory(id);
        return host().onLeader(
                        caller,
                        http,
                        piece,
                        UploadReceipt.class,
                        () -> {
                            try {
                                ImportDisk.of(feature().context().server().settings())
                                        .requireSpace();
                                long bytes =
                                        new UploadedDump(work)
                                                .write(
                                                        file,
                                                        piece.offset(),
                                                        Base64.getDecoder().decode(piece.data()));
                                Files.setLastModifiedTime(work, FileTime.from(Instant.now()));
                                if (piece.offset() == 0) {
                                    feature().wake();
                                }
                                return new UploadReceipt(bytes);
                            } catch (IllegalArgumentException _) {
                                throw ProblemException.invalidRequest(
                                        "data: found other text, expected Base64");
                            } catch (IOException failure) {
                                throw new ProblemException(
                                        409, "upload_failed", FileFailure.text(failure));
                            }
                        });
    }

    /// Removes an upload that no import uses.
    @Delete("/-/uploads/{id}")
    @RequiresRole(AccessRole.ADMIN)
    @Unaudited
    UploadReceipt removeUpload(Caller caller, HttpRequest<?> http, String id) {
        Path work = unusedDirectory(id);
        return host().onLeader(
                        caller,
                        http,
                        null,
                        UploadReceipt.class,
                        () -> {
                            try {
                                DurableFiles.deleteTree(work);
                                return new UploadReceipt(0);
                            } catch (IOException failure) {
                                throw new ProblemException(
                                        409, "upload_failed", FileFailure.text(failure));
                            }
                        });
    }

    private Path unusedDirectory(String id) {
        String name = ImportPlan.nameOf(id);
        if (feature().isRunning(name)) {
            throw new ProblemException(409, "upload_used", "An import is using this upload.");
        }
        return ImportResources.directory(feature().context()).resolve(name);
    }

    private ImportCheck checkOf(ImportRequest request) {
        FeatureContext context = feature().context();
        String name =
                ImportPlan.nameOf(
                        Objects.requireNonNullElseGet(request.upload(), ImportPlan::newId));
        return new ImportCheck(
                request,
                name,
                context.server(),
                ImportResources.targets(context),
                ImportResources.tools(context, name));
    }

    private DurableOperation latest(String name) {
        var _ = DatabaseNames.checked(name);
        return feature().imports().reversed().stream()
                .filter(it -> ImportPlan.of(it).database().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new ProblemException(
                                404,
                                "import_not_found",
                                "There is no import of a database %s. Run tamada db import status to see the imports, with --cluster NAME for a dedicated cluster."
                                        .formatted(name)));
    }

    /// Only the leader knows the progress. Without a leader, any member reports the rest.
    private <T> T read(Caller caller, HttpRequest<?> http, Class<T> type, Supplier<T> work) {
        try {
            return host().onLeader(caller, http, null, type, work);
        } catch (ProblemException failure) {
            if (Set.of("no_primary", "standby_cluster").contains(failure.problem().code())) {
                return work.get();
            }
            throw failure;
        }
    }

    private ImportTargets.ImportHost host() {
        return features.get(ImportTargets.ImportHost.class);
    }

    private ImportsFeature feature() {
        return features.get(ImportsFeature.class);
    }
}
