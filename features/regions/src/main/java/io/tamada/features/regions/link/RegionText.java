package io.tamada.features.regions.link;

import io.tamada.command.ReadableUnits;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.api.link.RegionRole;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/// The sentences that the events, the commands and `tamada doctor` share.
public final class RegionText {

    private RegionText() {}

    static String role(RegionConfig config) {
        RegionLink link = config.link();
        return link == null
                ? "The cluster is not linked with another region."
                : role(config.role(), link.name(), link.other());
    }

    public static String role(RegionRole role, String name, String other) {
        return switch (role) {
            case PRIMARY ->
                    "The region %s accepts writes, and %s is its standby region."
                            .formatted(name, other);
            case STEPPING_DOWN ->
                    "The region %s has stopped accepting writes for a switch to %s."
                            .formatted(name, other);
            case STANDBY -> "The region %s is the read-only standby of %s.".formatted(name, other);
            case SUPERSEDED ->
                    "The region %s is read-only, and may have commits that the primary region %s lacks."
                            .formatted(name, other);
        };
    }

    private static String lastContact(RegionStatus status) {
        Long age = status.contactAgeSeconds();
        Long lag = status.lagBytes();
        if (age == null || lag == null) {
            return "It is not known how far %s was ahead.".formatted(status.other());
        }
        return "This region %s of the WAL that %s had written when it last responded, %s ago."
                .formatted(
                        lag == 0 ? "has all" : "lacks at least " + ReadableUnits.bytes(lag),
                        status.other(),
                        ReadableUnits.duration(Duration.ofSeconds(age)));
    }

    /// Says what a forced promotion of this region would lose.
    public static String possibleLoss(RegionStatus status, Instant now) {
        List<String> lines = new ArrayList<>();
        Instant commit = status.lastCommitAt();
        lines.add(
                commit == null
                        ? "Every commit of %s that has not reached this region will be lost."
                                .formatted(status.other())
                        : "The last commit that has reached this region was made at %s, %s ago. Every later commit of %s will be lost, unless this region can read it from the backup repository."
                                .formatted(
                                        commit.truncatedTo(ChronoUnit.SECONDS),
                                        ReadableUnits.duration(Duration.between(commit, now).abs()),
                                        status.other()));
        lines.add(lastContact(status));
        lines.add(
                "If %s is still running, it accepts writes until it reaches this region again, and those are lost too. Keep the clients away from it."
                        .formatted(status.other()));
        return String.join("\n", lines);
    }

    static String removed(String other) {
        return "The region %s has removed the link on its side.".formatted(other);
    }
}
