package io.tamada.features.backup.create;

import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import java.util.Collection;

/// Decides whether a backup is block-level: whether a differential backup stores only the changed
/// parts of a file. The full backup must already have been taken in that way.
public record BlockBackups(
        RepositoryConfig config, ClusterAccess cluster, LocalRepository localRepository) {

    public static final SettingDefinition<Boolean> ENABLED =
            SettingDefinition.cluster("tamada.backup.block_incremental", SettingType.BOOLEAN)
                    .withDefault(true)
                    .describedAs(
                            "Makes a differential backup store only the changed blocks of a file, if every member has pgBackRest 2.53 or later. Turn it off if a machine with an older pgBackRest must be able to restore the backups.");

    boolean areUsed() throws BackupException {
        return ClusterConfigCodec.values(config.clusterConfig()).get(ENABLED)
                && localRepository.program().minor() >= PgBackRestProgram.BLOCKS_MINOR
                && canAllRestore(
                        cluster.members()
                                .collect(
                                        cluster.lastView().members(),
                                        MemberReadiness.PATH,
                                        MemberReadiness.class)
                                .values());
    }

    /// Any member can run a test restore or be re-cloned. A member of an earlier release reports no
    /// version, and may have any. A member with a problem is ignored, or a short outage would make
    /// all backups of a week large.
    static boolean canAllRestore(Collection<MemberReadiness> members) {
        return members.stream()
                .filter(member -> member.problem() == null)
                .map(MemberReadiness::pgbackrestMinor)
                .allMatch(minor -> minor != null && minor >= PgBackRestProgram.BLOCKS_MINOR);
    }
}
