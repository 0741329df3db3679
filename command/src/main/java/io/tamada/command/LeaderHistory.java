package io.tamada.command;

import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.decision.TermCauses;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Reads the history of leader terms, which the leaders record in etcd.
public final class LeaderHistory {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private LeaderHistory() {}

    public static List<LeaderTerm> read(DcsSettings settings, String scope)
            throws DcsOptions.CommandException {
        return DcsOptions.query(
                        settings, scope, store -> Optional.ofNullable(store.leaderTerms(TIMEOUT)))
                .orElseThrow(() -> DcsOptions.CommandException.ofStore("etcd is unreachable"))
                .all()
                .stream()
                .map(TermCauses::withoutUnrelated)
                .toList();
    }

    /// Returns the message of the rule and the reason why it matched, on one line.
    public static String reason(LeaderTerm.Transition transition) {
        return transition.message()
                + (transition.because().isEmpty() ? "" : " (" + transition.because() + ")");
    }
}
