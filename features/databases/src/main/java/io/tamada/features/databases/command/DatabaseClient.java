package io.tamada.features.databases.command;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DedicatedFiles;
import io.tamada.command.ExitCodes;
import io.tamada.command.MemberApi;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.core.member.Member;
import io.tamada.features.databases.model.NameRule;
import io.tamada.features.databases.model.QueryString;
import io.tamada.features.databases.report.DatabaseDetails;
import io.tamada.features.databases.report.DatabaseSummary;
import io.tamada.features.operations.command.OperationClient;
import io.tamada.platform.runtime.Deadline;
import io.tamada.rest.api.Problem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends the requests of a command. It asks the local agent first, which knows the leader and is
/// reached sooner than etcd.
public final class DatabaseClient {

    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(5);

    /// A command waits this long for the end of a failover.
    private static final Duration PRIMARY_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    private final DcsSettings settings;
    private final String scope;
    private final ApiClient api;
    private final @Nullable Member local;
    private final @Nullable String routedTo;

    /// @param cluster null for the cluster in the configuration file.
    public DatabaseClient(DcsOptions options, @Nullable String cluster) throws CommandException {
        AgentSettings agent = options.agent();
        this.routedTo =
                agent != null && cluster != null && isOfHost(options, agent, cluster)
                        ? cluster
                        : null;
        this.settings = options.settings();
        this.scope = DcsOptions.scope(routedTo == null ? cluster : null, settings);
        this.api = new ApiClient(new MemberApi(settings, REQUEST_TIMEOUT));
        this.local =
                agent != null
                                && agent.scope().equals(scope)
                                && agent.etcd3().hosts().equals(settings.etcd3().hosts())
                        ? MemberApi.of(agent)
                        : null;
    }

    /// Whether the name is that of the agent's cluster, or of one of its dedicated clusters. Any
    /// other name is that of a cluster that shares etcd with it.
    static boolean isOfHost(DcsOptions options, AgentSettings agent, String cluster) {
        Path file = options.place();
        return cluster.equals(agent.scope())
                || (file != null
                        && DedicatedFiles.isName(cluster)
                        && Files.exists(
                                new DedicatedFiles(
                                                file, agent.postgresql().dataDirectory(), cluster)
                                        .recordCopy()));
    }

    /// Returns the cluster that receives the requests.
    String scope() {
        return scope;
    }

    /// Lists the databases of the named cluster, or else those of all clusters of the host.
    DatabaseSummary.DatabaseList list() throws CommandException {
        return get(
                QueryString.with(DatabaseSummary.PATH, "cluster", routedTo == null ? "*" : null),
                DatabaseSummary.DatabaseList.class);
    }

    DatabaseDetails details(String database) throws CommandException {
        return get(path(database, ""), DatabaseDetails.class);
    }

    /// Waits for an operation of the cluster that receives the requests.
    void await(String operation, Consumer<String> progress) throws CommandException {
        try (var client = new OperationClient(settings, scope, progress)) {
            client.await(operation);
        }
    }

    /// Returns the path of a database, or of something below it. The name becomes part of the path,
    /// so it is checked here, and not only by the agent.
    static String path(String database, String below) {
        return DatabaseSummary.PATH + "/" + NameRule.check("database", database) + below;
    }

    <T> T get(String path, Class<T> type) throws CommandException {
        return send("GET", path, null, type);
    }

    <T> T send(String method, String path, @Nullable Object body, Class<T> type)
            throws CommandException {
        return value(attempt(method, path, body, type));
    }

    public <T> ApiResult<T> attempt(
            String method, String target, @Nullable Object body, Class<T> type)
            throws CommandException {
        String path = QueryString.with(target, "cluster", routedTo);
        Deadline deadline = Deadline.after(PRIMARY_TIMEOUT);
        ApiResult<T> result = local == null ? null : api.send(local, method, path, body, type);
        if (result != null && !isRepeatable(result, method) && !isForbidden(result)) {
            return result;
        }
        while (true) {
            Member leader = DcsOptions.readExisting(settings, scope).leaderMember();
            result =
                    leader == null
                            ? new ApiResult.Unanswered<>("the cluster has no leader", false)
                            : api.send(leader, method, path, body, type);
            if (!isRepeatable(result, method) || deadline.hasPassed()) {
                return result;
            }
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        }
    }

    /// A change that may have been carried out is not sent again.
    private static boolean isRepeatable(ApiResult<?> result, String method) {
        return switch (result) {
            case ApiResult.Succeeded<?> _ -> false;
            case ApiResult.Unanswered<?> lost -> !lost.mayBeDone() || method.equals("GET");
            case ApiResult.Rejected<?> refused ->
                    refused.problem().code().equals("no_primary")
                            || (refused.problem().status() == 503 && method.equals("GET"));
        };
    }

    /// The leader's allowlist may accept this machine, but not the member that has forwarded the
    /// request. The local agent may also be older than the leader.
    private static boolean isForbidden(ApiResult<?> result) {
        return result instanceof ApiResult.Rejected<?> refused
                && (refused.problem().status() == 403
                        || Set.of(ApiClient.UNSUPPORTED, "not_found")
                                .contains(refused.problem().code()));
    }

    public static <T> T value(ApiResult<T> result) throws CommandException {
        return switch (result) {
            case ApiResult.Succeeded(T value) -> value;
            case ApiResult.Rejected(Problem problem) ->
                    throw new CommandException(
                            Set.of(400, 404, 413, 422).contains(problem.status())
                                    ? ExitCodes.BAD_CONFIGURATION
                                    : 1,
                            problem.detail());
            case ApiResult.Unanswered(String reason, _) ->
                    throw new CommandException(
                            1,
                            "The leader has not answered: %s. Run tamada why.".formatted(reason));
        };
    }
}
