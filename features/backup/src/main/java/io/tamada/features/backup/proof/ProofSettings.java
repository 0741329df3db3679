package io.tamada.features.backup.proof;

import io.tamada.platform.settings.SettingDefinition;
import java.util.List;

public final class ProofSettings {
    public static final List<SettingDefinition<?>> DEFINITIONS = List.of(); // TO BE WRITTEN

    private ProofSettings() {}
}
