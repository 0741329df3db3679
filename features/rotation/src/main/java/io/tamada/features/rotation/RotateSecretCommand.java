package io.tamada.features.rotation;

import io.tamada.command.AnyCluster;
import io.tamada.command.ApiClient;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DcsSubcommand;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.MemberApi;
import io.tamada.command.NodeOnly;
import io.tamada.command.TextTable;
import io.tamada.command.YesOption;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.operations.command.DryRunOption;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.features.operations.command.OperationClient;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command `tamada rotate secret`.
@NodeOnly
@AnyCluster
@Command(
        name = "secret",
        description = {
            "Replace the cluster secret and the CA without an outage.",
            "The nodes trust the previous and the new CA until you run the command again with --finish."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada rotate secret", "  tamada rotate secret --finish"})
final class RotateSecretCommand extends DcsSubcommand {

    private static final String AFTER_START =
            """

            Next steps:
              1. Give every client and proxy that verifies the nodes the output of `tamada access ca-certificate`.
                 It contains both CA certificates.
              2. Run `tamada access ca-certificate --publish` on every node, for the clients that run there.
              3. Run `tamada rotate secret --finish`.
            """;

    private static final String AFTER_FINISH =
            """

            Next steps:
              1. Store the output of `tamada rotate show secret` in a safe place, and keep the previous secret
                 as long as you keep backups that were made with it. If the cluster has backups, your recovery sheet
                 is now outdated. Replace it with the output of `tamada backup recovery-sheet --show-secrets`.
              2. Remove the previous CA: give clients the output of `tamada access ca-certificate` again, and run
                 `tamada access ca-certificate --publish` on every node.
              3. If the previous secret has leaked, also run `tamada rotate` for superuser, replication and api,
                 run `tamada db rotate` for each database, and replace the S3 keys.
            """;

    private static final String CONTAINER_AFTER_START =
            """

            If the containers have TLS_ENABLED, give the output of `tamada access ca-certificate` to every client that
            verifies them. Then run `tamada rotate secret --finish`.
            """;

    private static final String CONTAINER_AFTER_FINISH =
            """

            Next steps:
              1. Set CLUSTER_SECRET to the output of `tamada rotate show secret`. A container with a new volume
                 cannot join without it. Keep the previous secret as long as you keep backups that were made with it.
                 If the cluster has backups, your recovery sheet is now outdated. Replace it with the output of
                 `tamada backup recovery-sheet --show-secrets`.
              2. If the previous secret has leaked, also run `tamada rotate` for superuser, replication and api,
                 run `tamada db rotate` for each database, and replace the S3 keys.
            """;

    @Option(
            names = "--finish",
            description =
                    "Switch to the new secret, and stop trusting the previous CA. Clients that lack the new CA certificate can no longer connect. Default: start a rotation.")
    private boolean finish;

    @Option(names = "--cancel", description = "Discard the new secret. Default: start a rotation.")
    private boolean cancel;

    @Option(
            names = "--status",
            description = "Only show how far each member has come. Default: start a rotation.")
    private boolean status;

    @Mixin private NoWaitOption noWait = new NoWaitOption();

    @Mixin private DryRunOption dryRun = new DryRunOption();

    @Mixin private YesOption yes = new YesOption();
    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    @Override
    public void run(DcsOptions options) throws CommandException {
        if (Stream.of(finish, cancel, status).filter(given -> given).count() > 1) {
            throw CommandException.usage(
                    "--finish, --cancel and --status: found several, expected at most one");
        }
        DcsSettings settings = options.settings();
        String scope = DcsOptions.existingScope(namedCluster(), settings);
        if (!status) {
            SecretRotationPlan plan =
                    finish
                            ? SecretRotationPlan.FINISH
                            : cancel ? SecretRotationPlan.CANCEL : SecretRotationPlan.START;
            Consumer<String> progress = output.progress(this);
            DryRunOption.ClientOpener cluster =
                    () -> new OperationClient(settings, scope, progress);
            if (dryRun.shows(this, output, plan.planned(), cluster)) {
                return;
            } else if (finish) {
                yes.requireOnTerminal(
                        this,
                        "Clients that lack the new CA certificate can no longer connect. Continue?");
            }
            try (var client = cluster.connect()) {
                client.run(SecretRotationPlan.KIND, plan.parameters(), plan.planned(), noWait);
            }
            if (noWait.waits()) {
                progress.accept(nextSteps(plan, options.agent()));
            }
        }
        if (status || !output.isForPeople()) {
            printStatus(settings, DcsOptions.read(settings, scope).view());
        }
    }

    private static String nextSteps(SecretRotationPlan plan, @Nullable AgentSettings agent) {
        boolean isContainer = agent != null && agent.tamada().node() == null;
        return switch (plan) {
            case START -> isContainer ? CONTAINER_AFTER_START : AFTER_START;
            case FINISH -> isContainer ? CONTAINER_AFTER_FINISH : AFTER_FINISH;
            case CANCEL -> "";
        };
    }

    private void printStatus(DcsSettings settings, ClusterView view) throws CommandException {
        Map<String, ClusterSecretStatus> members =
                RotateCommand.statuses(
                        new ApiClient(new MemberApi(settings)),
                        view,
                        ClusterSecretStatus.PATH,
                        ClusterSecretStatus.class,
                        this::warn);
        List<List<String>> rows = new ArrayList<>();
        members.forEach((member, one) ->
                rows.add(
                        List.of(
                                member,
                                describe(one),
                                Objects.requireNonNullElse(one.outdatedCaFile(), ""),
                                Objects.requireNonNullElse(one.problem(), ""))));
        var table =
                new TextTable(
                        "",
                        List.of("Member", "Secret", "Outdated CA file", "Problem"),
                        Set.of(),
                        rows);
        print(output.write(members, table.text()));
    }

    private static String describe(ClusterSecretStatus member) {
        return switch (Objects.requireNonNullElse(member.phase(), "")) {
            case "announced" -> "previous; the new CA is trusted too";
            case "switched" -> "new; the previous CA is trusted too";
            case "retired" ->
                    "rotated at "
                            + Instant.ofEpochMilli(member.generation())
                                    .truncatedTo(ChronoUnit.SECONDS);
            case "withdrawn" -> "unchanged; the last rotation was canceled";
            default -> member.managed() ? "as configured" : "none";
        };
    }
}
