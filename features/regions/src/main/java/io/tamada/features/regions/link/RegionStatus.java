package io.tamada.features.regions.link;

import io.tamada.command.ReadableUnits;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.regions.shared.RegionRole;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The two regions as the leader of one of them sees them. Without another region, `role` is
/// `none`.
///
/// @param role `primary`, `stepping_down`, `standby`, `superseded` or `none`.
/// @param otherRole the role in the other region's latest response.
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

    public static final RegionStatus NONE =
            new RegionStatus("none", "", "", null, false, null, null, false, null, null);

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
        boolean isPrimary = known == RegionRole.PRIMARY;
        if (known == RegionRole.SUPERSEDED) {
            diagnosis.fail(
                    about,
                    text,
                    "copy the rows that you need, and run tamada cluster region follow");
        } else if (known == RegionRole.STEPPING_DOWN) {
            diagnosis.fail(
                    about,
                    text,
                    "see tamada operation list in %s; if that region is lost, run tamada cluster region promote here"
                            .formatted(other));
        } else if (problem != null) {
            diagnosis.warn(
                    about,
                    text + ": " + clause(problem),
                    "check %s and the network; if that region is lost, run tamada cluster region %s"
                            .formatted(
                                    other,
                                    isPrimary
                                            ? "remove, so that no WAL is kept for it"
                                            : "promote"));
        } else if (!streaming) {
            diagnosis.warn(
                    about,
                    text + ", but the standby region is not streaming",
                    "run tamada why in both regions");
        } else {
            diagnosis.ok(
                    about,
                    "%s, with a lag of %s"
                            .formatted(
                                    text,
                                    ReadableUnits.bytes(Objects.requireNonNullElse(lagBytes, 0L))));
        }
    }

    private static String clause(String sentence) {
        return sentence.replaceFirst("^The ", "the ").replaceFirst("\\.$", "");
    }
}
