package io.tamada.chaos.operations;

import io.tamada.features.operations.PairCase;
import java.util.List;
import java.util.regex.Pattern;

/// The ways in which one operation may make another one fail. The failed operation must still be
/// undone completely, and its result must give the reason.
final class ToleratedFailures {

    /// @param victim a regular expression for the names of the cases that fail.
    /// @param cause a regular expression for the names of the other cases.
    /// @param reason a regular expression for a part of the result.
    private record ToleratedFailure(String victim, String cause, String reason) {}

    private static final List<ToleratedFailure> ALL =
            List.of(
                    // A changeover restarts the servers itself, so it cannot claim them. It does
                    // not survive a promotion, but a switchover must remain possible during the
                    // hours that it takes.
                    new ToleratedFailure(
                            "upgrade-changeover",
                            "rolling-restart|failback|region-.*",
                            "A server has been promoted"),
                    // A new cluster stores no claim on its source, so that it never delays a
                    // restore. The operation that first notices the other one is undone.
                    new ToleratedFailure(
                            "(follow|fork)-cluster|upgrade-changeover",
                            "rotate-.*|(second-)?restore-in-place|upgrade|upgrade-rollback",
                            "is being rotated|cannot be the source now|has changed its major version"),
                    new ToleratedFailure(
                            "rotate-secret start|(second-)?restore-in-place|upgrade|upgrade-rollback",
                            "follow-cluster|upgrade-changeover",
                            "while it (has followers|takes part in a changeover)"),
                    // The regions have separate etcds. Each request of a switch asks the other
                    // region again.
                    new ToleratedFailure(
                            "region-switch to the other region", ".*", "is running the operation"),
                    new ToleratedFailure(
                            "region-switch to the other region",
                            "rolling-restart|failback|change-topology shrink",
                            "The leader of the other region has changed"),
                    new ToleratedFailure(
                            "(second-)?backup(-proof)?",
                            "region-switch to the other region",
                            "Cancelled by"),
                    // A forced promotion overrides everything else.
                    new ToleratedFailure("region-switch.*", "region-promote", ""));

    private ToleratedFailures() {}

    static boolean includes(PairCase victim, PairCase cause, String result) {
        return ALL.stream()
                .anyMatch(it ->
                        victim.name().matches(it.victim())
                                && cause.name().matches(it.cause())
                                && Pattern.compile(it.reason()).matcher(result).find());
    }
}
