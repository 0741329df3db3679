package io.tamada.features.databases.command;

import io.tamada.command.ApiResult;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.YesOption;
import io.tamada.features.databases.change.DatabaseRemover;
import io.tamada.features.databases.report.DatabaseDetails;
import io.tamada.features.databases.report.DatabaseDetails.DropStatus;
import io.tamada.features.databases.report.DatabaseSummary;
import io.tamada.features.databases.report.DropRequest;
import io.tamada.features.operations.command.DryRunOption;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.rest.api.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The commands `tamada db drop` and `tamada db undrop`.
final class DropCommands {

    private DropCommands() {}

    @Command(
            name = "drop",
            description = {
                "Disable a database, and drop it after 24 hours.",
                "If the cluster has backups, the database is dropped only after a new backup has succeeded.",
                "A database that was created with --dedicated is dropped together with its cluster."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tamada db drop shop", "  tamada db drop shop --now --yes"})
    static final class DropDatabase extends DbSubcommand.SingleDatabaseCommand {

        private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

        @Option(names = "--now", description = "Drop the database without the delay of 24 hours.")
        private boolean now;

        @Option(
                names = "--no-backup",
                description =
                        "Do not take a backup first. Default: take one if the cluster has backups.")
        private boolean noBackup;

        @Mixin private YesOption.YesOrForceOption yes = new YesOption.YesOrForceOption();

        @Option(
                names = "--confirm",
                paramLabel = "NAME",
                description =
                        "Name of the database or of its cluster, to confirm the drop in a script. If the drop destroys a dedicated cluster, only the name of that cluster is accepted. Default: prompt; without a terminal, only if the drop is immediate or destroys a cluster.")
        private @Nullable String confirmation;

        @Mixin private DryRunOption dryRun = new DryRunOption();
        @Mixin private NoWaitOption noWait = new NoWaitOption();
        @Mixin private DocumentFormatOption output = new DocumentFormatOption();

        @Override
        void run(DatabaseClient client, DcsOptions options) throws CommandException {
            String path = DatabaseClient.path(name, "/drop");
            // An agent of an earlier release accepts any text, and a dry run sends no request to
            // drop.
            if (confirmation != null && !confirmation.equals(name)) {
                String cluster = client.details(name).database().cluster();
                DropRequest.checkConfirmation(
                        confirmation,
                        name,
                        List.of(cluster.isEmpty() ? client.scope() : cluster, client.scope()));
            }
            if (dryRun.isGiven() && dryRun.shows(this, output, effect(client))) {
                return;
            }
            if (!now && confirmation == null) {
                yes.requireOnTerminal(
                        this,
                        "Disable the database %s now, and drop it after 24 hours?".formatted(name));
            } else if (confirmation == null
                    && !yes.confirms(
                            this,
                            "Drop the database %s and all its data permanently?".formatted(name))) {
                throw CommandException.bare(1, "Aborted!");
            }
            ApiResult<DropStatus> result = request(client, path, confirmation);
            if (confirmation == null
                    && result instanceof ApiResult.Rejected(Problem problem)
                    && problem.code().equals(DropRequest.CONFIRMATION_REQUIRED)) {
                note(problem.detail());
                result =
                        request(
                                client,
                                path,
                                dialogue().prompt("Name of the cluster", null).strip());
            }
            if (result instanceof ApiResult.Rejected(Problem problem)
                    && problem.code().equals(DropRequest.CONFIRMATION_REQUIRED)) {
                throw CommandException.usage(
                        "confirmation: found other text, expected the name of the cluster. Nothing was changed.");
            }
            DropStatus status = DatabaseClient.value(result);
            String removal = status.removalOperation();
            if (removal != null && noWait.waits()) {
                client.await(removal, text -> note(text.stripTrailing()));
                status = DropStatus.dropped(status.at(), null);
            }
            if (noWait.waits() && isAwaited(status)) {
                note("The database %s is disabled. Waiting for a backup.".formatted(name));
                Instant planned = status.at();
                while (isAwaited(status) || (now && isBeingDropped(status, planned))) {
                    LockSupport.parkNanos(POLL_INTERVAL.toNanos());
                    status = poll(client, status);
                }
            }
            if (status.problem() != null) {
                throw new CommandException(
                        1,
                        "The database %1$s is disabled, but is not dropped until a backup has succeeded. %2$s\nTo drop it without a backup, add --no-backup. To enable it again, run tamada db undrop %1$s."
                                .formatted(name, status.problem()));
            }
            print(output.write(status, describe(status)));
        }

        /// Describes the drop, or refuses it as the leader would.
        private String effect(DatabaseClient client) throws CommandException {
            DatabaseDetails details = client.details(name);
            DatabaseSummary database = details.database();
            var applications = new TreeSet<>(database.applications());
            database.otherAttachments().forEach(it -> applications.add(it.application()));
            DatabaseRemover.requireUnused(name, List.copyOf(applications), details.declared());
            return "Disable the database %s, %sand drop it %s.%s"
                    .formatted(
                            name,
                            noBackup ? "" : "take a backup if the cluster has backups, ",
                            now ? "at once" : "after 24 hours",
                            database.dedicated()
                                    ? " Destroy the cluster %s too, unless it has another database."
                                            .formatted(database.cluster())
                                    : "");
        }

        private ApiResult<DropStatus> request(
                DatabaseClient client, String path, @Nullable String cluster)
                throws CommandException {
            return client.attempt(
                    "POST",
                    path,
                    new DropRequest(now ? "0" : null, !noBackup, cluster),
                    DropStatus.class);
        }

        private boolean isAwaited(DropStatus status) {
            return status.problem() == null && status.state().equals(DropStatus.AWAITING_BACKUP);
        }

        /// A failover postpones the drop, which ends the wait.
        private static boolean isBeingDropped(DropStatus status, Instant planned) {
            return status.problem() == null
                    && !status.state().equals(DropStatus.DROPPED)
                    && status.at().equals(planned);
        }

        private DropStatus poll(DatabaseClient client, DropStatus before) throws CommandException {
            ApiResult<DatabaseDetails> result =
                    client.attempt(
                            "GET", DatabaseClient.path(name, ""), null, DatabaseDetails.class);
            if (result instanceof ApiResult.Rejected(Problem problem)
                    && problem.code().equals("database_not_found")) {
                return DropStatus.dropped(before.at(), before.backupOperation());
            }
            DropStatus status = DatabaseClient.value(result).drop();
            if (status == null) {
                throw new CommandException(
                        1, "Somebody has enabled the database %s again.".formatted(name));
            }
            return status;
        }

        private String describe(DropStatus status) {
            return status.state().equals(DropStatus.DROPPED)
                    ? "The database %s has been dropped.\n".formatted(name)
                    : "The database %1$s is disabled, and will be dropped at %2$s%3$s. To keep it, run tamada db undrop %1$s.\n"
                            .formatted(
                                    name,
                                    status.at(),
                                    status.removesCluster()
                                            ? ", together with its cluster"
                                            : isAwaited(status) ? ", after a backup" : "");
        }
    }

    @Command(
            name = "undrop",
            description = "Enable a disabled database again, and cancel its drop.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada db undrop shop"})
    static final class UndropDatabase extends DbSubcommand.SingleDatabaseCommand {

        @Mixin private DocumentFormatOption output = new DocumentFormatOption();

        @Override
        void run(DatabaseClient client, DcsOptions options) throws CommandException {
            String path = DatabaseClient.path(name, "/undrop");
            print(
                    output.write(
                            client.send("POST", path, Map.of(), DatabaseDetails.class),
                            "The database %s is enabled, and will not be dropped.\n"
                                    .formatted(name)));
        }
    }
}
