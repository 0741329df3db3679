package io.tamada.features.topology.command;

import io.tamada.command.CommandGroup;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.HelpGroup;
import io.tamada.features.topology.plan.TopologyRequest;
import io.tamada.features.topology.plan.TopologyRequestBuilder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `tamada shrink`.
@HelpGroup(CommandGroup.NODES)
@Command(
        name = "shrink",
        description = {
            "Return the cluster to a lower stage.",
            "From stage 3 (high availability), automatic failover is disabled and one replica is kept. From stage 2 (read replicas), the replicas and HAProxy are removed. From stage 1 (connection pooling), pooling ends after a grace period."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada shrink --dry-run", "  tamada shrink --to 0 --keep db1"})
public final class ShrinkCommand extends ChangeCommand {

    @Option(
            names = "--to",
            paramLabel = "STAGE",
            description =
                    "Stage afterward: 0 (a single server), 1 (connection pooling) or 2 (read replicas). Default: the next lower stage.")
    private @Nullable Integer stage;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description =
                    "Number of replicas to keep. Without --to, two or more replicas keep high availability. Default: 1 at stage 2.")
    private @Nullable Integer replicas;

    @Option(
            names = "--keep",
            paramLabel = "NODE",
            description =
                    "Node that is the primary afterward, which may need a switchover. Default: the present leader.")
    private @Nullable String keep;

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            description =
                    "Time for which the poolers keep running when pooling is removed. Default: 1h.")
    private @Nullable String grace;

    @Override
    TopologyRequest request() throws CommandException {
        boolean keepsNone = replicas != null && replicas == 0;
        return TopologyRequestBuilder.builder(TopologyRequest.of(TopologyRequest.SHRINK))
                .toStage(keepsNone && (stage == null || stage == 2) ? Integer.valueOf(1) : stage)
                .count(keepsNone ? null : replicas)
                .keep(keep)
                .graceSeconds(seconds("--grace", grace))
                .build();
    }
}
