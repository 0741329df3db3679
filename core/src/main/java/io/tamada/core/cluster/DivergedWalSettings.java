package io.tamada.core.cluster;

import java.time.Duration;

/// The limits of the WAL that a member keeps when it is rewound or re-cloned.
///
/// @param maxBytes applies to all such WAL of one member; with zero, none is kept.
public record DivergedWalSettings(long maxBytes, Duration maxAge) {

    public static final DivergedWalSettings DEFAULTS =
            new DivergedWalSettings(1L << 30, Duration.ofDays(7));
}
