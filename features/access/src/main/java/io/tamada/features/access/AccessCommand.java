package io.tamada.features.access;

import io.tamada.command.AnyCluster;
import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.command.CommandGroup;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.HelpGroup;
import io.tamada.command.MemberApi;
import io.tamada.command.OperatorIdentity;
import io.tamada.command.RemoteCluster;
import io.tamada.command.RemoteCluster.ClientDescription;
import io.tamada.command.StoreConnection;
import io.tamada.command.TextTable;
import io.tamada.command.TimeArgument;
import io.tamada.command.YesOption;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.dcs.ClusterKeys;
import io.tamada.features.access.TokenDocument.TokenList;
import io.tamada.rest.api.Problem;
import io.tamada.rest.api.Unaudited;
import io.tamada.rest.control.TimestampParser;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `tamada access` and its subcommands. On a node they use etcd, so they need no password.
@HelpGroup(CommandGroup.CONFIGURE)
@Unaudited
@Command(
        name = "access",
        description = {
            "Create, list and revoke the tokens of operators.",
            "A token works in the REST API, in the dashboard, and in commands on other machines, which read TAMADA_URL and TAMADA_TOKEN. Without a subcommand, the tokens are listed."
        },
        synopsisSubcommandLabel = "[COMMAND]",
        subcommands = {
            AccessCommand.CreateToken.class,
            AccessCommand.ListTokens.class,
            AccessCommand.RevokeToken.class
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada access create ann --role operator --expires 90d",
            "  tamada access list"
        })
