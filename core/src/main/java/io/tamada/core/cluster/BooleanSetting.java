package io.tamada.core.cluster;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Truth values as Patroni reads them in a text, wherever settings are given.
public final class BooleanSetting {

    private BooleanSetting() {}

    /// Null when the text is none.
    public static @Nullable Boolean of(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "on", "true", "yes", "1" -> Boolean.TRUE;
            case "off", "false", "no", "0" -> Boolean.FALSE;
            default -> null;
        };
    }
}
