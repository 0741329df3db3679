package io.tamada.cli.doctor;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A program that the agent calls, with what is known about its releases. The newest tested
/// releases are those of `./tamada test --newest`.
enum CalledProgram {
    POSTGRESQL(
            "PostgreSQL",
            "19",
            new FaultyReleases(
                    "14.0",
                    "14.4",
                    "can silently corrupt an index that is created or rebuilt concurrently")),
    ETCD(
            "etcd",
            "3.5",
            new FaultyReleases(
                    "3.5.0", "3.5.6", "can leave its members with different data after a crash")),
    HAPROXY("HAProxy", "3.4"),
    PGBOUNCER(
            "PgBouncer",
            "1.26",
            new FaultyReleases(
                    "1.0",
                    "1.26.1",
                    "can be crashed or hung by a client without a login (CVE-2026-19888), or lets one user log in as another (CVE-2026-107350)")),
    PGBACKREST("pgBackRest", "2.60");

    private static final Pattern VERSION = Pattern.compile("\\d{1,4}(\\.\\d{1,4})*");

    /// @param corrected the first release without the fault.
    private record FaultyReleases(String first, String corrected, String fault) {}

    private final String label;
    private final String newestTested;

    @SuppressWarnings("ImmutableEnumChecker") // The record has only strings.
    private final @Nullable FaultyReleases faulty;

    CalledProgram(String label, String newestTested) {
        this(label, newestTested, null);
    }

    CalledProgram(String label, String newestTested, @Nullable FaultyReleases faulty) {
        this.label = label;
        this.newestTested = newestTested;
        this.faulty = faulty;
    }

    String label() {
        return label;
    }

    record ReleaseWarning(String finding, String remedy) {}

    /// Returns null if nothing is known against this release.
    ///
    /// @param printed the program's own report of its version.
    @Nullable ReleaseWarning warning(String printed) {
        Matcher found = VERSION.matcher(printed);
        if (!found.find()) {
            return null;
        }
        String version = found.group();
        int[] numbers = numbers(version);
        if (faulty != null
                && Arrays.compare(numbers, numbers(faulty.first())) >= 0
                && Arrays.compare(numbers, numbers(faulty.corrected())) < 0) {
            return new ReleaseWarning(
                    "version %s %s".formatted(version, faulty.fault()),
                    "install %s or later, unless your distribution has corrected that in its package"
                            .formatted(faulty.corrected()));
        }
        int[] tested = numbers(newestTested);
        return Arrays.compare(Arrays.copyOf(numbers, tested.length), tested) > 0
                ? new ReleaseWarning(
                        "version %s is newer than %s, the newest with which this release of Tamada was tested"
                                .formatted(version, newestTested),
                        "update Tamada, or first try a failover and a restore in a test cluster")
                : null;
    }

    /// Returns whether Debian has corrected the known faults in this version of its package
    /// `pgbouncer`.
    static boolean isCorrectedByDebian(String packageVersion) {
        return packageVersion
                .strip()
                .matches(
                        "1\\.18\\.0-1\\+deb12u([2-9]|\\d\\d).*|1\\.24\\.1-1\\+deb13u([3-9]|\\d\\d).*");
    }

    private static int[] numbers(String version) {
        return Arrays.stream(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
    }
}
