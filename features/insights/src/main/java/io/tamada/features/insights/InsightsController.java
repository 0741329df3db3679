package io.tamada.features.insights;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.insights.LogExcerpt.LogSeverity;
import io.tamada.features.insights.LogExcerpt.LogSource;
import io.tamada.platform.log.AgentLog;
import io.tamada.platform.os.FileFailure;
import io.tamada.postgres.server.ServerInspection;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Shows the load, the queries and the logs of any member.
@Controller("/v1")
final class InsightsController {

    private static final int MAX_QUERIES = 100;
    private static final int MAX_LOG_ENTRIES = 1000;

    private interface QueryRead<T> {
        T from(QueryReader reader) throws SqlFailure;
    }

    private final RunningFeatures features;

    InsightsController(RunningFeatures features) {
        this.features = features;
    }

    /// Returns the recent transactions, connections, lag, WAL rate, size and disk space.
    /// Transactions, connections and size are sampled only until an hour after the last request.
    ///
    /// @param member the name of a member. The default is the leader.
    /// @param minutes the length of the period, from 1 to 60. The default is 60.
    @Get("/metrics/history")
    @RequiresAccess(AccessLevel.PUBLIC)
    MetricHistory getMetricHistory(
            Caller caller,
            HttpRequest<?> http,
            @QueryValue("member") @Nullable String member,
            @QueryValue("minutes") @Nullable String minutes) {
        int maximum = (int) MetricSeries.RETENTION.toMinutes();
        Duration period =
                Duration.ofMinutes(QueryParameters.count("minutes", minutes, maximum, maximum));
        return feature()
                .publicRouter()
                .route(
                        caller,
                        http,
                        member,
                        MetricHistory.class,
                        () -> feature().metricHistory(period));
    }

    /// Lists the sessions that are running a statement or have an open transaction.
    ///
    /// @param member the name of a member. The default is the leader.
    /// @param limit the number of sessions, from 1 to 100. The default is 50.
    @Get("/queries/running")
    @RequiresRole(AccessRole.OPERATOR)
    @RequiresAccess(AccessLevel.AUTHENTICATED)
    RunningQueries listRunningQueries(
            Caller caller,
            HttpRequest<?> http,
            @QueryValue("member") @Nullable String member,
            @QueryValue("limit") @Nullable String limit) {
        int count = QueryParameters.count("limit", limit, 50, MAX_QUERIES);
        return feature()
                .router()
                .route(
                        caller,
                        http,
                        member,
                        RunningQueries.class,
                        () -> query(reader -> reader.running(count)));
    }

    /// Lists the heaviest statements, or the steps that enable `pg_stat_statements`.
    ///
    /// @param member the name of a member. The default is the leader.
    /// @param order `total_time`, which is the default, `mean_time`, `calls` or `rows`.
    /// @param limit the number of statements, from 1 to 100. The default is 20.
    @Get("/queries/heaviest")
    @RequiresRole(AccessRole.OPERATOR)
    @RequiresAccess(AccessLevel.AUTHENTICATED)
    HeaviestQueries listHeaviestQueries(
            Caller caller,
            HttpRequest<?> http,
            @QueryValue("member") @Nullable String member,
            @QueryValue("order") @Nullable String order,
            @QueryValue("limit") @Nullable String limit) {
        QueryReader.QueryOrder by =
                QueryParameters.choice("order", order, QueryReader.QueryOrder.TOTAL_TIME);
        int count = QueryParameters.count("limit", limit, 20, MAX_QUERIES);
        return feature()
                .router()
                .route(
                        caller,
                        http,
                        member,
                        HeaviestQueries.class,
                        () -> query(reader -> reader.heaviest(by, count)));
    }

    /// Returns the newest entries of PostgreSQL's log or of the agent's log.
    ///
    /// @param member the name of a member. The default is the leader.
    /// @param source `postgresql`, which is the default, or `agent`.
    /// @param level the lowest severity: `debug`, which is the default, `info`, `warning` or
    ///     `error`.
    /// @param contains text of up to 200 characters that an entry must contain, in either case.
    /// @param limit the number of entries, from 1 to 1000. The default is 200.
    @Get("/logs")
    @RequiresRole(AccessRole.OPERATOR)
    @RequiresAccess(AccessLevel.AUTHENTICATED)
    LogExcerpt searchLog(
            Caller caller,
            HttpRequest<?> http,
            @QueryValue("member") @Nullable String member,
            @QueryValue("source") @Nullable String source,
            @QueryValue("level") @Nullable String level,
            @QueryValue("contains") @Nullable String contains,
            @QueryValue("limit") @Nullable String limit) {
        LogSource log = QueryParameters.choice("source", source, LogSource.POSTGRESQL);
        var search =
                new LogSearch(
                        QueryParameters.choice("level", level, LogSeverity.DEBUG),
                        contains == null ? "" : contains,
                        QueryParameters.count("limit", limit, 200, MAX_LOG_ENTRIES));
        return feature()
                .router()
                .route(
                        caller,
                        http,
                        member,
                        LogExcerpt.class,
                        () -> log == LogSource.AGENT ? agentLog(search) : serverLog(search));
    }

    private <T> T query(QueryRead<T> read) {
        try (SqlSession session = InspectionSessions.open(feature().context().server())) {
            return read.from(new QueryReader(self(), session));
        } catch (SqlFailure failure) {
            throw ProblemException.unavailable(
                    "The query of PostgreSQL on %s has failed: %s"
                            .formatted(self(), failure.getMessage()));
        }
    }

    private LogExcerpt agentLog(LogSearch search) {
        AgentLog log = AgentLog.installed();
        List<AgentLog.RecentLine> lines = log == null ? List.of() : log.recentLines();
        lines.forEach(line -> search.offer(LogSeverity.of(line.level()), line.text()));
        return search.result(
                self(),
                LogSource.AGENT,
                lines.size() < AgentLog.RECENT_LINES
                        ? null
                        : "Only the newest %d entries were searched.".formatted(lines.size()));
    }

    private LogExcerpt serverLog(LogSearch search) {
        try {
            Path file =
                    ServerInspection.logFile(
                            feature().context().server().settings().dataDirectory());
            String note = null;
            if (Files.notExists(file)) {
                note = "The file " + file + " does not exist.";
            } else if (!ServerLogReader.read(file, search::offer)) {
                note =
                        "Only the last %d MB of %s were searched."
                                .formatted(ServerLogReader.TAIL_BYTES >> 20, file);
            }
            return search.result(self(), LogSource.POSTGRESQL, note);
        } catch (IOException failure) {
            throw ProblemException.unavailable(
                    "The log of PostgreSQL on %s cannot be read: %s"
                            .formatted(self(), FileFailure.text(failure)));
        }
    }

    private String self() {
        return feature().context().settings().name().value();
    }

    private InsightsFeature feature() {
        return features.get(InsightsFeature.class);
    }
}
