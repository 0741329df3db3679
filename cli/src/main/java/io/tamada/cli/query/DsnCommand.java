package io.tamada.cli.query;

import io.tamada.command.MemberRows;
import io.tamada.command.RoleChoice;
import io.tamada.command.StoreCommand;
import io.tamada.command.StoreOptions;
import io.tamada.config.StoreSettings;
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
public final class DsnCommand extends StoreCommand {

    @Parameters(arity = "0..1", paramLabel = "CLUSTER", description = "Default: scope of the file.")
    private @Nullable String scope;

    @Option(
            names = {"-r", "--role"},
            converter = RoleChoice.Converter.class,
            completionCandidates = RoleChoice.Words.class,
            description = "Of any member with this role: ${COMPLETION-CANDIDATES}.")
    private @Nullable RoleChoice role;

    @Option(
            names = {"-m", "--member"},
            paramLabel = "MEMBER",
            description = "Of this member.")
    private @Nullable String member;

    @Override
    public void run(StoreOptions store) throws StoreOptions.Failure {
        StoreSettings settings = store.settings();
        Member found =
                RoleChoice.pick(
                        StoreOptions.read(settings, StoreOptions.scope(scope, settings)).view(),
                        role,
                        member);
        HostPort address =
                found == null ? null : HostPort.ofUrl(found.connUrl(), MemberRows.POSTGRES_PORT);
        if (address == null) {
            throw new StoreOptions.Failure(1, "Can not find a suitable member");
        }
        print("host=" + address.host() + " port=" + address.port() + "\n");
    }
}
