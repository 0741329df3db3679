package io.tamada.features.access;

import io.tamada.command.AnyCluster;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.GroupedAs;
import io.tamada.command.StoreConnection;
import io.tamada.command.TextTable;
import io.tamada.command.TimeArgument;
import io.tamada.config.DcsSettings;
import io.tamada.core.time.Durations;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.audit.AuditCodec;
import io.tamada.dcs.audit.AuditStore;
import io.tamada.platform.audit.AuditCategory;
import io.tamada.platform.audit.AuditEntry;
import io.tamada.rest.api.Unaudited;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `tamada access audit`.
@Unaudited
@GroupedAs(parent = "access", name = "audit")
@AnyCluster
@Command(
        name = "audit",
        description = {
            "Show who has changed what, when, from where, and with what result.",
            "The audit log also contains refused requests and every read of a password."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada access audit",
            "  tamada access audit --since 24h --actor ann",
            "  tamada access audit --format jsonl"
        })
public final class AuditCommand extends DcsCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int TABLE_LIMIT = 50;
    private static final int TABLE_UNAUTHENTICATED = 5;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

    enum AuditFormat {
        PRETTY,
        JSONL,
        JSON
    }

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description =
                    "Show the entries of the last period, such as 24h, or those since a point in time. Default: no limit.")
    private @Nullable String since;

    @Option(
            names = "--actor",
            paramLabel = "NAME",
            description = "Show the entries of this token or local user. Default: all actors.")
    private @Nullable String actor;

    @Option(
            names = "--category",
            paramLabel = "CATEGORY",
            split = ",",
            description =
                    "Show these categories: change, password, refused or unauthenticated. Default: all.")
    private List<AuditCategory> categories = new ArrayList<>();

    @Option(
            names = "--limit",
            paramLabel = "N",
            description =
                    "Show the latest N entries. Default: 50 in a table without --since, and otherwise all.")
    private @Nullable Integer limit;

    @Option(
            names = {"-f", "--format"},
            paramLabel = "FORMAT",
            description =
                    "Output format: pretty, jsonl (one entry per line) or json (an array). Default: pretty.")
    private AuditFormat format = AuditFormat.PRETTY;

    @Override
    public void run(DcsOptions store) throws CommandException {
        if (limit != null && limit < 1) {
            throw CommandException.usage("--limit: found %d, expected at least 1".formatted(limit));
        }
        int count =
                limit != null
                        ? limit
                        : format == AuditFormat.PRETTY && since == null
                                ? TABLE_LIMIT
                                : Integer.MAX_VALUE;
        // A program with a revoked token must not push the changes out of the default table.
        boolean isOverview = limit == null && count == TABLE_LIMIT && categories.isEmpty();
        var unauthenticated = new AtomicInteger();
        Predicate<AuditEntry> fits =
                it ->
                        !isOverview
                                || it.part() != AuditCategory.UNAUTHENTICATED
                                || unauthenticated.incrementAndGet() <= TABLE_UNAUTHENTICATED;
        Instant start = start();
        DcsSettings settings = store.settings();
        String scope = DcsOptions.scope(namedCluster(), settings);
        var _ = DcsOptions.readExisting(settings, scope);
        List<AuditEntry> entries;
        try (StoreConnection etcd = StoreConnection.open(settings)) {
            entries =
                    new AuditStore(etcd.kv(), new ClusterKeys(settings.namespace(), scope), TIMEOUT)
                            .read(
                                    it ->
                                            !it.time().isBefore(start)
                                                    && isSelected(it)
                                                    && fits.test(it),
                                    count);
        } catch (IOException failure) {
            throw new CommandException(1, "The audit log cannot be read: " + failure.getMessage());
        }
        Stream<String> lines = entries.stream().map(AuditCodec::encode);
        print(
                switch (format) {
                    case PRETTY -> table(entries);
                    case JSONL -> lines.map(line -> line + "\n").collect(Collectors.joining());
                    case JSON -> lines.collect(Collectors.joining(",\n", "[", "]\n"));
                });
        if (limit == null
                && (entries.size() == count || unauthenticated.get() > TABLE_UNAUTHENTICATED)) {
            print("Some entries are not shown. To see them, use --since, --category or --limit.\n");
        }
    }

    private Instant start() throws CommandException {
        if (since == null) {
            return Instant.MIN;
        }
        Duration period = Durations.parse(since);
        if (period != null) {
            return Instant.now().minus(period);
        }
        try {
            String time = TimeArgument.parse(since, ZoneId.systemDefault());
            return time == null ? Instant.now() : OffsetDateTime.parse(time).toInstant();
        } catch (CommandException _) {
            throw CommandException.usage(
                    "--since: found '%.40s', expected a period such as 24h or 7d, or a time such as '2027-01-31 03:00'"
                            .formatted(since));
        }
    }

    private boolean isSelected(AuditEntry entry) {
        // The result of an operation is recorded by its agent, for whoever has started it.
        String name = entry.verifiedBy().equals("agent") ? entry.claimedName() : entry.actor();
        return (categories.isEmpty() || categories.contains(entry.part()))
                && (actor == null || isNamed(name, actor));
    }

    /// `ann` also selects the local user `ann@db1`, and `ann (10.0.0.7)`.
    private static boolean isNamed(String name, String wanted) {
        return name.matches("(?i)" + Pattern.quote(wanted) + "([@ ].*)?");
    }

    private static String table(List<AuditEntry> entries) {
        if (entries.isEmpty()) {
            return "The audit log has no such entries.\n";
        }
        List<List<String>> rows = entries.stream().map(AuditCommand::row).toList();
        return new TextTable(
                        "",
                        List.of("Time", "Actor", "From", "Member", "Action", "Result"),
                        Set.of(),
                        rows)
                .text();
    }

    private static List<String> row(AuditEntry it) {
        boolean namesProof = !it.verifiedBy().equals("none") && !it.verifiedBy().equals(it.actor());
        return List.of(
                localTime(it.time()),
                it.actor()
                        + (namesProof ? " (%s)".formatted(it.verifiedBy()) : "")
                        + (it.claimedName().isEmpty() ? "" : "\nclaimed: " + it.claimedName()),
                it.source(),
                it.member(),
                (it.action() + "\n" + wrapped(it.details())).strip(),
                wrapped(it.result() + (it.count() > 1 ? " (%d times)".formatted(it.count()) : "")));
    }

    private static String wrapped(String text) {
        return text.replaceAll("\\G(?=.{41})(.{1,40}|\\S+) ", "$1\n");
    }

    static String localTime(Instant time) {
        return TIME.format(time.atZone(ZoneId.systemDefault()));
    }
}
