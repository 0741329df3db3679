package io.tamada.features.regions.link;

import io.tamada.command.ReadableUnits;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.link.RegionRole;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The two regions as the leader of one of them sees them. Without another region, `role` is
/// `none`.
///
/// @param role `primary`, `stepping_down`, `standby`, `superseded` or `none`.
/// @param otherRole the role in the other region's latest response. It is `none` while that region
///     responds that it has removed the link, and `unknown` while it responds without its state.
/// @param otherWritable whether the other region is responding, and accepts writes.
/// @param problem why the latest request to the other region has failed.
/// @param contactAgeSeconds the time since the other region last responded to this leader.
/// @param streaming whether the standby region is streaming from the primary region.
/// @param lagBytes the WAL that the standby region had not replayed at the latest response.
/// @param lastCommitAt when the last transaction that this region has replayed was committed.
public record RegionStatus(
        String role,
        String name,
        String other,
        @Nullable String otherRole,
        boolean otherWritable,
        @Nullable String problem,
        @Nullable Long contactAgeSeconds,
        boolean streaming,
        @Nullable Long lagBytes,
        @Nullable Instant lastCommitAt) {

    public static final String PATH = "/v1/region";

    public static final String UNLINKED = "none";
    public static final String UNREPORTED = "unknown";

    public static final RegionStatus NONE =
            new RegionStatus(UNLINKED, "", "", null, false, null, null, false, null, null);

    /// Returns null if the cluster has no other region.
    public @Nullable RegionRole knownRole() {
        return Stream.of(RegionRole.values())
                .filter(it -> it.label().equals(role))
                .findFirst()
                .orElse(null);
    }

    /// Adds the state of the link, and what to do about it.
    public void diagnose(Diagnosis diagnosis) {
        RegionRole known = knownRole();
        if (known == null) {
            return;
        }
        String about = "region " + name;
        String text = clause(RegionText.role(known, name, other));
        String finding = problem == null ? text : text + ": " + clause(problem);
        if (known == RegionRole.SUPERSEDED || known == RegionRole.STEPPING_DOWN) {
            diagnosis.fail(about, finding, advice(known));
        } else if (problem != null) {
            diagnosis.warn(about, finding, advice(known));
        } else if (!streaming) {
            diagnosis.warn(
                    about, text + ", but the standby region is not streaming", advice(known));
        } else {
            diagnosis.ok(
                    about,
                    "%s, with a lag of %s"
                            .formatted(
                                    text,
                                    ReadableUnits.bytes(Objects.requireNonNullElse(lagBytes, 0L))));
        }
    }

    /// A command that replaces or forgets the other region is never advised as if that region were
    /// lost while it responds.
    private String advice(RegionRole known) {
        if (UNLINKED.equals(otherRole)) {
            return switch (known) {
                case PRIMARY, STANDBY -> "run tamada cluster region remove";
                case STEPPING_DOWN ->
                        otherWritable
                                ? "direct the clients to " + other
                                : "to accept writes again, run tamada cluster region promote here";
                case SUPERSEDED ->
                        "copy the rows that you need, delete the data of this region, and add it again in "
                                + other;
            };
        } else if (UNREPORTED.equals(otherRole)) {
            return "run tamada doctor in " + other;
        }
        boolean isOtherReadOnly =
                problem == null
                        && (RegionRole.STANDBY.label().equals(otherRole)
                                || RegionRole.SUPERSEDED.label().equals(otherRole));
        if (isOtherReadOnly && (known == RegionRole.STANDBY || known == RegionRole.SUPERSEDED)) {
            return "no region accepts writes; in the one whose data is to be kept, run tamada cluster region promote";
        }
        return switch (known) {
            case SUPERSEDED -> "copy the rows that you need, and run tamada cluster region follow";
            case STEPPING_DOWN ->
                    "see tamada operation list in %s; if that region is lost, run tamada cluster region promote here"
                            .formatted(other);
            case PRIMARY ->
                    problem == null
                            ? "run tamada why in both regions"
                            : ifLost("remove, so that no WAL is kept for it");
            case STANDBY ->
                    problem != null
                            ? ifLost("promote")
                            : otherWritable
                                    ? "run tamada why in both regions"
                                    : "%s has no primary, so run tamada why there; if that region cannot get one, run tamada cluster region promote"
                                            .formatted(other);
        };
    }

    private String ifLost(String command) {
        return "check %s and the network; if that region is lost, run tamada cluster region %s"
                .formatted(other, command);
    }

    private static String clause(String sentence) {
        return sentence.replaceFirst("^The ", "the ").replaceFirst("\\.$", "");
    }
}
