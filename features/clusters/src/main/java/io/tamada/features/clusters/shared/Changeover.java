package io.tamada.features.clusters.shared;

import io.tamada.command.DedicatedFiles;
import io.tamada.features.api.Diagnosis;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The requests with which `tamada upgrade` makes the host cluster carry out a changeover.
public final class Changeover {

    /// The operation that has a [ChangeoverRequest] as its parameters.
    public static final String RUN = "upgrade-changeover";

    /// The operations that have a [ChangeoverEnding] as their parameters.
    public static final String CONFIRM = "confirm-changeover";

    public static final String ROLL_BACK = "rollback-changeover";

    public static final String ASSESSMENT_PATH = "/v1/changeover-assessment";

    /// The name of the host cluster follows the rules of Patroni.
    private static final Pattern CLUSTER = Pattern.compile("[^/\\p{Cntrl}]{1,200}");

    private static final int OLDEST_TARGET = 15;
    private static final int NEWEST_TARGET = 99;

    /// The name of a dedicated cluster has up to 30 characters, which must include the version.
    private static final int MAX_STEM_LENGTH = 27;

    /// The names are stored with the operation.
    private static final int MAX_ACCEPTED_LENGTH = 50_000;

    private Changeover() {}

    /// @param cluster the name of the old cluster.
    /// @param to the major version of PostgreSQL.
    /// @param name the name of the new cluster. The default is the old name with the new version.
    /// @param plan the plan of the new cluster. The default is that of the old cluster, or for the
    ///     host cluster the largest one that the machines can run.
    /// @param nodes the number of nodes. The default is that of the old cluster.
    /// @param accept the names of the differences in spite of which the changeover proceeds.
    public record ChangeoverRequest(
            @Nullable String cluster,
            int to,
            @Nullable String name,
            @Nullable String plan,
            @Nullable Integer nodes,
            @Nullable List<String> accept) {

        public List<String> accepted() {
            return Objects.requireNonNullElse(accept, List.of());
        }

        /// Returns what is wrong with the request, or null.
        public @Nullable String problem() {
            if (!CLUSTER.matcher(source()).matches()) {
                return "cluster: found no valid name, expected the name of a cluster";
            } else if (to < OLDEST_TARGET || to > NEWEST_TARGET) {
                return "to: found %d, expected a major version of PostgreSQL from %d to %d"
                        .formatted(to, OLDEST_TARGET, NEWEST_TARGET);
            } else if (accepted().stream().anyMatch(it -> it == null || it.isBlank())) {
                return "accept: found an empty name, expected a name that tamada upgrade check prints";
            } else if (accepted().stream().mapToInt(String::length).sum() > MAX_ACCEPTED_LENGTH) {
                return "accept: found too many names, expected at most %d characters in all"
                        .formatted(MAX_ACCEPTED_LENGTH);
            } else if (!DedicatedFiles.isName(newName())) {
                return "name: found no valid name for the new cluster, expected "
                        + DedicatedFiles.EXPECTED_NAME;
            }
            return newName().equals(cluster)
                    ? "name: found the name of the old cluster, expected another name or a later version"
                    : null;
        }

        public String source() {
            return Objects.requireNonNullElse(cluster, "");
        }

        public String newName() {
            String stem =
                    source().toLowerCase(Locale.ROOT)
                            .replaceFirst("-\\d\\d$", "")
                            .replaceAll("[^a-z0-9_-]", "-");
            return name != null
                    ? name
                    : stem.substring(0, Math.min(stem.length(), MAX_STEM_LENGTH)) + "-" + to;
        }
    }

    /// @param replaced the cluster that applications are shut out of.
    /// @param replacement the cluster that they use instead.
    /// @param force whether a confirmation proceeds although the replaced cluster seems needed.
    public record ChangeoverEnding(String replaced, String replacement, boolean force) {

        /// Returns what is wrong with the request, or null.
        public @Nullable String problem() {
            return Stream.of(replaced, replacement)
                                    .allMatch(it -> it != null && CLUSTER.matcher(it).matches())
                            && !replaced.equals(replacement)
                    ? null
                    : "parameters: found a missing or invalid name, expected the names of two clusters in replaced and replacement";
        }
    }

    /// The result of the checks before a changeover.
    public record ChangeoverAssessment(boolean possible, List<Diagnosis.DoctorFinding> findings) {

        public String text(Diagnosis.Grade least) {
            return Diagnosis.text(findings, least);
        }
    }
}
