package io.tamada.features.backup.create;

import io.tamada.command.ReadableUnits;
import io.tamada.features.backup.catalog.RestoreTargets;
import io.tamada.features.backup.catalog.Retention;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.StanzaInfo;
import io.tamada.features.backup.repository.StanzaInfo.ListedBackup;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/// Finds and removes the files that a [Retention] gives up.
///
/// `pgbackrest expire` writes `backup.info` before it removes anything, so it fails in a full
/// repository. It also keeps all WAL after the last backup of an earlier major version. This class
/// therefore removes the WAL itself, and does so first. History files stay.
final class Removal {

    private static final Duration TIMEOUT = Duration.ofHours(6);
    private static final int MAX_ATTEMPTS = 3;
    private static final Pattern FULL = Pattern.compile("(?i)no space left|quota|StorageFull");
    private static final String AFTER_ALL_SEGMENTS = "G";

    /// The segments whose names sort from `first` to `last`.
    private record WalRange(String first, String last) {

        boolean overlaps(String from, String to) {
            return first.compareTo(to) <= 0 && last.compareTo(from) >= 0;
        }

        boolean includes(String from, String to) {
            return first.compareTo(from) <= 0 && last.compareTo(to) >= 0;
        }
    }

    private final PgBackRest pgBackRest;
    private final List<String> expired;
    private final List<String> aborted = new ArrayList<>();
    private final List<String> walPaths = new ArrayList<>();
    private long walBytes;

    private Removal(PgBackRest pgBackRest, List<String> expired) {
        this.pgBackRest = pgBackRest;
        this.expired = expired;
    }

    /// Ends an operation whose removal has begun and fails. Past its point of no return, it would
    /// otherwise keep trying, and its lock would prevent all backups.
    static StepCheck endOnFailure(OperationStep step, StepCheck check) {
        boolean hasFailed = check.finding() == StepCheck.StepFinding.FAIL;
        boolean isExhausted =
                check.finding() == StepCheck.StepFinding.EXECUTE && step.failures() >= MAX_ATTEMPTS;
        return step.executed() && (hasFailed || isExhausted)
                ? StepCheck.abandon(
                        "The removal may be incomplete. Repeat the command. "
                                + (hasFailed ? check.message() : step.error()))
                : check;
    }

    /// Lists the repository, and changes nothing.
    static Removal find(PgBackRest pgBackRest, Retention retention)
            throws BackupException, InterruptedException {
        Removal removal = new Removal(pgBackRest.withLowPriority(), retention.expired());
        StanzaInfo info = StanzaInfo.of(pgBackRest);
        if (info.backups().isEmpty() && info.stanza().at("/status/code").asInt(0) != 2) {
            throw new BackupException("The list of backups cannot be read.");
        }
        List<String> listed = info.backups().stream().map(ListedBackup::label).toList();
        for (String name : removal.list(removal.path("backup")).keySet()) {
            if (RestoreTargets.isLabel(name) && !listed.contains(name)) {
                removal.aborted.add(name);
            }
        }
        var archives = removal.list(removal.path("archive")).keySet();
        JsonNode versions = info.stanza().path("db");
        for (int i = 0; i < versions.size(); i++) {
            JsonNode id = versions.path(i).path("id");
            String name = versions.path(i).path("version").asString("") + "-" + id.asString("");
            List<WalRange> needed = needed(info.backupsOf(versions.path(i)), retention);
            // The present version keeps its WAL while it waits for its first backup.
            if (archives.contains(name) && (!needed.isEmpty() || i < versions.size() - 1)) {
                removal.findWal(removal.path("archive") + "/" + name, needed);
            }
        }
        return removal;
    }

    private static List<WalRange> needed(List<ListedBackup> backups, Retention retention) {
        List<WalRange> needed = new ArrayList<>();
        for (ListedBackup backup : backups) {
            String label = backup.label();
            if (!retention.expired().contains(label)) {
                WalSegment end = retention.walEnds().get(label);
                needed.add(
                        new WalRange(
                                backup.firstSegment(),
                                end == null ? AFTER_ALL_SEGMENTS : end.toString()));
            }
        }
        return needed;
    }

