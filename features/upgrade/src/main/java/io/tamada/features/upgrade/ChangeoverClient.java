package io.tamada.features.upgrade;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.ExitCodes;
import io.tamada.command.MemberApi;
import io.tamada.config.AgentSettings;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.clusters.shared.Changeover;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.features.operations.command.OperationClient;
import io.tamada.features.operations.command.OperationDocument;
import io.tamada.rest.api.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Sends the requests of a changeover to this machine's agent of the host cluster.
///
/// @param options those of the cluster that the command names, which may be a dedicated cluster.
record ChangeoverClient(DcsOptions options) {

    /// The assessment copies the schema of every database.
    private static final Duration TIMEOUT = Duration.ofHours(1);

    private static final String NOT_A_HOST =
            "a changeover needs a cluster that tamada setup has created, and a command on one of its nodes";

    private <T> ApiResult<T> post(String path, Object body, Class<T> type) throws CommandException {
        DcsOptions host = options.host();
        AgentSettings agent = host.agent();
        if (agent == null || agent.tamada().node() == null) {
            return new ApiResult.Unanswered<>(NOT_A_HOST, false);
        }
        return new ApiClient(new MemberApi(host.settings(), TIMEOUT))
                .send(MemberApi.of(agent), "POST", path, body, type);
    }

    /// A request that fails is reported as a finding, because the other method may be possible.
    Changeover.ChangeoverAssessment assess(Changeover.ChangeoverRequest request)
            throws CommandException {
        return switch (post(
                Changeover.ASSESSMENT_PATH, request, Changeover.ChangeoverAssessment.class)) {
            case ApiResult.Succeeded(Changeover.ChangeoverAssessment assessment) -> assessment;
            case ApiResult.Rejected(Problem problem) -> impossible(problem.detail());
            case ApiResult.Unanswered(String reason, _) -> impossible(reason);
        };
    }

    private static Changeover.ChangeoverAssessment impossible(String reason) {
        return new Changeover.ChangeoverAssessment(
                false,
                List.of(new Diagnosis.DoctorFinding(Diagnosis.Grade.FAIL, "cluster", reason, "")));
    }

    /// Starts an operation of the host and, unless `--no-wait` was given, waits for its result.
    ///
    /// @return the latest state of the operation.
    OperationDocument run(
            String kind, Object parameters, NoWaitOption noWait, Consumer<String> progress)
            throws CommandException {
        OperationDocument started =
                switch (post(
                        OperationDocument.PATH,
                        Map.of("kind", kind, "parameters", parameters),
                        OperationDocument.class)) {
                    case ApiResult.Succeeded(OperationDocument operation) -> operation;
                    case ApiResult.Rejected(Problem problem)
                            when problem.detail().startsWith("kind:") ->
                            throw new CommandException(1, NOT_A_HOST);
                    case ApiResult.Rejected(Problem problem) ->
                            throw new CommandException(
                                    problem.status() == 400 ? ExitCodes.BAD_CONFIGURATION : 1,
                                    problem.detail());
                    case ApiResult.Unanswered(String reason, _) ->
                            throw new CommandException(1, reason);
                };
        progress.accept("Started operation %s (%s).\n".formatted(started.id(), kind));
        if (!noWait.waits()) {
            return started;
        }
        progress.accept(
                "It continues if you interrupt this command. To stop it, run: tamada operation cancel %s\n"
                        .formatted(started.id()));
        try (var client = new OperationClient(options.host().settings(), null, progress)) {
            client.await(started.id());
            return client.document(started.id());
        }
    }
}
