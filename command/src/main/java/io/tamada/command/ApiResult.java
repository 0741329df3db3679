package io.tamada.command;

import io.tamada.rest.api.Problem;

/// The result of a request to an endpoint under `/v1`.
public sealed interface ApiResult<T> {

    record Succeeded<T>(T value) implements ApiResult<T> {}

    /// The member responded with an error.
    record Rejected<T>(Problem problem) implements ApiResult<T> {}

    /// @param mayBeDone whether the request was sent, so that the member may have carried it out.
    record Unanswered<T>(String reason, boolean mayBeDone) implements ApiResult<T> {}
}
