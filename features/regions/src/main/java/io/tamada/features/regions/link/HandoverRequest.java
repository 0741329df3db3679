package io.tamada.features.regions.link;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.tamada.rest.api.ProblemException;

/// What the standby region asks of the primary region during a planned switch.
///
/// @param link the `id` of the link.
/// @param term the term in which the switch has begun. A request of an earlier term has no effect.
/// @param operation the ID of the switch.
@JsonIgnoreProperties(ignoreUnknown = true)
public record HandoverRequest(
        HandoverAction action, String link, int term, String operation, String actor) {

    public static final String PATH = "/v1/region/handover";

    public enum HandoverAction {
        /// Check that nothing prevents the switch, and make the shutdown short.
        PREPARE,
        /// Stop accepting writes.
        BEGIN,
        /// Accept writes again.
        CANCEL
    }

    public HandoverRequest {
        if (action == null
                || link == null
                || operation == null
                || operation.isEmpty()
                || actor == null) {
            throw ProblemException.invalidRequest(
                    "found an incomplete request, expected action, link, term, operation and actor");
        }
    }
}
