package io.tamada.cli.query;

import io.tamada.command.ClusterArgument;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.GroupedAs;
import io.tamada.command.MemberRows;
import io.tamada.command.RoleChoice;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.net.HostPort;
import io.tamada.rest.api.Unaudited;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Prints the address of a member's PostgreSQL server.
@Unaudited
@GroupedAs(parent = "cluster", name = "dsn")
@Command(
        name = "dsn",
        description = {
            "Print the host and port of a member's PostgreSQL.",
            "The output is a connection string for psql and other libpq clients. By default it is that of the leader."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada cluster dsn",
            "  tamada cluster dsn --role replica",
            "  tamada cluster dsn --member db2"
        })
public final class DsnCommand extends DcsCommand {

    @Mixin private ClusterArgument clusterArgument = new ClusterArgument();

    @Option(
            names = {"-r", "--role"},
            paramLabel = "ROLE",
            converter = RoleChoice.RoleConverter.class,
            completionCandidates = RoleChoice.RoleCandidates.class,
            description =
                    "Select a member with this role: ${COMPLETION-CANDIDATES}. Default: leader.")
    private @Nullable RoleChoice role;

    @Option(
            names = {"-m", "--member"},
            paramLabel = "MEMBER",
            description =
                    "Select this member. It cannot be combined with --role. Default: the leader.")
    private @Nullable String member;

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        ClusterView view = DcsOptions.read(store.settings(), clusterArgument.name).view();
        Member found = RoleChoice.pick(view, role, member);
        HostPort address =
                found == null ? null : HostPort.ofUrl(found.connUrl(), MemberRows.POSTGRES_PORT);
        if (address == null) {
            throw new DcsOptions.CommandException(1, "Can not find a suitable member");
        }
        print("host=" + address.host() + " port=" + address.port() + "\n");
    }
}
