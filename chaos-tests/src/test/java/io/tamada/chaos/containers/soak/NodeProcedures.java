package io.tamada.chaos.containers.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// The manual's procedures for the nodes of a cluster.
final class NodeProcedures {

    private final SoakLab lab;
    private final SoakOperator operator;
    private final SoakApplication application;
    private final boolean pools;

    NodeProcedures(SoakLab lab, SoakOperator operator, SoakApplication application, boolean pools) {
        this.lab = lab;
        this.operator = operator;
        this.application = application;
        this.pools = pools;
    }

    void createCluster() {
        SoakMachine first = lab.newMachine();
        first.run(
                "tamada setup --yes --bin-dir /usr/lib/postgresql/%d/bin%s"
                        .formatted(SoakLab.FIRST_MAJOR, pools ? " --pooling" : ""));
        lab.nodes.add(first);
        join("tamada node join-command");
        join("tamada node join-command");
        operator.recover(false);
        first.run("tamada backup setup --to /mnt/backup --yes && tamada db create shop");
        assertThat(primary().sql(SoakApplication.PROBE_LOGIN).output()).isEmpty();
        application.configure(first);
    }

    SoakMachine primary() {
        return lab.nodes.stream().filter(SoakMachine::isPrimary).findFirst().orElseThrow();
    }

    /// Updates the standbys and then the primary. Versions are mixed during a switchover.
    void update(Path deb) {
        lab.useForNewMachines(deb);
        Set<SoakMachine> updated = new HashSet<>();
        while (updated.size() < lab.nodes.size()) {
            List<SoakMachine> left =
                    lab.nodes.stream().filter(it -> !updated.contains(it)).toList();
            SoakMachine node =
                    left.stream().filter(it -> !it.isPrimary()).findFirst().orElse(left.getFirst());
            node.bare.copy(deb, "/tamada.deb");
            if (operator.interrupts(node, SoakLab.INSTALL)) {
                node.run(SoakLab.INSTALL);
            }
            updated.add(node);
            operator.recover(false);
            if (updated.size() == 1) {
                switchOver();
                operator.recover(false);
            }
        }
    }

    void switchOver() {
        operator.run("tamada switchover --yes");
    }

    void restart() {
        operator.run("tamada restart --rolling --yes");
    }

    void reinitialize() {
        SoakMachine standby =
                lab.nodes.stream().filter(it -> !it.isPrimary()).findFirst().orElseThrow();
        operator.run(
                "tamada node reinit --yes --wait --member " + standby.name, standby::isPrimary);
    }

    void addNode() {
        join("tamada node join-command");
        reconnect();
    }

    private void join(String printsCommand) {
        SoakMachine machine = lab.newMachine();
        String command = joinCommand(printsCommand);
        List<SoakMachine> probed = new ArrayList<>(lab.nodes);
        probed.add(machine);
        application.probe(probed);
        // An expansion may wait for the next node, so the operator must not wait for its end yet.
        if (operator.interrupts(machine, command + " --yes", this::awaitLeader)
                && !machine.look("systemctl is-enabled tamada").succeeded()) {
            awaitLeader();
            // A token is valid only once.
            machine.run(joinCommand(printsCommand) + " --yes --overwrite");
        }
        lab.nodes.add(machine);
    }

    private void awaitLeader() {
        operator.anyNode().bare.await("tamada list", "Leader +. running");
    }

    private String joinCommand(String printsCommand) {
        SoakMachine desk = operator.anyNode();
        desk.bare.await(printsCommand, "tamada setup");
        return desk.run(printsCommand)
                .lines()
                .filter(it -> it.contains("tamada setup"))
                .findFirst()
                .orElseThrow()
                .strip();
    }

    void removeNode() {
        SoakMachine leaving = operator.anyNode();
        String command = "tamada node remove --yes";
        // The operator must not wait for the node that leaves.
        lab.nodes.remove(leaving);
        if (operator.interrupts(leaving, command)) {
            awaitLeader();
            leaving.bare.await(command + " && echo removed", "removed\n$");
        }
        assertThat(operator.anyNode().run("tamada list; tamada node list"))
                .doesNotContain(leaving.name + " ");
        lab.discard(leaving);
        reconnect();
    }

    /// The advice of `tamada doctor` has to remove the lost node.
    void replaceNode(SoakFaults faults) {
        faults.destroy(operator.anyNode());
        application.awaitCommit();
        // A second failure would exceed what the cluster tolerates.
        operator.beginStep(operator.random(), 0);
        join("tamada node join-command");
        operator.recover(true);
        reconnect();
    }

    void shrink() {
        SoakMachine kept = operator.anyNode();
        List<SoakMachine> leaving = lab.nodes.stream().filter(it -> it != kept).toList();
        String command =
                "tamada shrink --yes --to %d --keep %s".formatted(pools ? 1 : 0, kept.name);
        BooleanSupplier isAlone = () -> SoakOperator.json(kept, "tamada list").size() == 1;
        // The operator must not wait for the nodes that have left.
        if (operator.interrupts(kept, command, () -> {})) {
            operator.endOperations();
            if (!isAlone.getAsBoolean()) {
                operator.recover(false);
                kept.run(command);
            }
        }
        leaving.forEach(lab::discard);
        reconnect();
    }

    void grow() {
        operator.anyNode()
                .run(
                        "tamada expand ha --synchronous quorum --yes --no-wait --names "
                                + lab.nextTwoNames());
        while (lab.nodes.size() < 3) {
            join("tamada expand join-command");
        }
        reconnect();
        assertThat(operator.anyNode().run("tamada expand")).containsPattern("Stage: +3,");
    }

    /// The URL names the nodes, so the application needs a new one.
    private void reconnect() {
        operator.recover(false);
        application.probe(lab.nodes);
        application.configure(operator.anyNode());
    }
}
