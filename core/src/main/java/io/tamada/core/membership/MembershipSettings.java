package io.tamada.core.membership;

import java.time.Duration;

/// @param founding who begins a cluster where nobody has one.
/// @param founders how many nodes have to be there and agree before a cluster is founded: as many
///     as are started at first, or at least more than half of them. The same on every node.
/// @param tls whether etcd's URLs are `https`.
/// @param removalDelay how long a node has to be absent and silent before it is removed
///     without its own word; [#NEVER] where only people do that.
/// @param sourcesForRemoval how many sources of locations have to agree that it is absent.
public record MembershipSettings(
        Founding founding,
        int founders,
        boolean tls,
        Duration removalDelay,
        int sourcesForRemoval) {

    public enum Founding {
        /// The nodes agree on one of them.
        AGREED,
        /// This node, at once and alone: a person has said so.
        THIS_NODE,
        /// Another node, for whose cluster this one waits.
        ANOTHER_NODE
    }

    /// However many nodes there are, so many have a vote in etcd at most.
    public static final int MAX_VOTERS = 5;

    /// Longer than a location without news stays listed (125 minutes).
    public static final Duration DEFAULT_REMOVAL_DELAY = Duration.ofHours(3);

    public static final Duration NEVER = Duration.ofSeconds(Long.MAX_VALUE);

    /// Of nodes that agree.
    public MembershipSettings(
            int founders, boolean tls, Duration removalDelay, int sourcesForRemoval) {
        this(Founding.AGREED, founders, tls, removalDelay, sourcesForRemoval);
    }

    public MembershipSettings {
        if (founders < 1 || sourcesForRemoval < 1 || removalDelay.isNegative()) {
            throw new IllegalArgumentException("founders and sources are at least one");
        }
    }
}