    private void findWal(String archive, List<WalRange> needed)
            throws BackupException, InterruptedException {
        for (String prefix : list(archive).keySet()) {
            String from = prefix + "00000000";
            String to = prefix + "FFFFFFFF";
            if (!prefix.matches("[0-9A-F]{16}")
                    || needed.stream().anyMatch(it -> it.includes(from, to))) {
                continue;
            }
            String directory = archive + "/" + prefix;
            boolean isWhole = needed.stream().noneMatch(it -> it.overlaps(from, to));
            for (var file : list(directory).entrySet()) {
                String segment = file.getKey().replaceFirst("[-.].*", "");
                if (segment.matches("[0-9A-F]{24}")
                        && needed.stream().noneMatch(it -> it.includes(segment, segment))) {
                    walBytes += file.getValue();
                    if (!isWhole) {
                        walPaths.add(directory + "/" + file.getKey());
                    }
                }
            }
            if (isWhole) {
                walPaths.add(directory);
            }
        }
        if (needed.isEmpty()) {
            walPaths.add(archive);
        }
    }

    boolean isEmpty() {
        return expired.isEmpty() && aborted.isEmpty() && walPaths.isEmpty();
    }

    /// Returns a text such as "2 backups and 1.2 GB of WAL".
    String description() {
        List<String> parts = new ArrayList<>();
        describe(parts, expired, "backup");
        describe(parts, aborted, "aborted backup");
        String wal = ReadableUnits.bytes(walBytes) + " of WAL";
        return parts.isEmpty() ? wal : String.join(", ", parts) + " and " + wal;
    }

    private static void describe(List<String> parts, List<String> labels, String noun) {
        if (labels.size() == 1) {
            parts.add("the %s %s".formatted(noun, labels.getFirst()));
        } else if (!labels.isEmpty()) {
            parts.add("%d %ss".formatted(labels.size(), noun));
        }
    }

    void run() throws BackupException, InterruptedException {
        PgBackRest runner = pgBackRest;
        for (String path : walPaths) {
            remove(runner, path);
            // The check of the repository's owner takes several requests, so it is made once.
            runner = runner.guardedBy(null);
        }
        try {
            for (String label : expired) {
                // pgBackRest removes the differential backups with their full backup.
                if (expired.stream().noneMatch(it -> label.startsWith(it + "_"))) {
                    var _ = pgBackRest.run(TIMEOUT, "expire", "--set=" + label);
                }
            }
            if (!aborted.isEmpty()) {
                var _ = pgBackRest.run(TIMEOUT, "expire");
            }
        } catch (BackupException failure) {
            if (!FULL.matcher(failure.reason()).find()) {
                throw failure;
            }
            for (List<String> labels : List.of(aborted, expired)) {
                for (String label : labels) {
                    remove(pgBackRest, path("backup") + "/" + label);
                }
            }
            // This drops the backups whose directories are gone from backup.info.
            var _ = pgBackRest.run(TIMEOUT, "expire");
        }
    }

    private String path(String part) {
        return part + "/" + pgBackRest.config().stanza();
    }

    private static void remove(PgBackRest runner, String path)
            throws BackupException, InterruptedException {
        var _ = runner.run(TIMEOUT, "repo-rm", "--recurse", path);
    }

    /// Returns the sizes of the entries of a directory, by name.
    private Map<String, Long> list(String directory) throws BackupException, InterruptedException {
        Map<String, Long> sizes = new TreeMap<>();
        ApiJson.parse(
                        pgBackRest.run(
                                PgBackRest.SHORT_TIMEOUT, "repo-ls", "--output=json", directory))
                .forEachEntry((name, file) -> sizes.put(name, file.path("size").asLong(0)));
        return sizes;
    }
}
