package io.tamada.cli.change;

import io.tamada.command.ClusterArgument;
import io.tamada.command.ControlCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.GroupedAs;
import io.tamada.command.MemberApi;
import io.tamada.command.StandbyPromotion;
import io.tamada.command.TimeArgument;
import io.tamada.command.WatchOptions;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.platform.runtime.Deadline;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Turns a cluster into a standby cluster, or promotes a standby cluster.
public abstract class ClusterRoleCommand extends ControlCommand {

    private static final Duration COMPLETION_TIMEOUT = Duration.ofMinutes(10);

    @Mixin private ClusterArgument clusterArgument = new ClusterArgument();

    private final String verb;
    private final MemberRole wanted;

    /// @param verb the verb for messages, without its final `e`.
    /// @param wanted the role of the leader after the change.
    ClusterRoleCommand(String verb, MemberRole wanted) {
        this.verb = verb;
        this.wanted = wanted;
    }

    @GroupedAs(parent = "cluster", name = "demote")
    @Command(
            name = "demote-cluster",
            description = {
                "Turn the cluster into a standby cluster.",
                "The cluster becomes read-only and replicates from a remote server or a WAL archive. At least one of --host, --port and --restore-command is required."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tamada cluster demote --host 198.51.100.11 --port 5432"})
    public static final class Demote extends ClusterRoleCommand {

        @Option(
                names = {"--host"},
                paramLabel = "HOST",
                description = "Host of the remote server to replicate from.")
        private @Nullable String host;

        @Option(
                names = {"--port"},
                paramLabel = "PORT",
                description = "Port of the remote server to replicate from. Default: 5432.")
        private @Nullable Integer port;

        @Option(
                names = {"--restore-command"},
                paramLabel = "COMMAND",
                description =
                        "Shell command that fetches WAL from an archive, like PostgreSQL's restore_command. Default: none.")
        private @Nullable String restoreCommand;

        @Option(
                names = {"--primary-slot-name"},
                paramLabel = "SLOT",
                description = "Replication slot to use on the remote server. Default: none.")
        private @Nullable String slot;

        Demote() {
            super("demot", MemberRole.STANDBY_LEADER);
        }

        @Override
        public void run(DcsOptions store) throws DcsOptions.CommandException {
            if (host == null && port == null && restoreCommand == null) {
                throw new DcsOptions.CommandException(
                        1, "At least --host, --port or --restore-command should be specified");
            }
            Map<String, @Nullable Object> part = new LinkedHashMap<>();
            part.put("host", host);
            part.put("port", port);
            part.put("primary_slot_name", slot);
            part.put("restore_command", restoreCommand);
            part.values().removeAll(Collections.singleton(null));
            change(store, part, /* dryRun= */ false);
        }
    }

    @GroupedAs(parent = "cluster", name = "promote")
    @Command(
            name = "promote-cluster",
            description = {
                "Promote a standby cluster, so that it accepts writes.",
                "The cluster stops replicating from the remote server, and its standby leader becomes a primary."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tamada cluster promote"})
    public static final class Promote extends ClusterRoleCommand {

        @Option(
                names = "--dry-run",
                description = "Only show what the promotion may lose, and change nothing.")
        private boolean dryRun;

        Promote() {
            super("promot", MemberRole.PRIMARY);
        }

        @Override
        public void run(DcsOptions store) throws DcsOptions.CommandException {
            change(store, null, dryRun);
        }
    }

    /// @param standby the new value of `standby_cluster`, or null to remove it.
    void change(DcsOptions store, @Nullable Map<String, ?> standby, boolean dryRun)
            throws DcsOptions.CommandException {
        ClusterContext place = place(store, clusterArgument.name);
        String conflict =
                Dependencies.of(place.view())
                        .conflict(
                                ClusterResource.ROLE, "The cluster cannot be %sed".formatted(verb));
        if (conflict != null) {
            throw new DcsOptions.CommandException(1, conflict);
        }
        Member leader = place.leader();
        if (leader == null) {
            throw new DcsOptions.CommandException(
                    1, "Cluster has no leader, " + verb + "ion is not possible");
        }
        if (leader.role() == wanted) {
            throw new DcsOptions.CommandException(1, "Cluster is already in the required state");
        }
        showTopology(place);
        String warning = standby == null ? StandbyPromotion.warning(place.view()) : null;
        if (warning != null) {
            print("Warning: " + warning + "\n");
        }
        if (dryRun) {
            print("This was a dry run. Nothing was changed.\n");
            return;
        }
        confirm(
                "Are you sure you want to %se %s cluster?".formatted(verb, place.scope()),
                "Aborted cluster " + verb + "ion");
        Map<String, @Nullable Object> patch = new HashMap<>();
        patch.put("standby_cluster", standby);
        MemberApi.MemberApiResponse answer =
                place.api().send(leader, "PATCH", "/config", ApiJson.text(patch));
        if (answer.status() != 200) {
            throw new DcsOptions.CommandException(
                    1,
                    "Failed to %se %s cluster: /config PATCH status code=%d, (%s)"
                            .formatted(verb, place.scope(), answer.status(), answer.text()));
        }
        await(place, leader);
        printTable(place);
    }

    private void await(ClusterContext place, Member before) throws DcsOptions.CommandException {
        Deadline deadline = Deadline.after(COMPLETION_TIMEOUT);
        while (!deadline.hasPassed()) {
            ClusterView view = place.refresh();
            if (isDone(view, before, wanted)) {
                print(TimeArgument.stamp() + " cluster is successfully " + verb + "ed\n");
                return;
            }
            print(TimeArgument.stamp() + " " + describeState(view, before) + "\n");
            if (!WatchOptions.slept(1)) {
                return;
            }
        }
        throw new DcsOptions.CommandException(
                1,
                "the cluster is not yet "
                        + verb
                        + "ed after "
                        + COMPLETION_TIMEOUT.toMinutes()
                        + " min");
    }

    /// Whether the leader has the wanted role and, after a demotion, the former leader runs again.
    static boolean isDone(ClusterView view, Member before, MemberRole wanted) {
        Member leader = view.leaderMember();
        if (leader == null || leader.role() != wanted || leader.state() != MemberState.RUNNING) {
            return false;
        }
        Member former = view.member(before.name());
        return wanted == MemberRole.PRIMARY
                || (former != null && former.state() == MemberState.RUNNING);
    }

    private static String describeState(ClusterView view, Member before) {
        Member leader = view.leaderMember();
        StringBuilder text = new StringBuilder("cluster is unlocked: ");
        text.append(view.leader() == null ? "True" : "False");
        text.append(", leader role: ");
        text.append(leader == null ? "None" : leader.role().text());
        text.append(", leader state: ");
        text.append(leader == null ? "None" : "'" + leader.state().text() + "'");
        Member former = view.member(before.name());
        if (leader != null && former != null && !leader.name().equals(before.name())) {
            text.append(", previous leader state: '").append(former.state().text()).append('\'');
        }
        return text.toString();
    }
}
