package io.tamada.features.operations.restart;

import io.tamada.features.operations.model.StepCheck;
import org.jspecify.annotations.Nullable;

/// What a step of a rolling restart has found, and the request that it wants to send.
///
/// @param command null unless the check asks for an execution.
record RestartDecision(StepCheck check, @Nullable MemberCommand command) {

    static RestartDecision of(StepCheck check) {
        return new RestartDecision(check, null);
    }

    static RestartDecision waiting(String reason) {
        return of(StepCheck.waiting(reason));
    }
}
