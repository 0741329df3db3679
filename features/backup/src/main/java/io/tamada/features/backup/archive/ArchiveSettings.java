package io.tamada.features.backup.archive;

import io.tamada.platform.settings.SettingDefinition;
import java.util.List;

public final class ArchiveSettings {
    public static final List<SettingDefinition<?>> DEFINITIONS = List.of(); // TO BE WRITTEN

    private ArchiveSettings() {}
}
