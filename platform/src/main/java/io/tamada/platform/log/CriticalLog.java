package io.tamada.platform.log;

import java.util.logging.Level;
import java.util.logging.Logger;

/// Logs why the agent exits at the level `CRITICAL`, which Patroni has but SLF4J does not.
public final class CriticalLog {

    /// As in Python, this level is more severe than `ERROR`.
    static final Level LEVEL = new CriticalLevel();

    private CriticalLog() {}

    public static void log(Class<?> from, String text) {
        Logger.getLogger(from.getName()).log(LEVEL, text);
    }

    private static final class CriticalLevel extends Level {

        private static final long serialVersionUID = 1L;

        CriticalLevel() {
            super("CRITICAL", SEVERE.intValue() + 100);
        }
    }
}
