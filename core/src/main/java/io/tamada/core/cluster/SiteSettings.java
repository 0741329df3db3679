package io.tamada.core.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The section `tamada.sites` of the dynamic configuration.
///
/// @param synchronous whether a synchronous commit waits for a standby in another site.
/// @param preferred the sites in which the primary should run, the best one first.
public record SiteSettings(boolean synchronous, List<String> preferred) {

    public static final SiteSettings DEFAULTS = new SiteSettings(true, List.of());

    public SiteSettings {
        preferred = List.copyOf(preferred);
    }

    /// Returns the position of a site in the preferred ones. All other sites follow them.
    public int rank(@Nullable String site) {
        int index = site == null ? -1 : preferred.indexOf(site);
        return index < 0 ? preferred.size() : index;
    }
}
