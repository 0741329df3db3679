package io.tamada.features.topology.change;

import io.tamada.features.api.FeatureContext;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.rest.api.ApiJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The target of a step that adds or removes a node.
///
/// @param provisioners the nodes whose files name a provisioner.
/// @param witness true if a witness is added; otherwise absent, as in earlier releases.
record NodeTarget(String node, List<String> provisioners, @Nullable Boolean witness) {

    boolean isWitness() {
        return Boolean.TRUE.equals(witness);
    }

    static NodeTarget of(OperationStep step) {
        return ApiJson.convert(ApiJson.parse(step.target()), NodeTarget.class);
    }

    /// An agent without a provisioner takes the step only while no agent with one is running, so
    /// that the operation can end even if those nodes are lost.
    boolean canRunOn(FeatureContext context) {
        return provisioners.contains(context.cluster().name())
                || provisioners.stream().allMatch(context.cluster()::wasAbsent);
    }
}
