package io.tamada.features.topology.command;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.MemberApi;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.operations.command.OperationClient;
import io.tamada.features.topology.api.TopologyDocument;
import io.tamada.features.topology.change.JoinTokens;
import io.tamada.rest.api.Problem;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Calls the topology endpoints of the first member that supports them.
final class TopologyClient {

    /// A plan measures the databases.
    private static final Duration TIMEOUT = Duration.ofSeconds(45);

    private final DcsSettings settings;
    private final String scope;
    private final ApiClient api;

    TopologyClient(DcsOptions store, @Nullable String cluster) throws CommandException {
        this.settings = store.settings();
        this.scope = DcsOptions.existingScope(cluster, settings);
        this.api = new ApiClient(new MemberApi(settings, TIMEOUT));
    }

    OperationClient operations(Consumer<String> out) throws CommandException {
        return new OperationClient(settings, scope, out);
    }

    TopologyDocument topology() throws CommandException {
        return value(send("GET", "", null, TopologyDocument.class));
    }

    JoinTokens.JoinInvitation invitation() throws CommandException {
        return value(send("POST", "/join-command", Map.of(), JoinTokens.JoinInvitation.class));
    }

    /// @param path below `/v1/topology`.
    <T> ApiResult<T> send(String method, String path, @Nullable Object body, Class<T> type)
            throws CommandException {
        ClusterView view = DcsOptions.read(settings, scope).view();
        List<Member> members =
                view.members().stream()
                        .sorted(Comparator.comparing(member -> !member.equals(view.leaderMember())))
                        .toList();
        ApiResult<T> result =
                new ApiResult.Unanswered<>(
                        "the cluster %s has no running member".formatted(scope), false);
        for (Member member : members) {
            result = api.send(member, method, TopologyDocument.PATH + path, body, type);
            boolean triesNext =
                    switch (result) {
                        case ApiResult.Succeeded<T> _ -> false;
                        case ApiResult.Rejected<T>(Problem problem) ->
                                Set.of(ApiClient.UNSUPPORTED, "not_found").contains(problem.code());
                        case ApiResult.Unanswered<T>(_, boolean mayBeDone) ->
                                !mayBeDone || method.equals("GET");
                    };
            if (!triesNext) {
                break;
            }
        }
        return result;
    }

    static <T> T value(ApiResult<T> result) throws CommandException {
        return switch (result) {
            case ApiResult.Succeeded<T>(T value) -> value;
            case ApiResult.Rejected<T>(Problem problem) ->
                    throw problem.code().equals("invalid_request")
                            ? CommandException.usage(withOptionName(problem.detail()))
                            : new CommandException(1, problem.detail());
            case ApiResult.Unanswered<T>(String reason, boolean mayBeDone) ->
                    throw new CommandException(
                            1,
                            "No member has responded: "
                                    + reason
                                    + (mayBeDone ? ". See tamada operation list." : "."));
        };
    }

    /// Replaces the field of the REST API at the start of a message with the option that sets it.
    private static String withOptionName(String message) {
        int colon = Math.max(0, message.indexOf(':'));
        String field = message.substring(0, colon);
        String option =
                switch (field) {
                    case "count" -> "number of replicas";
                    case "pool_mode" -> "--mode";
                    case "default_pool_size" -> "--pool-size";
                    case "max_client_connections" -> "--max-clients";
                    case "reserve_pool_size" -> "--reserve";
                    case "replication_mode" -> "replication mode";
                    case "failover_seconds" -> "--failover-time";
                    case "maximum_lag_on_failover" -> "--maximum-lag";
                    case "preferred_node" -> "--failback";
                    case "to_stage" -> "--to";
                    case "grace_seconds" -> "--grace";
                    case "names", "keep", "load_balancing" -> "--" + field.replace('_', '-');
                    default -> field;
                };
        return option + message.substring(colon);
    }
}
