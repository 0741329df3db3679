package io.tamada.rest.status;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The state of one feature on one member.
///
/// @param healthy whether the feature is running and none of its checks has the grade `FAIL`.
/// @param checks the failures and hangs that the agent has recorded, then the feature's own checks.
public record FeatureReport(
        String name,
        FeatureState state,
        boolean healthy,
        List<FeatureCheck> checks,
        @Schema(
                        description =
                                "the feature's status section; absent if it has none or did not return it.")
                @Nullable JsonNode status) {

    /// The path at which an agent serves a [FeatureList].
    public static final String PATH = "/v1/features";

    /// The features of one member, ordered by name.
    public record FeatureList(List<FeatureReport> features) {}

    /// The stage of a feature's life cycle.
    public enum FeatureState {
        @JsonProperty("starting")
        STARTING,
        @JsonProperty("running")
        RUNNING,
        /// The feature could not be constructed or started. A restart of the agent tries again.
        @JsonProperty("failed")
        FAILED,
        @JsonProperty("closed")
        CLOSED
    }

    /// The severity of a check, as `tamada doctor` prints it.
    public enum CheckGrade {
        OK,
        WARN,
        FAIL
    }

    /// One line of `tamada doctor`.
    ///
    /// @param hint what the operator should do; empty if there is nothing to do.
    public record FeatureCheck(CheckGrade grade, String subject, String message, String hint) {}
}
