package io.tamada.features.backup.command;

import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.NodeOnly;
import io.tamada.command.TextTable;
import io.tamada.config.SafeText;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.catalog.RestoreTargets;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.changes.ChangeReport;
import io.tamada.features.backup.changes.ChangeReport.ListedChange;
import io.tamada.features.backup.changes.ChangeSearch;
import io.tamada.features.backup.changes.LiveNames;
import io.tamada.features.backup.changes.PrimaryNames;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.features.backup.scratch.MemberConfigFile;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.Unaudited;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command `tamada backup changes`.
@Unaudited
@NodeOnly
@Command(
        name = "changes",
        description = {
            "List large deletions, truncations and drops, with the target that restores the state before each.",
            "It reads the archived WAL. Run it on a node, as root or as the owner of the data directory."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada backup changes",
            "  tamada backup changes --from 6h-ago --to 2h-ago --min-rows 1"
        })
final class ChangesCommand extends DcsCommand {

    private static final Duration DEFAULT_PERIOD = Duration.ofHours(1);

    @Option(
            names = "--from",
            paramLabel = "TIME",
            description =
                    "Start of the period, such as \"2027-01-31 14:30\" or \"6h ago\". Default: one hour before its end.")
    private @Nullable String from;

    @Option(names = "--to", paramLabel = "TIME", description = "End of the period. Default: now.")
    private @Nullable String to;

    @Option(
            names = "--min-rows",
            paramLabel = "N",
            description =
                    "List the deletions of a transaction if it has deleted at least N rows. Truncations and drops are always listed. Default: 100.")
    private long minRows = 100;

    @Option(
            names = "--timeline",
            paramLabel = "N",
            description =
                    "Timeline to read, for example to see commits that an asynchronous failover has lost. Default: the timelines that the cluster was on during the period.")
    private @Nullable Integer timeline;

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    @Override
    public void run(DcsOptions store) throws CommandException {
        Instant now = Instant.now();
        Instant end = to == null ? now : time("--to", to, now);
        Instant start = from == null ? end.minus(DEFAULT_PERIOD) : time("--from", from, now);
        if (!start.isBefore(end)) {
            throw CommandException.invalid(
                    "--from",
                    RestoreTargets.shown(start),
                    "a time before " + RestoreTargets.shown(end));
        } else if (minRows < 1) {
            throw CommandException.invalid("--min-rows", minRows, "a number of at least 1");
        }
        LocalNode node = LocalNode.open(this, store, RepositoryNumber.FIRST);
        LocalNode.dropPrivileges(
                Objects.requireNonNull(MemberConfigFile.of(node.member()).getParent()));
        try {
            // The directory holds the secrets of the repository, so Ctrl-C must also remove it.
            Path directory = Files.createTempDirectory("tamada-changes-");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> remove(directory)));
            PgBackRest pgBackRest =
                    PgBackRest.configure(PgBackRestProgram.find(), node.repository(), directory);
            ChangeReport report = search(node, pgBackRest, start, end, !end.isBefore(now));
            print(output.write(report, text(report, minRows, LocalNode.program(store))));
            report.warnings().forEach(this::warn);
        } catch (IOException failure) {
            throw new CommandException(1, "The WAL cannot be read: " + FileFailure.text(failure));
        } catch (BackupException failure) {
            throw new CommandException(1, failure.reason());
        } catch (InterruptedException _) {
            throw new CommandException(1, "The search was interrupted.");
        }
    }

    private ChangeReport search(
            LocalNode node, PgBackRest pgBackRest, Instant start, Instant end, boolean endsNow)
            throws CommandException, BackupException, InterruptedException {
        WalMarker marker = node.writeMarker("tamada backup changes", this::progress);
        Catalog catalog = node.readCatalog(pgBackRest, marker);
        Set<Integer> timelines = new TreeSet<>();
        catalog.all().forEach(version -> timelines.addAll(version.archive().timelines()));
        if (timeline != null && !timelines.contains(timeline)) {
            throw CommandException.invalid(
                    "--timeline", timeline, "one of the archived timelines " + timelines);
        }
        progress("Reading the archived WAL.\n");
        int current = marker == null ? catalog.newestTimeline() : marker.segment().timeline();
        // Commit times come from the clock of the primary, which may differ from this one.
        return new ChangeSearch(pgBackRest, catalog, current, timeline, names(node))
                .run(start, endsNow && marker != null ? marker.time() : end, minRows);
    }

    /// Tests the connection once, so that not every lookup waits for an unreachable server.
    private static LiveNames names(LocalNode node) {
        try (SqlSession _ = node.connect(null)) {
            return new PrimaryNames(node::connect);
        } catch (SqlFailure _) {
            return LiveNames.NONE;
        }
    }

    private void progress(String text) {
        if (output.isForPeople()) {
            print(text);
        }
    }

    private void remove(Path directory) {
        try {
            DurableFiles.deleteTree(directory);
        } catch (IOException failure) {
            warn("%s cannot be removed: %s".formatted(directory, FileFailure.text(failure)));
        }
    }

    private static String text(ChangeReport report, long minRows, String program) {
        if (report.changes().isEmpty()) {
            return "No truncation, drop, or deletion of at least %d rows was found from %s to %s.\n"
                    .formatted(
                            minRows,
                            RestoreTargets.shown(report.from()),
                            RestoreTargets.shown(report.to()));
        }
        String table =
                new TextTable(
                                "",
                                List.of("Committed", "Change", "Database", "Table", "Rows", "--at"),
                                Set.of("Rows"),
                                report.changes().stream().map(ChangesCommand::row).toList())
                        .text();
        // A transaction locks its tables one after another, so its first change precedes the rest.
        Instant latest = report.changes().getLast().committedAt();
        return table
                + report.changes().stream()
                        .filter(it -> it.committedAt().equals(latest) && it.at() != null)
                        .findFirst()
                        .map(it ->
                                "To read the data as it was before the last of these transactions, run:\n  %s restore --to-dir /var/tmp/rescue --read-only --at %s\nTo recover from several changes, begin with the earliest target, and then move forward.\n"
                                        .formatted(program, target(it)))
                        .orElse("");
    }

    private static List<String> row(ListedChange change) {
        return List.of(
                RestoreTargets.shown(change.committedAt()),
                change.kind(),
                change.database(),
                Objects.toString(change.table(), ""),
                change.estimatedRows() == null
                        ? Objects.toString(change.rows(), "")
                        : "about " + change.estimatedRows(),
                target(change));
    }

    private static String target(ListedChange change) {
        return change.at() == null
                ? "(no earlier backup)"
                : change.at()
                        + (change.timeline() == null ? "" : " --timeline " + change.timeline());
    }

    private static Instant time(String option, String text, Instant now) throws CommandException {
        if (RestoreTargets.parse(text, now, ZoneId.systemDefault())
                instanceof RestoreTarget.AtTime(Instant time)) {
            return time;
        }
        throw CommandException.invalid(
                option, SafeText.text(text), "a time such as \"2027-01-31 14:30\" or \"6h ago\"");
    }
}
