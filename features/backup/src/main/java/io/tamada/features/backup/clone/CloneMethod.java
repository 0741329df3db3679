package io.tamada.features.backup.clone;

import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;

/// How the operator wants standbys to be cloned.
public enum CloneMethod {
    AUTO,
    REPOSITORY,
    BASEBACKUP;

    public static final SettingDefinition<CloneMethod> SETTING =
            SettingDefinition.cluster(
                            "tamada.backup.clone_method", SettingType.choice(CloneMethod.class))
                    .withDefault(AUTO)
                    .describedAs(
                            "Selects [how a standby is created or re-cloned](../concepts/rejoin.md#where-the-copy-comes-from). With `auto`, the agent uses the backup repository for a large database with a recent backup. With `repository`, it uses the repository whenever that is possible. With `basebackup`, it always uses `pg_basebackup`.");
}