public final class AccessCommand extends DcsCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    @Override
    public void run(DcsOptions store) throws CommandException {
        DcsSettings settings = store.settings();
        List<TokenDocument> tokens = list(settings, DcsOptions.scope(null, settings));
        print(output.write(tokens, table(tokens)));
    }

    private interface TokenWork<T> {
        T run(AccessTokenStore tokens) throws IOException;
    }

    private static <T> T inEtcd(DcsSettings settings, String scope, TokenWork<T> work)
            throws CommandException {
        try (StoreConnection etcd = StoreConnection.open(settings)) {
            return work.run(
                    new AccessTokenStore(
                            etcd.kv(), new ClusterKeys(settings.namespace(), scope), TIMEOUT));
        } catch (IOException failure) {
            throw CommandException.ofStore(
                    "The request to etcd has failed: " + failure.getMessage());
        }
    }

    private static List<TokenDocument> list(DcsSettings settings, String scope)
            throws CommandException {
        return settings.isRemote()
                ? RemoteCluster.send(settings, "GET", TokenDocument.PATH, null, TokenList.class)
                        .tokens()
                : inEtcd(settings, scope, AccessTokenStore::documents);
    }

    private static String table(List<TokenDocument> tokens) {
        if (tokens.isEmpty()) {
            return "There are no tokens. Create one with: tamada access create NAME --role ROLE\n";
        }
        List<List<String>> rows =
                tokens.stream()
                        .map(it ->
                                List.of(
                                        it.name(),
                                        it.role(),
                                        expiry(it),
                                        AuditCommand.localTime(it.createdAt()),
                                        it.createdBy()))
                        .toList();
        return new TextTable(
                        "",
                        List.of("Name", "Role", "Expires", "Created", "Created by"),
                        Set.of(),
                        rows)
                .text();
    }

    private static String expiry(TokenDocument token) {
        Instant end = token.expiresAt();
        return end == null
                ? "never"
                : AuditCommand.localTime(end)
                        + (token.hasExpired(Instant.now()) ? " (expired)" : "");
    }

    @AnyCluster
    abstract static class AccessSubcommand extends DcsCommand {

        abstract void run(DcsSettings settings, String scope, ClusterView view)
                throws CommandException;

        @Override
        public void run(DcsOptions store) throws CommandException {
            DcsSettings settings = store.settings();
            String scope = DcsOptions.scope(namedCluster(), settings);
            run(settings, scope, DcsOptions.readExisting(settings, scope));
        }
    }

    @Command(
            name = "create",
            description = {
                "Create a token, and print it once.",
                "Only the token is written to standard output."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada access create ann --role operator --expires 90d",
                "  tamada access create prometheus --role viewer"
            })
    static final class CreateToken extends AccessSubcommand {

        @Parameters(
                paramLabel = "NAME",
                description = "Name of the person or program, which the audit log shows.")
        private String name = "";

        @Option(
                names = "--role",
                required = true,
                paramLabel = "ROLE",
                description =
                        "Role of the token: viewer reads the status and metrics; operator also switches over, restarts, backs up and reads logs; admin may do everything.")
        private String role = "";

        @Option(
                names = "--expires",
                paramLabel = "TIME",
                description =
                        "How long the token is valid, such as 12h, 90d, 2w or 1y, or the date or time at which it expires, such as 2030-12-31. Default: no limit.")
        private @Nullable String expires;

        @Mixin private DocumentFormatOption output = new DocumentFormatOption();

        @Override
        void run(DcsSettings settings, String scope, ClusterView view) throws CommandException {
            // The member that receives the request does not know the time zone of this command.
            TimestampParser date = expires == null ? null : TimestampParser.parse(expires);
            String end =
                    date == null ? expires : TimeArgument.written(date.in(ZoneId.systemDefault()));
            var request = new TokenRequest(name, role, end);
            TokenDocument created =
                    settings.isRemote()
                            ? RemoteCluster.send(
                                    settings,
                                    "POST",
                                    TokenDocument.PATH,
                                    request,
                                    TokenDocument.class)
                            : inEtcd(
                                    settings,
                                    scope,
                                    tokens -> tokens.create(request, OperatorIdentity.name()));
            String token = Objects.requireNonNull(created.token());
            print(output.write(created, token + "\n"));
            printError(
                    "Created the token %s with the role %s. Expires: %s. It is not shown again."
                            .formatted(created.name(), created.role(), expiry(created)));
            var api =
                    new ApiClient(
                            new MemberApi(
                                    settings.withAuthentication(RemoteCluster.credentials(token))));
            for (Member member : view.members()) {
                switch (api.get(member, ClientDescription.PATH, ClientDescription.class)) {
                    case ApiResult.Succeeded<?> _ -> {}
                    case ApiResult.Rejected<?>(Problem problem) ->
                            warn(
                                    problem.status() == 404
                                                    || problem.code().equals(ApiClient.UNSUPPORTED)
                                            ? "%s accepts no tokens until its agent is updated"
                                                    .formatted(member.name())
                                            : "%s does not accept the token: %s"
                                                    .formatted(member.name(), problem.detail()));
                    case ApiResult.Unanswered<?>(String reason, _) ->
                            warn(
                                    "the token was not tested on %s: %s"
                                            .formatted(member.name(), reason));
                }
            }
        }
    }

    @Unaudited
    @Command(
            name = "list",
            description = "List the tokens, without their secrets.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada access list", "  tamada access list --format json"})
    static final class ListTokens extends AccessSubcommand {

        @Mixin private DocumentFormatOption output = new DocumentFormatOption();

        @Override
        void run(DcsSettings settings, String scope, ClusterView view) throws CommandException {
            List<TokenDocument> tokens = list(settings, scope);
            print(output.write(tokens, table(tokens)));
        }
    }

    @Command(
            name = "revoke",
            description = "Revoke a token. When the command ends, no member accepts it.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada access revoke ann"})
    static final class RevokeToken extends AccessSubcommand {

        @Parameters(paramLabel = "NAME", description = "Name of the token.")
        private String name = "";

        @Mixin private YesOption yes = new YesOption();

        @Override
        void run(DcsSettings settings, String scope, ClusterView view) throws CommandException {
            String checked = TokenRequest.checkedName(name);
            yes.requireOnTerminal(this, "Revoke the token %s permanently?".formatted(checked));
            if (settings.isRemote()) {
                var _ =
                        RemoteCluster.send(
                                settings,
                                "DELETE",
                                TokenDocument.PATH + "/" + checked,
                                null,
                                TokenList.class);
            } else {
                var _ =
                        inEtcd(
                                settings,
                                scope,
                                tokens -> {
                                    tokens.revoke(checked);
                                    return checked;
                                });
            }
            print("Revoked the token %s.\n".formatted(checked));
        }
    }
}
