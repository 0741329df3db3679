package io.tamada.features.regions.link;

import io.tamada.rest.api.Problem;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;

/// The result of a request to the other region. Only [NoResponse] means that it may be lost.
public sealed interface RegionContact {

    record StateReceived(RegionState state) implements RegionContact {}

    /// A member of the other region is running, but has not served the request.
    ///
    /// @param writable whether the other region has a running primary.
    record StateWithheld(Problem problem, boolean writable) implements RegionContact {}

    record NoResponse(String reason) implements RegionContact {}

    /// Whether the other region accepts writes.
    default boolean isWritable() {
        return switch (this) {
            case StateReceived(RegionState state) ->
                    !state.readOnly() && state.leader() != null && state.leader().writable();
            case StateWithheld(_, boolean writable) -> writable;
            case NoResponse _ -> false;
        };
    }

    /// Whether the other region has removed the link on its side.
    default boolean isUnlinked() {
        return switch (this) {
            case StateReceived(RegionState state) -> state.hasRemovedLink();
            case StateWithheld(Problem problem, _) -> RegionRules.isUnknownLink(problem);
            case NoResponse _ -> false;
        };
    }

    /// @throws ProblemException if the other region has refused the request.
    default RegionState requireState() throws UnavailableException {
        return switch (this) {
            case StateReceived(RegionState state) -> state;
            case NoResponse(String reason) -> throw new UnavailableException(reason);
            case StateWithheld(Problem problem, _) -> {
                if (problem.status() == 503) {
                    throw new UnavailableException(problem.detail());
                }
                throw new ProblemException(problem.status(), problem.code(), problem.detail());
            }
        };
    }
}
