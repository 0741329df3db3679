package io.tamada.features.regions.link;

import io.tamada.core.failover.PromotionRule;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.api.link.RegionRole;
import io.tamada.rest.api.Problem;
import io.tamada.rest.api.ProblemException;
import java.time.Instant;
import java.util.List;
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

    static final String NO_OTHER_REGION = "no_other_region";

    private static final String OTHER_LINK = "The two clusters are not linked with each other.";

    private RegionRules() {}

    /// Links this cluster, as the primary region, with a new standby region.
    public static void link(RegionConfig config, String id, String name, String other) {
        config.setRemovedLinks(
                config.removedLinks().stream().map(it -> it.withAddresses(List.of())).toList());
        config.setLink(new RegionLink(id, name, other, List.of(), 1, name, "", false));
        config.limitSlot();
    }

    /// Applies what the other region has said about itself.
    ///
    /// @throws ProblemException if it is not, and has never been, the other region of this cluster.
    static void learn(RegionConfig config, RegionState other) {
        RegionLink theirs = other.link();
        RegionLink known = config.linkWith(theirs.id());
        RegionLink own = known == null ? requireLink(config, theirs.id()) : known;
        if (!theirs.name().equals(own.other())) {
            throw conflict("The other cluster is a copy of the region %s.".formatted(own.name()));
        }
        boolean isOverridden = theirs.overrides(own);
        if (!isOverridden && own.competesWith(theirs)) {
            // The backup repository passes to this region only in a higher term.
            own = own.withTerm(own.term() + 1);
        }
        if (config.isRemoved(own)) {
            if (!isOverridden || !own.mayAcceptWrites() || config.isReadOnly()) {
                boolean isOver = other.hasRemovedLink() || own.addresses().isEmpty();
                updateRemoved(config, isOver ? own.withAddresses(List.of()) : merged(own, other));
                return;
            }
            restore(config, own);
        }
        config.setLink(merged(own, other));
        if (isOverridden) {
            yieldTo(config, theirs.term(), theirs.handover());
        }
        enforce(config);
        LeaderServer primary = other.primary();
        if (primary != null
                && !other.hasRemovedLink()
                && config.role() == RegionRole.STANDBY
                && !own.overrides(theirs)) {
            config.streamFrom(primary.host(), primary.port());
            if (other.settings() != null) {
                config.copyShared(RegionConfig.parse(other.settings()));
            }
        }
    }

    private static RegionLink merged(RegionLink own, RegionState other) {
        return own.addresses().containsAll(other.addresses())
                ? own
                : own.withAddresses(
                        Stream.concat(other.addresses().stream(), own.addresses().stream())
                                .distinct()
                                .limit(MAX_ADDRESSES)
                                .toList());
    }

    /// Accepts a promotion of the other region. If etcd has lost a promotion of this region, only
    /// the operator may repeat it.
    private static void yieldTo(RegionConfig config, int term, String handover) {
        RegionLink own = config.requireLink();
        RegionRole role = config.role();
        boolean hasConsented =
                role == RegionRole.STANDBY
                        || (role == RegionRole.STEPPING_DOWN && own.handover().equals(handover));
        config.setLink(
                own.with()
                        .term(term)
                        .primary(own.other())
                        .handover("")
                        .promotedAt(null)
                        .superseded(!hasConsented)
                        .build());
        if (!hasConsented) {
            if (!config.isReadOnly()) {
                // A paused cluster would not stop its primary.
                config.endPause();
            }
            config.detach();
        }
    }

    /// Applies the timeline history of a region that does not know the link any more. An earlier
    /// release keeps no record of a removed link, but its history shows the numbers that a forced
    /// promotion has skipped.
    ///
    /// @param newest the latest timeline of this region.
    static void learnFromHistory(
            RegionConfig config, String id, Timeline newest, TimelineHistory theirs) {
        RegionLink own = config.linkWith(id);
        if (own == null) {
            return;
        }
        boolean isReplaced =
                own.mayAcceptWrites()
                        && !config.isReadOnly()
                        && hasForcedPromotionAfter(newest, theirs);
        if (isReplaced) {
            if (config.isRemoved(own)) {
                restore(config, own);
            }
            yieldTo(config, own.term() + FORCED_TERMS, "");
        } else if (config.isRemoved(own)) {
            updateRemoved(config, own.withAddresses(List.of()));
        }
    }

    private static boolean hasForcedPromotionAfter(Timeline newest, TimelineHistory history) {
        int skipped = 0;
        for (TimelineHistory.Entry entry : history.entries()) {
            skipped = history.isSkipped(entry.timeline()) ? skipped + 1 : 0;
            if (skipped >= PromotionRule.SKIPPED_TIMELINES && !entry.timeline().isBefore(newest)) {
                return true;
            }
        }
        return false;
    }

    /// Whether the state of the other region takes the right to accept writes from this
    /// configuration.
    static boolean isReplaced(RegionConfig config, RegionState other) {
        RegionLink own = config.linkWith(other.link().id());
        return own != null
                && !config.isReadOnly()
                && own.mayAcceptWrites()
                && own.other().equals(other.link().name())
                && other.link().overrides(own);
    }

    private static void updateRemoved(RegionConfig config, RegionLink link) {
        config.setRemovedLinks(
                config.removedLinks().stream()
                        .map(it -> it.id().equals(link.id()) ? link : it)
                        .toList());
    }

    /// Makes a removed link the present one again, so that the commands treat this region as
    /// superseded.
    private static void restore(RegionConfig config, RegionLink link) {
        if (config.link() != null) {
            keepRecord(config, config.requireLink().withAddresses(List.of()));
        }
        config.setRemovedLinks(
                config.removedLinks().stream().filter(it -> !it.id().equals(link.id())).toList());
        config.setLink(link);
    }

    private static void keepRecord(RegionConfig config, RegionLink link) {
        config.setRemovedLinks(
                Stream.concat(
                                config.removedLinks().stream()
                                        .filter(it -> !it.id().equals(link.id())),
                                Stream.of(link))
                        .toList());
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

    /// Promotes this region at the end of a planned switch, unless the term has ended.
    public static void completeSwitch(RegionConfig config, int term, String handover) {
        RegionLink link = config.requireLink();
        if (link.term() == term) {
            promote(config, link.with().term(term + 1).handover(handover).promotedAt(null).build());
        }
    }

    /// Promotes this region without the consent of the other, unless the term has ended.
    public static void force(RegionConfig config, int term, Instant now) {
        RegionLink link = config.requireLink();
        if (link.term() == term) {
            promote(
                    config,
                    link.with()
                            .term(term + FORCED_TERMS)
                            .handover("")
                            .promotedAt(now.toString())
                            .build());
        }
    }

    private static void promote(RegionConfig config, RegionLink link) {
        config.setLink(link.with().primary(link.name()).superseded(false).build());
        config.acceptWrites();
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

    /// Keeps a record of the link. A region that gives up the link without the right to accept
    /// writes can only become an independent cluster, so it has no reason to contact the other one
    /// again.
    static void remove(RegionConfig config) {
        if (config.role() == RegionRole.STEPPING_DOWN) {
            throw conflict(
                    "A switch to the other region is in progress. If that region is lost, run tamada cluster region promote first.");
        } else if (config.isReadOnly()) {
            config.detach();
        }
        RegionLink link = config.requireLink();
        keepRecord(config, link.mayAcceptWrites() ? link : link.withAddresses(List.of()));
        config.removeLink();
    }

    /// Whether the other region has refused a request because it does not know the link.
    static boolean isUnknownLink(Problem problem) {
        return problem.code().equals(NO_OTHER_REGION) || problem.detail().endsWith(OTHER_LINK);
    }

    private static RegionLink requireLink(RegionConfig config, String id) {
        RegionLink link = config.requireLink();
        if (!link.id().equals(id)) {
            throw conflict(OTHER_LINK);
        }
        return link;
    }

    static ProblemException conflict(String detail) {
        return new ProblemException(409, "region_conflict", detail);
    }
}
