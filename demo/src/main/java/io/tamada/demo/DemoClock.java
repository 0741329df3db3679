package io.tamada.demo;

import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;

/// Formats the time of day for the start of the demo's output lines.
final class DemoClock {

    private static final DateTimeFormatter FORM = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

    private DemoClock() {}

    static String now() {
        return LocalTime.now(ZoneId.systemDefault()).format(FORM);
    }
}
