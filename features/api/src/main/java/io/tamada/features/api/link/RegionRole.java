package io.tamada.features.api.link;

import java.util.Locale;

/// The part that a cluster plays among its two regions.
public enum RegionRole {
    /// It accepts writes.
    PRIMARY,
    /// It has stopped accepting writes for a planned switch, which can still be undone.
    STEPPING_DOWN,
    /// It follows the other region.
    STANDBY,
    /// The other region was promoted without its consent. It is read-only, and keeps the commits
    /// that the other region lacks.
    SUPERSEDED;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
