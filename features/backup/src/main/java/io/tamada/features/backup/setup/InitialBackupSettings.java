package io.tamada.features.backup.setup;

import io.tamada.platform.settings.SettingDefinition;
import java.util.List;

public final class InitialBackupSettings {
    public static final List<SettingDefinition<?>> DEFINITIONS = List.of(); // TO BE WRITTEN

    private InitialBackupSettings() {}
}
