package io.tamada.core.port;

import io.tamada.core.membership.DiscoveryResult;
import java.time.Duration;
import java.util.List;

/// The sources that list where nodes are: HTTP, a static list, DNS.
public interface NodeDiscovery {

    /// Queries all sources concurrently, without any cache, and returns one answer for each within
    /// the timeout, always in the same order. A source that does not answer in time is
    /// [DiscoveryResult.Unusable].
    List<DiscoveryResult> discover(Duration timeout);
}
