package io.tamada.features.topology.plan;

import io.tamada.features.operations.model.PlanResult;
import io.tamada.rest.api.ProblemException;

/// Explains why a request has no plan.
public final class PlanRefusal extends Exception {

    private final transient PlanResult result;
    private final transient ProblemException problem;

    private PlanRefusal(PlanResult result, ProblemException problem) {
        super(
                problem.getMessage(),
                null,
                /* enableSuppression= */ false,
                /* writableStackTrace= */ false);
        this.result = result;
        this.problem = problem;
    }

    static PlanRefusal invalid(String field, String found, String expected) {
        String message = "%s: found %s, expected %s".formatted(field, found, expected);
        return new PlanRefusal(
                new PlanResult.InvalidParameters(message),
                ProblemException.invalidRequest(message));
    }

    public static PlanRefusal impossible(String message) {
        return new PlanRefusal(
                new PlanResult.NotPossible(message),
                new ProblemException(409, "operation_not_possible", message));
    }

    static PlanRefusal needless(String message) {
        return new PlanRefusal(
                new PlanResult.NothingToDo(message),
                new ProblemException(409, "nothing_to_do", message));
    }

    public PlanResult result() {
        return result;
    }

    public ProblemException problem() {
        return problem;
    }
}
