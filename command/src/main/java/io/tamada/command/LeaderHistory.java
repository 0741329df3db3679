package io.tamada.command;

import io.tamada.config.StoreSettings;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.decision.TermCauses;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Reads the history of leader terms, which the leaders record in etcd.
public final class LeaderHistory {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private LeaderHistory() {}

    public static List<LeaderTerm> read(StoreSettings settings, String scope)
            throws StoreOptions.Failure {
        return StoreOptions.ask(
                        settings, scope, store -> Optional.ofNullable(store.leaderTerms(TIMEOUT)))
                .orElseThrow(() -> StoreOptions.Failure.ofStore("etcd does not answer"))
                .all()
                .stream()
                .map(TermCauses::withoutUnrelated)
                .toList();
    }

    /// Returns the message of the rule and the reason why it matched, on one line.
    public static String reason(LeaderTerm.Turn turn) {
        return turn.sentence() + (turn.because().isEmpty() ? "" : " (" + turn.because() + ")");
    }
}
