package io.tamada.cli.change;

import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.FormatOption;
import io.tamada.command.GroupedAs;
import io.tamada.command.MemberRows;
import io.tamada.command.NodeOnly;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.rest.api.Unaudited;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Deletes the keys of a cluster from etcd.
@Unaudited
@NodeOnly
@GroupedAs(parent = "cluster", name = "remove")
@Command(
        name = "remove",
        description = {
            "Delete all keys of a cluster from etcd.",
            "This includes its secret store, its access tokens and its audit log. Stop the agents of the cluster first. The data directories of the members are not touched. The command prompts for the name of the cluster, for a confirmation phrase and, if there is a leader, for its name."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada cluster remove main"})
public final class RemoveCommand extends DcsCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String AWARE = "Yes I am aware";

    @Parameters(
            paramLabel = "CLUSTER",
            description =
                    "Name of the cluster to remove. It is required, even if the configuration file names a cluster.")
    private String scope = "";

    @Mixin private FormatOption output = new FormatOption();

    @Override
    protected boolean acceptsClusterOption() {
        return false;
    }

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        if (scope.replace("/", "").isBlank()) {
            throw DcsOptions.CommandException.usage(
                    "found '" + scope + "', expected the name of one cluster");
        }
        DcsSettings settings = store.settings();
        DcsOptions.Cluster cluster = DcsOptions.read(settings, scope);
        ClusterView view = cluster.view();
        print(new MemberRows(cluster).write(output.format(), false));
        // The agents are stopped, so the operator could not end the operation instead.
        Dependencies.of(view).all().stream()
                .filter(it -> it.resource().kind().isDestroyedWithCluster())
                .findFirst()
                .ifPresent(it -> warn(it.explain("The cluster should not be removed")));
        warn("this also deletes the secret store, the access tokens and the audit log");
        answer(
                "Please confirm the cluster name to remove",
                scope,
                "Cluster names specified do not match");
        answer(
                "You are about to remove all information in DCS for %s, please type: \"%s\""
                        .formatted(scope, AWARE),
                AWARE,
                "You did not exactly type \"" + AWARE + "\"");
        if (view.leader() != null) {
            answer(
                    "This cluster currently is healthy. Please specify the leader name to continue",
                    view.leader().name().value(),
                    "You did not specify the current leader of the cluster");
        }
        DcsOptions.require(
                DcsOptions.query(settings, scope, control -> control.removeCluster(TIMEOUT)));
    }

    private void answer(String question, String expected, String otherwise)
            throws DcsOptions.CommandException {
        if (!dialogue().prompt(question, null).equals(expected)) {
            throw new DcsOptions.CommandException(1, otherwise);
        }
    }
}
