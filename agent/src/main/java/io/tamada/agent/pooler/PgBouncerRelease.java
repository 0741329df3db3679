package io.tamada.agent.pooler;

import io.tamada.postgres.program.ShortCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The program that is installed, and what its release can do.
///
/// @param number 124 for 1.24.
public record PgBouncerRelease(Path program, int number) {

    private static final Pattern VERSION = Pattern.compile("PgBouncer (\\d+)\\.(\\d+)");

    /// @param named null for the one in PATH or `/usr/sbin`.
    public static PgBouncerRelease find(@Nullable String named) throws IOException {
        Path program =
                named != null
                        ? Path.of(named)
                        : Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":", -1))
                                .map(place -> Path.of(place, "pgbouncer"))
                                .filter(Files::isExecutable)
                                .findFirst()
                                .orElseThrow(
                                        () ->
                                                new IOException(
                                                        "PgBouncer is not installed: install the package pgbouncer, and disable its own service"));
        Matcher version =
                VERSION.matcher(ShortCommand.run(List.of(program.toString(), "--version"), ""));
        if (!version.find()) {
            throw new IOException(program + " is no PgBouncer");
        }
        return new PgBouncerRelease(
                program,
                100 * Integer.parseInt(version.group(1)) + Integer.parseInt(version.group(2)));
    }

    String version() {
        return number / 100 + "." + number % 100;
    }

    boolean hasAuthDatabase() {
        return number >= 120;
    }

    public boolean preparesStatements() {
        return number >= 121;
    }

    boolean killsSingleClients() {
        return number >= 124;
    }
}
