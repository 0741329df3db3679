package io.tamada.cli.doctor;

import io.tamada.command.MemberApi;
import io.tamada.config.AgentSettings;
import io.tamada.core.member.Member;
import io.tamada.core.text.Quoting;
import io.tamada.features.api.Diagnosis;
import io.tamada.node.AgentExitRecord;

/// Reports the error with which the agent of this node has exited, unless it runs again.
final class AgentExitCheck {

    private AgentExitCheck() {}

    static void run(Diagnosis diagnosis, AgentSettings agent, MemberApi api) {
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
