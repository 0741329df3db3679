package io.tamada.features.backup;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.DoctorContext;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.api.SecretStores;
import io.tamada.features.api.UnmanageSurvey;
import io.tamada.features.backup.archive.ArchiveSettings;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.catalog.RestoreTargets;
import io.tamada.features.backup.clone.CloneMethod;
import io.tamada.features.backup.command.BackupCommand;
import io.tamada.features.backup.command.RestoreCommand;
import io.tamada.features.backup.create.BlockBackups;
import io.tamada.features.backup.member.ArchiveQueue;
import io.tamada.features.backup.monitoring.BackupChecks;
import io.tamada.features.backup.newnode.NodeRestoreCommand;
import io.tamada.features.backup.proof.ProofSettings;
import io.tamada.features.backup.repository.RepositoryPlacement;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.backup.settings.RepositorySettings;
import io.tamada.features.backup.setup.InitialBackupSettings;
import io.tamada.features.backup.shared.RestoreTargetSyntax;
import io.tamada.features.backup.standby.StandbySettings;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.postgres.settings.InstanceSettings;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Declares the feature that takes backups, archives WAL and restores.
public final class BackupProvider implements FeatureProvider, RestoreTargetSyntax {

    @Override
    public String name() {
        return "backup";
    }

    @Override
    public Feature create(FeatureContext context) {
        return new BackupFeature(context);
    }

    @Override
    public List<SettingDefinition<?>> settings() {
        List<SettingDefinition<?>> all = new ArrayList<>(BackupSettings.DEFINITIONS);
        all.addAll(RepositorySettings.definitions());
        all.addAll(ArchiveSettings.DEFINITIONS);
        all.add(ArchiveQueue.PROCESSES);
        all.add(BlockBackups.ENABLED);
        all.addAll(StandbySettings.DEFINITIONS);
        all.addAll(ProofSettings.DEFINITIONS);
        all.addAll(InitialBackupSettings.DEFINITIONS);
        all.add(CloneMethod.SETTING);
        all.add(SecretStores.SECRET_FILE);
        return all;
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(BackupCommand.class, RestoreCommand.class, NodeRestoreCommand.class);
    }

    @Override
    public @Nullable String checkConfig(ClusterConfig config, AgentSettings agent) {
        String placement =
                RepositoryPlacement.problem(BackupSettings.of(config).repository(), agent);
        return placement == null ? StandbySettings.portConflict(config, agent) : placement;
    }

    @Override
    public void checkCluster(DoctorContext cluster, Diagnosis diagnosis) {
        BackupChecks.checkCluster(cluster, diagnosis);
    }

    @Override
    public @Nullable String resolveTarget(String text) {
        RestoreTarget target = RestoreTargets.parse(text, Instant.now(), ZoneId.systemDefault());
        return target == null ? null : target.text();
    }

    @Override
    public boolean isAbsoluteTarget(String text) {
        return RestoreTargets.parseAbsolute(text) != null;
    }

    @Override
    public String expectedTarget() {
        return RestoreTargets.EXPECTED;
    }

    @Override
    public void checkUnmanage(UnmanageSurvey survey) {
        Path state = InstanceSettings.stateDirectoryOf(survey.agent().postgresql().dataDirectory());
        for (RepositoryNumber number : RepositoryNumber.values()) {
            if (RepositorySettings.repository(number, survey.config()) != null) {
                survey.addBackup(
                        new UnmanageSurvey.BackupAccess(
                                number.directory(state).resolve("pgbackrest.conf"),
                                number.named("backups"),
                                number.command("backup recovery-sheet --show-secrets")));
            }
        }
    }
}
