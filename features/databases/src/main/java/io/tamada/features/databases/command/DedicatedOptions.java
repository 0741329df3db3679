package io.tamada.features.databases.command;

import io.tamada.command.ApiResult;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DedicatedFiles;
import io.tamada.command.DocumentFormatOption;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.clusters.shared.DedicatedSettings;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.features.databases.model.DatabaseRequest;
import io.tamada.features.databases.report.DatabaseSummary;
import io.tamada.features.operations.command.DryRunOption;
import io.tamada.features.operations.command.OperationDocument;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Problem;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/// The options with which `tamada db create` creates a cluster for the database.
final class DedicatedOptions {

    private static final String NOT_A_HOST =
            "Only a cluster that tamada setup or tamada demo --clusters has created can have dedicated databases, and a dedicated cluster cannot have any.";

    @Option(
            names = "--dedicated",
            description =
                    "Create a dedicated cluster for the database. The cluster gets the name of the database, or the name in --cluster. Default: use an existing cluster.")
    private boolean dedicated;

    @Option(
            names = "--plan",
            paramLabel = "PLAN",
            description =
                    "With --dedicated, the limits for memory and CPU: small, medium, large, or a plan from tamada.clusters.plans. Default: small.")
    private @Nullable String plan;

    @Option(
            names = "--version",
            paramLabel = "MAJOR",
            description =
                    "With --dedicated, the major version of PostgreSQL. Default: that of the host cluster.")
    private @Nullable Integer version;

    @Option(
            names = "--nodes",
            paramLabel = "COUNT",
            description =
                    "With --dedicated, the number of machines that get a node. Default: all, but at most 3.")
    private @Nullable Integer nodes;

    @Mixin private DryRunOption dryRun = new DryRunOption();

    /// @throws CommandException if options for a cluster are given without `--dedicated`.
    boolean isWanted() throws CommandException {
        if (!dedicated && (plan != null || version != null || nodes != null)) {
            throw CommandException.usage(
                    "options: found --plan, --version or --nodes, expected --dedicated with them");
        } else if (!dedicated && dryRun.isGiven()) {
            throw CommandException.usage(
                    "--dry-run: found it alone, expected it only with --dedicated");
        }
        return dedicated;
    }

    /// Makes those checks of the host's agent that need no reports from the machines.
    private void check(DcsOptions options, String cluster) throws CommandException {
        Path file = options.place();
        if (file != null && DedicatedFiles.isMarked(file)) {
            throw new CommandException(1, NOT_A_HOST);
        }
        ClusterConfig config = DcsOptions.read(options.settings(), null).view().config();
        String problem = DedicatedSettings.of(config).problem(plan, version, nodes);
        if (problem != null) {
            throw CommandException.usage(problem);
        }
        AgentSettings agent = options.agent();
        if (agent != null && DatabaseClient.isOfHost(options, agent, cluster)) {
            throw new CommandException(1, "A cluster named %s already exists.".formatted(cluster));
        }
    }

    /// Creates the cluster and the database, unless an earlier command has done so.
    ///
    /// @return the name of the cluster; null after a dry run.
    @Nullable String create(
            DbSubcommand command,
            DcsOptions options,
            DatabaseRequest request,
            VariableFormat format)
            throws CommandException {
        String named = command.cluster();
        Consumer<String> progress = text -> command.note(text.stripTrailing());
        var output = DocumentFormatOption.of(format == VariableFormat.JSON);
        String cluster = named == null ? request.name().toLowerCase(Locale.ROOT) : named;
        var _ = request.checked();
        if (!DedicatedFiles.isName(cluster)) {
            throw CommandException.usage(
                    "--cluster: found no usable name for the cluster, expected "
                            + DedicatedFiles.EXPECTED_NAME);
        } else if (Boolean.TRUE.equals(request.adopt())) {
            throw CommandException.usage(
                    "options: found --adopt and --dedicated, expected only one of them");
        }
        var client = new DatabaseClient(options, null);
        List<DatabaseSummary> namesakes =
                client.list().databases().stream()
                        .filter(it -> it.name().equals(request.name()))
                        .toList();
        for (DatabaseSummary existing : namesakes) {
            if (existing.dedicated() && (named == null || existing.cluster().equals(named))) {
                String effect =
                        "Keep the dedicated cluster %s, which has the database already."
                                .formatted(existing.cluster());
                return dryRun.shows(command, output, effect) ? null : existing.cluster();
            }
        }
        if (named == null && !namesakes.isEmpty()) {
            throw CommandException.usage(
                    "database: found '%s', which exists in the cluster %s, expected a new name"
                            .formatted(request.name(), namesakes.getFirst().cluster()));
        }
        String effect =
                "Create the dedicated cluster %s, and the database %s in it."
                        .formatted(cluster, request.name());
        if (dryRun.isGiven()) {
            check(options, cluster);
        }
        if (dryRun.shows(command, output, effect)) {
            return null;
        }
        ObjectNode parameters =
                ApiJson.MAPPER
                        .createObjectNode()
                        .put("name", cluster)
                        .put("version", version)
                        .put("plan", plan)
                        .put("nodes", nodes)
                        .put("database", request.name())
                        .put("owner", request.owner());
        request.extensionNames().forEach(parameters.putArray("extensions")::add);
        ApiResult<OperationDocument> started =
                client.attempt(
                        "POST",
                        OperationDocument.PATH,
                        Map.of(
                                "kind",
                                HostedClusters.CREATE_DATABASE,
                                "parameters",
                                parameters.removeNulls()),
                        OperationDocument.class);
        if (started instanceof ApiResult.Rejected(Problem problem)
                && problem.detail().startsWith("kind:")) {
            throw new CommandException(1, NOT_A_HOST);
        }
        String id = DatabaseClient.value(started).id();
        progress.accept(
                "Started operation %1$s. It continues if you interrupt this command. To stop it, run: tamada operation cancel %1$s\n"
                        .formatted(id));
        client.await(id, progress);
        return cluster;
    }
}
