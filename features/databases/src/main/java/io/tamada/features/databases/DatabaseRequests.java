package io.tamada.features.databases;

import io.tamada.core.time.Durations;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.databases.change.ChangeSession;
import io.tamada.features.databases.change.ChangeSession.SessionWork;
import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.features.databases.connection.ConnectionStrings;
import io.tamada.features.databases.report.DatabaseDetails;
import io.tamada.features.databases.report.DatabaseReader;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Takes a request about a database to the cluster and the member that can serve it. Every member
/// accepts these requests, and passes them on to the leader. A host cluster also serves the
/// databases of its dedicated clusters.
record DatabaseRequests(RunningFeatures features) {

    private static final Duration MAX_DURATION = Duration.ofDays(365);

    interface VariablesWork {
        ConnectionDocument run(ChangeSession session, ConnectionStrings strings)
                throws SqlFailure, SecretStoreException;
    }

    DatabaseDetails show(ChangeSession session, String name) throws SqlFailure {
        return new DatabaseReader(session).show(name, feature().member());
    }

    /// The addresses and the path are checked before the work changes anything.
    SessionWork<ConnectionDocument> variables(
            DatabaseCall call, @Nullable String caFile, VariablesWork work) {
        return session -> {
            LeaderService service = feature().service();
            ConnectionStrings strings = service.strings(session, call.caFile(caFile));
            return work.run(session, strings).noting(service.warnings(strings));
        };
    }

    <T> T routeRead(DatabaseCall call, String name, Class<T> type, SessionWork<T> work) {
        return router().route(call, name, type, () -> read(call, type, work));
    }

    <T> T routeChange(DatabaseCall call, String name, Class<T> type, SessionWork<T> work) {
        return router().route(call, name, type, () -> change(call, type, work));
    }

    <T> T read(DatabaseCall call, Class<T> type, SessionWork<T> work) {
        DatabasesFeature feature = feature();
        Supplier<T> read = () -> feature.service().read(call.actor(), work);
        return feature.isStandbyCluster() ? read.get() : feature.onLeader(call, type, read);
    }

    <T> T change(DatabaseCall call, Class<T> type, SessionWork<T> work) {
        DatabasesFeature feature = feature();
        return feature.onLeader(
                call,
                type,
                () -> {
                    try {
                        return feature.service().change(call.actor(), work);
                    } finally {
                        feature.reconciler().wake();
                    }
                });
    }

    ClusterRouter router() {
        return feature().router();
    }

    DatabasesFeature feature() {
        return features.get(DatabasesFeature.class);
    }

    static Duration duration(String field, @Nullable String text, Duration usual) {
        Duration parsed = text == null ? usual : Durations.parse(text);
        if (parsed == null || parsed.compareTo(MAX_DURATION) > 0) {
            throw ProblemException.invalidRequest(
                    "%s: found '%.40s', expected a duration of at most 365 days, such as 30min or 24h"
                            .formatted(field, text));
        }
        return parsed;
    }
}
