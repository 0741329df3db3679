package io.tamada.features.backup.rebuild;

import io.tamada.platform.settings.SettingDefinition;
import java.util.List;

public final class RebuildSettings {
    public static final List<SettingDefinition<?>> DEFINITIONS = List.of(); // TO BE WRITTEN

    private RebuildSettings() {}
}
