package io.tamada.cli.doctor;

import io.tamada.command.MemberApi;
import io.tamada.config.AgentSettings;
import io.tamada.core.member.Member;
import io.tamada.core.text.Quoting;
import io.tamada.features.api.Diagnosis;
import io.tamada.node.AgentExitRecord;
import io.tamada.node.DepartureFiles;

/// Reports why the agent of this node does not run: the node has left its cluster, or the agent has
/// exited with an error.
final class AgentExitCheck {

    private AgentExitCheck() {}

    static void run(Diagnosis diagnosis, AgentSettings agent, MemberApi api) {
        if (DepartureFiles.of(agent).whyNotStart() != null) {
            diagnosis.warn(
                    "agent on this node",
                    "this node has left its cluster, so the other checks may use outdated addresses",
                    "run tamada doctor on a node of the cluster instead");
            return;
        }
        AgentExitRecord.FailedExit exit = AgentExitRecord.read(agent);
        if (exit == null) {
            return;
        }
        String url =
                "%s://%s/patroni"
                        .formatted(
                                agent.rest().tls() == null ? "http" : "https",
                                agent.rest().connectAddress());
        // An agent that fails at every start responds to other requests for a moment.
        if (!api.get(Member.at(agent.name(), url), "/why").isSuccess()) {
            diagnosis.fail(
                    "agent on this node",
                    Quoting.printable(
                            "exited at %s with code %d: %s"
                                    .formatted(exit.time(), exit.code(), exit.error())),
                    "correct that cause, and start the agent");
        }
    }
}
