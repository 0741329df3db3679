package io.tamada.core.membership;

import java.time.Duration;

/// The settings of membership management.
///
/// @param founding which node creates the cluster if none exists.
/// @param founders how many nodes must be present and agree before a cluster is created. It is the
///     number of nodes that are started at first, or at least more than half of them, and is the
///     same on every node.
/// @param tls whether etcd's URLs use `https`.
/// @param removalDelay how long a node must be unlisted and unreachable before it is removed
///     automatically; [#NEVER] if only operators remove nodes.
/// @param sourcesForRemoval how many discovery sources must agree that the node is absent.
public record MembershipSettings(
        Founding founding,
        int founders,
        boolean tls,
        Duration removalDelay,
        int sourcesForRemoval) {

    public enum Founding {
        /// The nodes agree on one of them.
        AGREED,
        /// This node creates the cluster at once and alone, because the operator has requested
        /// that.
        THIS_NODE,
        /// Another node creates the cluster, and this node waits for it.
        ANOTHER_NODE
    }

    /// The number of voting etcd members that is needed to tolerate a failure.
    public static final int MIN_VOTERS = 3;

    /// The maximum number of voting etcd members, however many nodes there are.
    public static final int MAX_VOTERS = 5;

    /// The delay is longer than an address stays in the seed list without an update (125 minutes).
    public static final Duration DEFAULT_REMOVAL_DELAY = Duration.ofHours(3);

    public static final Duration NEVER = Duration.ofSeconds(Long.MAX_VALUE);

    /// Creates the settings for nodes that agree on a founder.
    public MembershipSettings(
            int founders, boolean tls, Duration removalDelay, int sourcesForRemoval) {
        this(Founding.AGREED, founders, tls, removalDelay, sourcesForRemoval);
    }

    public MembershipSettings {
        if (founders < 1 || sourcesForRemoval < 1 || removalDelay.isNegative()) {
            throw new IllegalArgumentException(
                    "founders and sourcesForRemoval must be at least 1, and removalDelay must"
                            + " not be negative");
        }
    }
}
