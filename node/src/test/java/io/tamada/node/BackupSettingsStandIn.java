package io.tamada.node;

import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingsProvider;
import java.util.List;

/// Declares two settings that a node writes into its file. The backup feature declares them in the
/// product, but this module does not depend on it.
public final class BackupSettingsStandIn implements SettingsProvider {

    static final SettingDefinition<String> SECRET_FILE =
            SettingDefinition.node("tamada.secret_file", SettingType.NAME)
                    .describedAs("Names the file with the secret of the secret store.");

    static final SettingDefinition<String> PASSPHRASE =
            SettingDefinition.node("tamada.backup.initial.passphrase", SettingType.TEXT)
                    .secret()
                    .describedAs("Specifies the passphrase of the repository.");

    @Override
    public List<SettingDefinition<?>> settings() {
        return List.of(SECRET_FILE, PASSPHRASE);
    }
}
