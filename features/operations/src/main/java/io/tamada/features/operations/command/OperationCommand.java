package io.tamada.features.operations.command;

import io.tamada.command.ClusterArgument;
import io.tamada.command.CommandGroup;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DcsSubcommand;
import io.tamada.command.FormatOption;
import io.tamada.command.HelpGroup;
import io.tamada.command.OperatorIdentity;
import io.tamada.command.OutputFormat;
import io.tamada.command.TimeOption;
import io.tamada.command.YesOption;
import io.tamada.config.DcsSettings;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.store.OperationStore;
import io.tamada.features.operations.store.StoredOperation;
import io.tamada.rest.api.Unaudited;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `tamada operation` and its subcommands.
@HelpGroup(CommandGroup.MAINTAIN)
@Unaudited
@Command(
        name = "operation",
        description = {
            "List, show, wait for or cancel durable operations.",
            "A durable operation, such as a rolling restart, is stored in etcd and"
                    + " continues if an agent fails. Without a subcommand, the operations"
                    + " are listed."
        },
        synopsisSubcommandLabel = "[COMMAND]",
        subcommands = {
            OperationCommand.ListOperations.class,
            OperationCommand.ShowOperation.class,
            OperationCommand.WaitForOperation.class,
            OperationCommand.CancelOperation.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada operation", "  tamada operation wait 3f9a1c07"})
public final class OperationCommand extends DcsCommand {

    @Mixin private FormatOption output = new FormatOption();

    @Override
    public void run(DcsOptions store) throws CommandException {
        print(list(store, null, output.format()));
    }

    private static OperationClient connect(
            DcsOptions store, @Nullable String cluster, Consumer<String> progress)
            throws CommandException {
        DcsSettings settings = store.settings();
        return new OperationClient(settings, DcsOptions.existingScope(cluster, settings), progress);
    }

    private static String list(DcsOptions store, @Nullable String cluster, OutputFormat format)
            throws CommandException {
        try (var client = connect(store, cluster, _ -> {})) {
            return OperationText.list(client.request(OperationStore::list), format);
        }
    }

    @Unaudited
    @Command(
            name = "list",
            description = "List the active operations and the most recent finished ones.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada operation list", "  tamada operation list --format json"})
    static final class ListOperations extends DcsSubcommand {

        @Mixin private ClusterArgument cluster = new ClusterArgument();

        @Mixin private FormatOption output = new FormatOption();

        @Override
        public void run(DcsOptions store) throws CommandException {
            print(list(store, cluster.name, output.format()));
        }
    }

    /// A subcommand that works on one operation.
    abstract static class SingleOperationCommand extends DcsSubcommand {

        @Parameters(
                arity = "1..2",
                paramLabel = "[CLUSTER] ID",
                hideParamSyntax = true,
                description =
                        "ID of the operation, optionally preceded by the name of the cluster."
                                + " Default cluster: scope in the configuration file.")
        private List<String> names = new ArrayList<>();

        @Mixin FormatOption output = new FormatOption();

        abstract void run(OperationClient client, String id) throws CommandException;

        @Override
        public void run(DcsOptions store) throws CommandException {
            // Progress must not be mixed into output that a program reads.
            Consumer<String> progress = output.format().isForPeople() ? this::print : _ -> {};
            try (var client =
                    connect(store, names.size() > 1 ? names.getFirst() : null, progress)) {
                run(client, names.getLast().strip().toLowerCase(Locale.ROOT));
            }
        }

        void printForPrograms(StoredOperation stored) {
            if (!output.format().isForPeople()) {
                print(OperationText.show(stored, output.format()));
            }
        }
    }

    @Unaudited
    @Command(
            name = "show",
            description = "Show an operation and its steps.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada operation show 3f9a1c07"})
    static final class ShowOperation extends SingleOperationCommand {

        @Override
        void run(OperationClient client, String id) throws CommandException {
            print(OperationText.show(client.find(id), output.format()));
        }
    }

    @Unaudited
    @Command(
            name = "wait",
            description = {
                "Show the progress of an operation until it finishes.",
                "The exit code is 0 only if the operation succeeds."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada operation wait 3f9a1c07",
                "  tamada operation wait 3f9a1c07 --timeout 10min"
            })
    static final class WaitForOperation extends SingleOperationCommand {

        @Option(
                names = "--timeout",
                paramLabel = "TIME",
                converter = TimeOption.class,
                description =
                        "Stop waiting after TIME, such as 10min. The operation continues. Default: no limit.")
        private @Nullable Duration timeout;

        @Override
        void run(OperationClient client, String id) throws CommandException {
            StoredOperation stored = client.follow(id, timeout);
            printForPrograms(stored);
            client.requireState(stored, OperationState.SUCCEEDED);
        }
    }

    @Command(
            name = "cancel",
            description = {
                "Cancel an operation and undo its steps.",
                "An operation that has passed its point of no return cannot be" + " cancelled."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada operation cancel 3f9a1c07",
                "  tamada operation cancel 3f9a1c07 --abandon"
            })
    static final class CancelOperation extends SingleOperationCommand {

        @Mixin private NoWaitOption noWait = new NoWaitOption();

        @Option(
                names = "--abandon",
                description =
                        "Give up an operation that cannot finish: mark it as failed and release its locks, without undoing anything.")
        private boolean abandon;

        @Mixin private YesOption.YesOrForceOption yes = new YesOption.YesOrForceOption();

        @Override
        void run(OperationClient client, String id) throws CommandException {
            if (abandon) {
                abandon(client, id);
                return;
            }
            StoredOperation stored = client.cancel(id);
            if (!stored.operation().isCancellationAccepted()) {
                throw new CommandException(1, stored.operation().cancellationRefusal());
            }
            if (stored.isActive() && !noWait.waits()) {
                report(stored, "is being cancelled");
                return;
            }
            StoredOperation ended = stored.isActive() ? client.follow(id, null) : stored;
            printForPrograms(ended);
            client.requireState(ended, OperationState.CANCELLED);
        }

        private void abandon(OperationClient client, String id) throws CommandException {
            if (!client.find(id).isActive()) {
                throw new CommandException(1, "Operation %s has already finished.".formatted(id));
            }
            if (!yes.confirms(
                    this,
                    "Nothing will be undone, and you must repair what is half done. Abandon operation %s?"
                            .formatted(id))) {
                throw new CommandException(1, "The operation was not abandoned.");
            }
            String reason =
                    "Abandoned by %s. Nothing was undone.".formatted(OperatorIdentity.name());
            report(
                    OperationClient.existing(id, client.repeat(store -> store.abandon(id, reason))),
                    "is no longer active. Nothing was undone; run tamada doctor to see what needs repair");
        }

        private void report(StoredOperation stored, String predicate) {
            print(
                    output.format().isForPeople()
                            ? "Operation %s %s.\n".formatted(stored.id(), predicate)
                            : OperationText.show(stored, output.format()));
        }
    }
}
