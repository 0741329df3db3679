package io.tamada.cli.change;

import io.tamada.command.DcsOptions;
import io.tamada.command.GroupedAs;
import io.tamada.command.MemberApi;
import io.tamada.command.MembersCommand;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.member.Member;
import java.util.List;
import picocli.CommandLine.Command;

/// Makes agents reload their configuration files.
@GroupedAs(parent = "config", name = "reload")
@Command(
        name = "reload",
        description = "Make the agents reload their configuration files.",
        footerHeading = "%nExamples:%n",
        footer = {"  tamada config reload", "  tamada config reload --member db2 --yes"})
public final class ReloadCommand extends MembersCommand {

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        ClusterContext place = place(store);
        List<Member> members = members(place);
        confirm("reload", members);
        ClusterConfig config = place.view().config();
        long within = (config == null ? ClusterConfig.DEFAULTS : config).loopWait().toSeconds();
        boolean good = true;
        for (Member member : members) {
            MemberApi.MemberApiResponse answer = place.api().send(member, "POST", "/reload", "{}");
            good &= answer.isSuccess();
            print(
                    switch (answer.status()) {
                                case 200 -> "No changes to apply on member " + member.name();
                                case 202 ->
                                        ("Reload request received for member %s and will be"
                                                        + " processed within %d seconds")
                                                .formatted(member.name(), within);
                                default -> failed("reload", member, answer);
                            }
                            + "\n");
        }
        if (!good) {
            throw new DcsOptions.CommandException(1, "reload failed on some members");
        }
    }
}
