package io.tamada.features.regions.link;

import io.tamada.features.regions.shared.RegionLink;
import io.tamada.features.regions.shared.RegionRole;
import io.tamada.rest.api.ProblemException;
import java.util.stream.Stream;

/// Every change of a region's role. The caller stores the changed configuration by compare-and-set,
/// so a rule decides from the state that it replaces.
///
/// A planned switch never leaves two writable regions. The primary region stops before the standby
/// region is promoted, and resumes only at the request of that switch, which cannot promote any
/// more then. Both outcomes end the term, so a delayed request has no effect.
public final class RegionRules {

    /// A forced promotion must override whatever an interrupted switch does in the same term.
    private static final int FORCED_TERMS = 2;

    /// The addresses of members that have left are kept for a while, because they may be down.
    private static final int MAX_ADDRESSES = 12;

    private RegionRules() {}

    /// Applies what the other region has said about itself.
    ///
    /// @throws ProblemException if it is not the other region of this cluster.
    static void learn(RegionConfig config, RegionState other) {
        RegionLink theirs = other.link();
        RegionLink own = requireLink(config, theirs.id());
        if (!theirs.name().equals(own.other())) {
            throw conflict("The other cluster is a copy of the region %s.".formatted(own.name()));
        }
        if (!own.addresses().containsAll(other.addresses())) {
            own =
                    own.withAddresses(
                            Stream.concat(other.addresses().stream(), own.addresses().stream())
                                    .distinct()
                                    .limit(MAX_ADDRESSES)
                                    .toList());
        }
        if (theirs.overrides(own)) {
            RegionRole role = config.role();
            boolean hasConsented =
                    role == RegionRole.STANDBY
                            || (role == RegionRole.STEPPING_DOWN
                                    && own.handover().equals(theirs.handover()));
            // If etcd has lost a promotion of this region, only the operator may repeat it.
            own =
                    own.with()
                            .term(theirs.term())
                            .primary(own.other())
                            .handover("")
                            .superseded(!hasConsented)
                            .build();
            if (!hasConsented) {
                config.detach();
            }
        }
        config.setLink(own);
        enforce(config);
        LeaderServer primary = other.primary();
        if (primary != null && config.role() == RegionRole.STANDBY && !own.overrides(theirs)) {
            config.streamFrom(primary.host(), primary.port());
            if (other.settings() != null) {
                config.copyShared(RegionConfig.parse(other.settings()));
            }
        }
    }

    /// Demotes a standby region from which somebody has removed `standby_cluster`.
    static void enforce(RegionConfig config) {
        RegionLink link = config.requireLink();
        if (!link.mayAcceptWrites() && !config.isReadOnly()) {
            config.setLink(link.withSuperseded(true));
            config.detach();
        }
    }

    /// Lets a standby region use the backup repository while it cannot stream.
    static void chooseSource(RegionConfig config, boolean isStreaming) {
        if (config.role() == RegionRole.STANDBY && isStreaming) {
            config.useOnlyStreaming();
        } else if (config.role() == RegionRole.STANDBY && config.hasRepository()) {
            config.useRepository();
        }
    }

    static void handOver(RegionConfig config, HandoverRequest request) {
        RegionLink link = requireLink(config, request.link());
        RegionRole role = config.role();
        boolean isCurrent = link.term() == request.term();
        boolean hasBegun =
                role == RegionRole.STEPPING_DOWN && link.handover().equals(request.operation());
        if (request.action() == HandoverRequest.HandoverAction.CANCEL) {
            if (isCurrent && (hasBegun || role == RegionRole.PRIMARY)) {
                config.setLink(link.with().term(link.term() + 1).handover("").build());
                config.acceptWrites();
            }
        } else if (!isCurrent
                || (role == RegionRole.PRIMARY && config.isReadOnly())
                || !link.mayAcceptWrites()) {
            throw conflict(
                    "The region %s has changed its role since the switch began."
                            .formatted(link.name()));
        } else if (role == RegionRole.STEPPING_DOWN && !hasBegun) {
            throw conflict(
                    "The region %s is still read-only after an abandoned switch. Run tamada cluster region promote there."
                            .formatted(link.name()));
        } else if (request.action() == HandoverRequest.HandoverAction.BEGIN) {
            config.setLink(link.withHandover(request.operation()));
            config.detach();
        }
    }

    /// Promotes this region, unless the term has ended.
    ///
    /// @param handover the ID of a planned switch; empty for a forced promotion.
    public static void promote(RegionConfig config, int term, String handover) {
        RegionLink link = config.requireLink();
        if (link.term() == term) {
            config.setLink(
                    link.with()
                            .term(term + (handover.isEmpty() ? FORCED_TERMS : 1))
                            .primary(link.name())
                            .handover(handover)
                            .superseded(false)
                            .build());
            config.acceptWrites();
        }
    }

    /// Gives up the commits that the other region lacks. The next response of that region says
    /// which server to follow.
    static void follow(RegionConfig config) {
        RegionLink link = config.requireLink();
        if (link.mayAcceptWrites()) {
            throw conflict(
                    "This is the primary region, as far as it knows. To make %s the primary region, run tamada cluster region switch there."
                            .formatted(link.other()));
        }
        config.setLink(link.withSuperseded(false));
    }

    static void remove(RegionConfig config) {
        if (config.role() == RegionRole.STEPPING_DOWN) {
            throw conflict(
                    "A switch to the other region is in progress. If that region is lost, run tamada cluster region promote first.");
        } else if (config.isReadOnly()) {
            config.detach();
        }
        config.removeLink();
    }

    private static RegionLink requireLink(RegionConfig config, String id) {
        RegionLink link = config.requireLink();
        if (!link.id().equals(id)) {
            throw conflict("The two clusters are not linked with each other.");
        }
        return link;
    }

    static ProblemException conflict(String detail) {
        return new ProblemException(409, "region_conflict", detail);
    }
}
