package io.tamada.cli.query;

import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.MemberRows;
import io.tamada.command.RoleChoice;
import io.tamada.config.DcsSettings;
import io.tamada.core.member.Member;
import io.tamada.core.net.HostPort;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Where a member's server listens.
@Command(
        name = "dsn",
        description = "Show the address of a member's server, of the leader's by default.",
        footer = {"", "Example: psql \"$(tamada -c /etc/patroni/config.yml dsn -r replica)\""})
public final class DsnCommand extends DcsCommand {

    @Parameters(arity = "0..1", paramLabel = "CLUSTER", description = "Default: scope of the file.")
    private @Nullable String scope;

    @Option(
            names = {"-r", "--role"},
            converter = RoleChoice.RoleConverter.class,
            completionCandidates = RoleChoice.RoleCandidates.class,
            description = "Of any member with this role: ${COMPLETION-CANDIDATES}.")
    private @Nullable RoleChoice role;

    @Option(
            names = {"-m", "--member"},
            paramLabel = "MEMBER",
            description = "Of this member.")
    private @Nullable String member;

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        DcsSettings settings = store.settings();
        Member found =
                RoleChoice.pick(
                        DcsOptions.read(settings, DcsOptions.scope(scope, settings)).view(),
                        role,
                        member);
        HostPort address =
                found == null ? null : HostPort.ofUrl(found.connUrl(), MemberRows.POSTGRES_PORT);
        if (address == null) {
            throw new DcsOptions.CommandException(1, "Can not find a suitable member");
        }
        print("host=" + address.host() + " port=" + address.port() + "\n");
    }
}
