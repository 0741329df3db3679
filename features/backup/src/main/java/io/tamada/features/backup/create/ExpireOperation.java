package io.tamada.features.backup.create;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.time.Durations;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.Retention;
import io.tamada.features.backup.member.BackupEvents;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.CurrentTimeline;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.backup.settings.RepositorySettings;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.settings.RetentionSetting;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The operation `backup-expire`, which applies a retention period without taking a backup first.
public record ExpireOperation(
        RepositoryNumber number,
        ClusterAccess cluster,
        LocalRepository localRepository,
        CatalogCache catalogs,
        CurrentTimeline currentTimeline,
        BackupEvents events)
        implements StepAction, OperationKind {

    public static final String KIND = "backup-expire";

    /// The note that describes what is removed. It is absent if there is nothing to remove.
    public static final String REMOVAL = "removal";

    /// The note of a dry run that holds the labels of the expired backups, separated by spaces.
    public static final String EXPIRED = "expired";

    /// The note that says why an expired backup is kept. It is absent if none is.
    public static final String EXEMPTION = "exemption";

    /// The note that holds the time at which the retention period ends.
    public static final String AS_OF = "as_of";

    private static final String ACTION = "expire-now";

    /// The parameters of the operation.
    ///
    /// @param retention null for the configured period.
    /// @param asOf the end of the period, so that no more is removed than a dry run has shown; null
    ///     for the present.
    public record ExpireRequest(
            @Nullable String retention, boolean dryRun, @Nullable Instant asOf) {}

    /// @param exemption why a backup is kept although it has expired; null if none is.
    private record Expiry(Retention retention, @Nullable String exemption) {}

    /// The target of the step is the period, so a later change of the setting has no effect on it.
    public static PlanResult plan(
            ExpireRequest request, RepositoryNumber number, ClusterView cluster) {
        BackupSettings settings = BackupSettings.of(cluster.config());
        String text = request.retention();
        Duration period = text == null ? settings.retention() : Durations.parse(text);
        String unconfirmed = RepositorySettings.retentionProblem(number, cluster.config());
        if (period == null
                || (text != null && !period.isZero() && RetentionSetting.isAmbiguous(text))) {
            return new PlanResult.InvalidParameters(
                    "retention: found '%.80s', expected 0 or a duration with one of the units d, h, min and s, such as 3d"
                            .formatted(text));
        } else if (settings.repository() == null) {
            return new PlanResult.NotPossible(number.notConfigured());
        } else if (text == null && unconfirmed != null) {
            return new PlanResult.NotPossible(
                    unconfirmed + "\nTo apply a period only once, name it with --retention.");
        }
        String description =
                "%s what a retention period of %s does not need"
                        .formatted(
                                request.dryRun() ? "Find" : "Remove",
                                RetentionSetting.inWords(period));
        var step = OperationStep.of(ACTION, period.toString(), description, Duration.ofHours(6));
        return new PlanResult.Planned(
                List.of(step.withIrreversible(!request.dryRun())),
                request.dryRun()
                        ? ResourceClaims.NONE
                        : ResourceClaims.replacing(ClusterResource.REPOSITORY),
                List.of());
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(
                parameters, ExpireRequest.class, request -> plan(request, number, cluster));
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public Map<String, StepAction> actions() {
        return Map.of(ACTION, this);
    }

    @Override
    public String summary(DurableOperation operation) {
        return (operation.steps().getFirst().message()
                        + " "
                        + operation.notes().getOrDefault(EXEMPTION, ""))
                .strip();
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws InterruptedException {
        Instant asOf = asOf(operation);
        Expiry expiry;
        Removal removal;
        try {
            expiry = expiry(step, asOf);
            removal = Removal.find(localRepository.pgBackRest(), expiry.retention());
        } catch (BackupException failure) {
            return Removal.endOnFailure(step, StepCheck.fail(failure.reason()));
        }
        StepCheck check = conclude(operation, step, asOf, expiry.retention(), removal);
        Map<String, String> notes = new HashMap<>(check.notes());
        if (expiry.exemption() != null) {
            notes.put(EXEMPTION, expiry.exemption());
        }
        return Removal.endOnFailure(step, check.noting(notes));
    }

    private static StepCheck conclude(
            DurableOperation operation,
            OperationStep step,
            Instant asOf,
            Retention retention,
            Removal removal) {
        if (removal.isEmpty()) {
            return StepCheck.done(
                    step.executed()
                            ? "Removed %s.".formatted(operation.notes().get(REMOVAL))
                            : "Nothing has expired.");
        }
        String what = operation.notes().getOrDefault(REMOVAL, removal.description());
        return request(operation).dryRun()
                ? StepCheck.done("An expiry would remove %s.".formatted(what))
                        .noting(
                                Map.of(
                                        REMOVAL,
                                        what,
                                        AS_OF,
                                        asOf.toString(),
                                        EXPIRED,
                                        String.join(" ", retention.expired())))
                : StepCheck.execute("Removing %s.".formatted(what))
                        .noting(Map.of(REMOVAL, what, AS_OF, asOf.toString()));
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step)
            throws BackupException, InterruptedException {
        Removal.find(localRepository.pgBackRest(), expiry(step, asOf(operation)).retention()).run();
        events.record(
                EventKind.BACKUP_DELETED,
                "An expiry has removed %s.".formatted(operation.notes().get(REMOVAL)),
                operation.actor());
    }

    private Expiry expiry(OperationStep step, Instant asOf)
            throws BackupException, InterruptedException {
        Catalog catalog = catalogs.require(Duration.ZERO);
        Retention due =
                Retention.of(
                        catalog,
                        currentTimeline.of(catalog),
                        asOf.minus(Duration.parse(step.target())));
        NeededBackups needed = NeededBackups.of(catalog, cluster.lastView());
        return new Expiry(needed.exemptFrom(due), needed.conflict(due));
    }

    private static Instant asOf(DurableOperation operation) {
        String noted = operation.notes().get(AS_OF);
        if (noted != null) {
            return Instant.parse(noted);
        }
        Instant now = Instant.now();
        Instant wanted = Objects.requireNonNullElse(request(operation).asOf(), now);
        return wanted.isBefore(now) ? wanted : now;
    }

    private static ExpireRequest request(DurableOperation operation) {
        return OperationParameters.of(operation, ExpireRequest.class);
    }
}
