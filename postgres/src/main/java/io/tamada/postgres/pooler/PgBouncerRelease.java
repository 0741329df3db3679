package io.tamada.postgres.pooler;

import io.tamada.core.cluster.ClusterPoolingSettings;
import io.tamada.platform.process.ShortCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The installed PgBouncer binary and the capabilities of its release.
///
/// @param number the release as a number, such as 124 for 1.24.
public record PgBouncerRelease(Path binary, int number) {

    private static final Pattern VERSION = Pattern.compile("PgBouncer (\\d+)\\.(\\d+)");

    /// @param named the configured binary; null to search PATH and `/usr/sbin`.
    public static PgBouncerRelease find(@Nullable String named) throws IOException {
        Path binary =
                named != null
                        ? Path.of(named)
                        : Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":", -1))
                                .map(place -> Path.of(place, "pgbouncer"))
                                .filter(Files::isExecutable)
                                .findFirst()
                                .orElseThrow(() ->
                                        new IOException(
                                                "PgBouncer is not installed: install the package pgbouncer, and disable its own service"));
        Matcher version =
                VERSION.matcher(ShortCommand.run(List.of(binary.toString(), "--version"), ""));
        if (!version.find()) {
            throw new IOException(binary + " is not a PgBouncer executable");
        }
        return new PgBouncerRelease(binary, number(version));
    }

    private static int number(MatchResult version) {
        return 100 * Integer.parseInt(version.group(1)) + Integer.parseInt(version.group(2));
    }

    /// Returns a warning if these releases cannot serve one cluster together, or null.
    ///
    /// @param versions such as `1.24`; other texts are ignored.
    public static @Nullable String incompatibility(List<String> versions) {
        long kinds =
                versions.stream()
                        .flatMap(version -> VERSION.matcher("PgBouncer " + version).results())
                        .map(version ->
                                new PgBouncerRelease(Path.of(""), number(version))
                                        .hasAuthDatabase())
                        .distinct()
                        .count();
        return kinds < 2
                ? null
                : "some members run a PgBouncer before 1.21 and others a later one. They cannot forward query"
                        + " cancellations to each other, and the older ones cannot authenticate clients of all databases"
                        + " while the leader has a later one: install the same release on all members";
    }

    public String version() {
        return number / 100 + "." + number % 100;
    }

    public boolean forwardsCancels() {
        return number >= 119;
    }

    /// Whether the parameters that PgBouncer tracks, such as `TimeZone`, also take effect when a
    /// client sends them in the startup parameter `options`.
    public boolean appliesOptions() {
        return number >= 120;
    }

    /// Releases 1.19 and 1.20 have `auth_dbname`, but not for a database that `*` matches.
    public boolean hasAuthDatabase() {
        return number >= 121;
    }

    /// Whether waiting clients get the server's error when their pool cannot log in.
    public boolean reportsFailedLogins() {
        return number >= 122;
    }

    public boolean preparesStatements() {
        return number >= 121;
    }

    /// Whether it prepares the statements of its clients again after `DEALLOCATE ALL`.
    public boolean noticesDeallocation() {
        return number >= 122;
    }

    public boolean killsSingleClients() {
        return number >= 124;
    }

    /// Whether it remembers every parameter that a server has reported, and sets it on all later
    /// servers. An earlier major version then refuses each client because of an unknown parameter.
    public boolean tracksAllParameters() {
        return number >= 126;
    }

    /// Describes the faults that only a newer release corrects.
    public List<String> limitations(ClusterPoolingSettings.PoolMode mode) {
        List<String> faults = new ArrayList<>();
        if (mode != ClusterPoolingSettings.PoolMode.SESSION && !preparesStatements()) {
            faults.add(
                    "cannot pool prepared statements, which JDBC and other drivers use by default:"
                            + " install 1.21 or later, or turn them off (JDBC: prepareThreshold=0)");
        }
        if (!forwardsCancels()) {
            faults.add(
                    "cannot forward a query cancellation to another node:"
                            + " install 1.21 or later, or use a load balancer with source affinity");
        }
        if (!appliesOptions()) {
            faults.add(
                    "ignores every setting in the startup parameter \"options\" (PGOPTIONS): use"
                            + " ALTER ROLE ... SET instead; 1.21 or later applies a few of them,"
                            + " such as TimeZone");
        }
        if (!hasAuthDatabase()) {
            faults.add(
                    "refuses clients of a new database for up to 10 seconds, and reports an unknown"
                            + " database as \"database removed\": install 1.21 or later");
        }
        if (!reportsFailedLogins()) {
            faults.add(
                    "reports only \"query_wait_timeout\" to a connected client whose password was"
                            + " changed or whose role may no longer log in: install 1.22 or later");
        }
        return faults.stream().map(fault -> "PgBouncer " + version() + " " + fault).toList();
    }
}
