package io.tamada.features.backup.setup;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.create.BackupRequest;
import io.tamada.features.backup.create.TakeBackupStep;
import io.tamada.features.backup.member.ArchiverClient;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// The operation `backup-setup`. It checks the members and the repository, enables archiving, and
/// takes the first backup. If a step fails, the cluster returns to its previous configuration.
public record BackupSetupOperation(
        CheckMembersStep checkMembers,
        RepositoryProbeStep probe,
        CreateStanzaStep createStanza,
        EnableArchivingStep enableArchiving,
        AwaitArchivingStep awaitArchiving,
        TakeBackupStep takeBackup)
        implements OperationKind {

    public static final String KIND = "backup-setup";

    private static final String CHECK_MEMBERS = "check-members";
    private static final String AWAIT_ARCHIVING = "await-archiving";
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(3);

    public static PlanResult plan(BackupSetupRequest request, ClusterView cluster) {
        String problem = request.target().problem();
        String demotion = RegionLink.whyDemoted(cluster.config());
        Member leader = cluster.leaderMember();
        if (problem != null) {
            return new PlanResult.InvalidParameters(problem);
        } else if (demotion != null) {
            return new PlanResult.NotPossible(demotion);
        } else if (leader == null || leader.role() != MemberRole.PRIMARY) {
            return new PlanResult.NotPossible(
                    "Backups are taken of the primary, but the cluster has no primary.");
        }
        List<OperationStep> steps = new ArrayList<>();
        steps.add(step(CHECK_MEMBERS, "", "Check the members"));
        for (Member member : cluster.members()) {
            String name = member.name().value();
            steps.add(step(RepositoryProbeStep.ACTION, name, "Test the repository from " + name));
        }
        steps.add(step(CreateStanzaStep.ACTION, "", "Prepare the repository"));
        steps.add(step(EnableArchivingStep.ACTION, "", "Enable WAL archiving"));
        steps.add(step(AWAIT_ARCHIVING, "", "Wait for the members"));
        steps.add(TakeBackupStep.planned("Take a backup"));
        // The new stanza has the present version, and an upgrade does not know of it yet.
        return new PlanResult.Planned(
                steps,
                ResourceClaims.replacing(ClusterResource.REPOSITORY)
                        .needing(ClusterResource.MAJOR_VERSION),
                List.of());
    }

    /// Returns the backup that the last step takes. pgBackRest takes a full backup if the
    /// repository has none.
    public static BackupRequest backupRequest() {
        return new BackupRequest(false, false, null);
    }

    private static OperationStep step(String action, String target, String description) {
        return OperationStep.of(action, target, description, STEP_TIMEOUT);
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(
                parameters, BackupSetupRequest.class, request -> plan(request, cluster));
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public Map<String, StepAction> actions() {
        return Map.of(
                CHECK_MEMBERS,
                checkMembers,
                RepositoryProbeStep.ACTION,
                probe.action(),
                CreateStanzaStep.ACTION,
                createStanza,
                EnableArchivingStep.ACTION,
                enableArchiving,
                AWAIT_ARCHIVING,
                awaitArchiving,
                TakeBackupStep.ACTION,
                takeBackup);
    }

    @Override
    public String summary(DurableOperation operation) {
        return "The cluster is backed up to %s."
                .formatted(CandidateRepository.of(operation).location());
    }

    static List<MemberReadiness> readiness(ClusterAccess cluster) throws UnavailableException {
        List<MemberReadiness> members = new ArrayList<>();
        for (Member member : cluster.lastView().members()) {
            members.add(cluster.members().get(member, MemberReadiness.PATH, MemberReadiness.class));
        }
        return members;
    }

    /// Checks that every member can run pgBackRest and archive WAL.
    public record CheckMembersStep(RepositoryConfig config, ClusterAccess cluster)
            implements StepAction {

        @Override
        public StepCheck check(DurableOperation operation, OperationStep step)
                throws UnavailableException {
            List<MemberReadiness> members = readiness(cluster);
            var request = OperationParameters.of(operation, BackupSetupRequest.class);
            List<String> obstacles =
                    new ArrayList<>(
                            SetupRules.obstacles(
                                    members, request.target(), request.replaceArchiveCommand()));
            obstacles.addAll(
                    SetupRules.twoRepositoryObstacles(
                            config.number(), config.stored(), members, request.target()));
            List<String> off = SetupRules.needRestart(members);
            if (!off.isEmpty()) {
                obstacles.add(
                        "archive_mode is off on %s. Run tamada backup setup, which restarts the servers."
                                .formatted(String.join(", ", off)));
            }
            return obstacles.isEmpty()
                    ? StepCheck.done("Every member can run pgBackRest.")
                    : StepCheck.fail(String.join(" ", obstacles));
        }
    }

    /// Waits on the primary, which takes the backup next, until every running server has the
    /// command. A server that is not running gets the command before it starts.
    public record AwaitArchivingStep(
            RepositoryConfig config,
            ClusterAccess cluster,
            LocalRepository localRepository,
            ArchiverClient archivers)
            implements StepAction {

        @Override
        public boolean canRunHere(DurableOperation operation, OperationStep step) {
            return cluster.isPrimaryLeader();
        }

        @Override
        public StepCheck check(DurableOperation operation, OperationStep step)
                throws BackupException, UnavailableException {
            if (!CandidateRepository.of(operation).equals(config.settings().repository())) {
                return StepCheck.waiting("Waiting for the new configuration.");
            }
            var _ = localRepository.pgBackRest();
            if (config.number() == RepositoryNumber.SECOND) {
                // The backup needs all WAL from its start on.
                ArchiverStatus archiver = archivers.statusOf(cluster.self());
                if (archiver == null || archiver.archivedLsn() == null) {
                    return StepCheck.waiting("Waiting for the primary to begin archiving.");
                }
            }
            for (MemberReadiness member : readiness(cluster)) {
                if (member.problem() == null
                        && !member.archiveCommand().equals(MemberReadiness.MANAGED_COMMAND)) {
                    return StepCheck.waiting(
                            "Waiting for %s to apply the archive_command."
                                    .formatted(member.member()));
                }
            }
            return StepCheck.done("Every member has the archive_command.");
        }
    }
}
