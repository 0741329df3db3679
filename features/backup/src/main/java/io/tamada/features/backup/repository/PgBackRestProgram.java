package io.tamada.features.backup.repository;

import io.tamada.platform.process.ShortCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The installed pgBackRest.
///
/// @param minor the second number of its version, such as 45 for 2.45.
public record PgBackRestProgram(Path path, int minor, PgBackRest.CommandLauncher launcher) {

    /// Block-level backups exist since 2.46, but their faults in restores and in backups from a
    /// standby were corrected only between 2.48 and 2.52.1.
    public static final int BLOCKS_MINOR = 53;

    /// From this release on, one damaged page makes a restore and an expiry fail by default.
    static final int PAGE_ERRORS_MINOR = 60;

    private static final int OLDEST_MINOR = 45;

    /// The first release of pgBackRest 2 that supports each major version of PostgreSQL.
    private static final NavigableMap<Integer, Integer> REQUIRED_MINOR =
            new TreeMap<>(Map.of(0, OLDEST_MINOR, 16, 46, 17, 52, 18, 55, 19, 59));

    private static final Pattern VERSION = Pattern.compile("pgBackRest 2\\.(\\d{1,4})");

    public PgBackRestProgram(Path path, int minor) {
        this(path, minor, PgBackRest::launch);
    }

    /// Finds pgBackRest in `PATH` or in the usual directories, and reads its version.
    public static PgBackRestProgram find() throws BackupException {
        String directories = System.getenv().getOrDefault("PATH", "") + ":/usr/local/bin:/usr/bin";
        Path path =
                Stream.of(directories.split(":", -1))
                        .map(directory -> Path.of(directory, "pgbackrest"))
                        .filter(file -> file.isAbsolute() && Files.isExecutable(file))
                        .findFirst()
                        .orElseThrow(() ->
                                new BackupException(
                                        "pgBackRest is not installed. Install the package pgbackrest."));
        try {
            Matcher version =
                    VERSION.matcher(ShortCommand.run(List.of(path.toString(), "version"), ""));
            if (!version.find()) {
                throw new BackupException(path + " is not a release of pgBackRest 2.");
            }
            return new PgBackRestProgram(path, Integer.parseInt(version.group(1)));
        } catch (IOException failure) {
            throw new BackupException("pgBackRest cannot be run: " + failure.getMessage());
        }
    }

    public String version() {
        return "2." + minor;
    }

    /// Refuses a version of PostgreSQL that this pgBackRest does not support.
    public void requireSupportFor(int postgresMajor) throws BackupException {
        int required = Objects.requireNonNull(REQUIRED_MINOR.floorEntry(postgresMajor)).getValue();
        if (minor < required) {
            throw new BackupException(
                    "Backups of PostgreSQL %d require pgBackRest 2.%d or later, but %s is version %s."
                            .formatted(postgresMajor, required, path, version()));
        }
    }
}
