package io.tamada.features.rotation;

import io.tamada.command.AnyCluster;
import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.command.CommandGroup;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DcsSubcommand;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.HelpGroup;
import io.tamada.command.MemberApi;
import io.tamada.command.NodeOnly;
import io.tamada.command.TextTable;
import io.tamada.config.DcsSettings;
import io.tamada.config.RotatedAccount;
import io.tamada.config.Secret;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.operations.command.DryRunOption;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.features.operations.command.OperationClient;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.node.NodeSecret;
import io.tamada.rest.api.RevealsPassword;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The command `tamada rotate`.
@HelpGroup(CommandGroup.CONFIGURE)
@AnyCluster
@Command(
        name = "rotate",
        description = {
            "Change the password of the replication role, the superuser or the REST API, or the cluster secret, on all members.",
            "No session is ended. Without an argument, it shows when the passwords were last changed."
        },
        subcommands = {RotateSecretCommand.class, RotateCommand.ShowPassword.class},
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada rotate replication",
            "  tamada rotate secret",
            "  tamada rotate show superuser"
        })
final class RotateCommand extends DcsCommand {

    private static final String ACCOUNT_HELP = "The login: replication, superuser or api.";

    @Parameters(arity = "0..1", paramLabel = "ACCOUNT", description = ACCOUNT_HELP)
    private @Nullable String name;

    @Mixin private NoWaitOption noWait = new NoWaitOption();

    @Mixin private DryRunOption dryRun = new DryRunOption();
    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    /// The names of the logins are accepted in capitals, so `SECRET` is accepted too.
    @Spec
    void ignoreCase(CommandSpec command) {
        command.subcommandsCaseInsensitive(true);
    }

    private static RotatedAccount account(String name) throws CommandException {
        RotatedAccount account = RotationOperation.account(name);
        if (account == null) {
            throw CommandException.usage(
                    "ACCOUNT: found %s, expected replication, superuser, api or secret"
                            .formatted(
                                    name.matches("[A-Za-z]{1,15}")
                                            ? "'" + name + "'"
                                            : "other text"));
        }
        return account;
    }

    @Override
    public void run(DcsOptions options) throws CommandException {
        RotatedAccount account = name == null ? null : account(name);
        DcsSettings settings = options.settings();
        ClusterView view = DcsOptions.readExisting(settings, namedCluster());
        if (account != null) {
            PlanResult plan = RotationOperation.plan(account, view);
            DryRunOption.ClientOpener cluster =
                    () -> new OperationClient(settings, namedCluster(), output.progress(this));
            if (dryRun.shows(this, output, plan, cluster)) {
                return;
            }
            try (var client = cluster.connect()) {
                client.run(
                        RotationOperation.KIND,
                        RotationOperation.parameters(account),
                        plan,
                        noWait);
            }
        }
        if (account == null || !output.isForPeople()) {
            printStatus(new ApiClient(new MemberApi(settings)), view);
        }
    }

    /// Returns the document of every member that responds, by the member's name.
    static <T> Map<String, T> statuses(
            ApiClient api, ClusterView view, String path, Class<T> type, Consumer<String> warn) {
        Map<String, T> members = new TreeMap<>();
        for (Member member : view.members()) {
            switch (api.get(member, path, type)) {
                case ApiResult.Succeeded(var status) -> members.put(member.name().value(), status);
                case ApiResult.Rejected(var problem) ->
                        warn.accept(member.name() + ": " + problem.detail());
                case ApiResult.Unanswered(var reason, _) ->
                        warn.accept(member.name() + ": " + reason);
            }
        }
        return members;
    }

    private void printStatus(ApiClient api, ClusterView view) {
        Map<String, PasswordStatus> members =
                statuses(api, view, PasswordStatus.PATH, PasswordStatus.class, this::warn);
        List<List<String>> rows = new ArrayList<>();
        members.forEach((member, status) -> {
            List<String> row = new ArrayList<>(List.of(member));
            for (RotatedAccount account : RotatedAccount.values()) {
                PasswordStatus.AccountStatus one = status.passwords().get(account.label());
                row.add(
                        one == null || one.changedAt() == null
                                ? "from the file"
                                : one.changedAt().truncatedTo(ChronoUnit.SECONDS).toString());
            }
            rows.add(row);
        });
        var table =
                new TextTable(
                        "", List.of("Member", "Replication", "Superuser", "API"), Set.of(), rows);
        print(output.write(members, table.text()));
    }

    @RevealsPassword
    @NodeOnly
    @Command(
            name = "show",
            description =
                    "Print the password or the cluster secret that this node uses, whether or not it has been rotated.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada rotate show superuser"})
    static final class ShowPassword extends DcsSubcommand {

        @Parameters(
                paramLabel = "ACCOUNT",
                description =
                        "The login (replication, superuser or api), or secret for the cluster secret.")
        private String name = "";

        @Override
        public void run(DcsOptions options) throws CommandException {
            if (name.equalsIgnoreCase("secret")) {
                Secret secret = NodeSecret.inEffect(options.requireAgent(), System.getenv());
                if (secret == null) {
                    throw new CommandException(1, "This member has no cluster secret.");
                }
                print(secret.reveal() + "\n");
                return;
            }
            Secret password = account(name).password(options.requireAgent());
            if (password == null) {
                throw new CommandException(1, "The login %s has no password.".formatted(name));
            }
            print(password.reveal() + "\n");
        }
    }
}
