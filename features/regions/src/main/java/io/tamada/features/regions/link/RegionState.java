package io.tamada.features.regions.link;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.api.link.RegionRole;
import io.tamada.rest.api.ProblemException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What one region tells the other, which may run a later release with further fields.
///
/// @param readOnly whether its dynamic configuration has `standby_cluster`.
/// @param addresses the REST APIs of its own members.
/// @param leader absent unless the leader sends this document, and its server is running.
/// @param settings the settings that both regions share, as JSON. Only a response has them.
/// @param secrets the entries of the secret store that those settings name, in encrypted form.
/// @param removed whether the sender has removed the link, and `link` is its last state.
@JsonIgnoreProperties(ignoreUnknown = true)
public record RegionState(
        RegionLink link,
        boolean readOnly,
        List<String> addresses,
        @Nullable LeaderServer leader,
        @Nullable String settings,
        Map<String, String> secrets,
        @Nullable Boolean removed) {

    public static final String PATH = "/v1/region/exchange";

    public RegionState {
        if (link == null || addresses == null || secrets == null) {
            throw ProblemException.invalidRequest(
                    "found an incomplete document, expected link, addresses and secrets");
        }
    }

    public boolean hasRemovedLink() {
        return Boolean.TRUE.equals(removed);
    }

    public RegionRole role() {
        return link.role(readOnly);
    }

    /// Returns the leader's server if it accepts writes and has the right to, and otherwise null.
    public @Nullable LeaderServer primary() {
        return role() == RegionRole.PRIMARY && !readOnly && leader != null && leader.writable()
                ? leader
                : null;
    }
}
