package io.tamada.features.backup.repository;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.ArchiveIndex;
import io.tamada.features.backup.catalog.ArchivedPosition;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.catalog.WalTimes;
import io.tamada.features.backup.repository.StanzaInfo.ListedBackup;
import io.tamada.platform.json.BoundedJson;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.io.NumberInput;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;

/// Reads the [Catalog] of a repository. It lists the archive itself, because `pgbackrest info`
/// names only the first and the last segment, and `pgbackrest verify` accepts a missing one.
public final class CatalogReader {

    private static final Duration LISTING_TIMEOUT = Duration.ofMinutes(5);
    private static final Pattern SEGMENT =
            Pattern.compile("[0-9A-F]{16}/([0-9A-F]{24})-[0-9a-f]{40}(?:\\.\\w+)?");
    private static final Pattern HISTORY = Pattern.compile("([0-7][0-9A-F]{7})\\.history");

    /// The status codes of `pgbackrest info` for a repository with and without backups.
    private static final Set<Integer> READABLE = Set.of(0, 2);

    private record HistoryFile(String path, int timeline, long size) {}

    private record Listing(ArchiveIndex archive, List<HistoryFile> histories) {}

    private final PgBackRest pgBackRest;

    /// A history file is fetched again only if its size has changed, as when it replaces a
    /// placeholder.
    private final Map<HistoryFile, Optional<Ancestry>> fetched = new HashMap<>();

    /// The key is the directory of an archive, followed by its system identifier.
    private final Map<String, WalTimesReader> times = new HashMap<>();

    public CatalogReader(PgBackRest pgBackRest) {
        this.pgBackRest = pgBackRest;
    }

    /// Only one thread at a time may call this method.
    public Catalog read() throws BackupException, InterruptedException {
        return read(null);
    }

    /// @param archived from before this call; null if it is not known.
    public Catalog read(@Nullable ArchivedPosition archived)
            throws BackupException, InterruptedException {
        StanzaInfo info = StanzaInfo.of(pgBackRest);
        requireReadable(info.stanza());
        // After a major upgrade, the repository has one entry for each version.
        List<JsonNode> versions = info.stanza().path("db").valueStream().toList();
        List<Catalog> former = new ArrayList<>();
        for (JsonNode version : versions.subList(0, versions.size() - 1)) {
            if (!info.backupsOf(version).isEmpty()) {
                former.add(read(info, version, List.of(), null));
            }
        }
        return read(info, versions.getLast(), former, archived);
    }

    private Catalog read(
            StanzaInfo info,
            JsonNode database,
            List<Catalog> former,
            @Nullable ArchivedPosition archived)
            throws BackupException, InterruptedException {
        List<ListedBackup> backups = info.backupsOf(database);
        long size =
                backups.stream()
                        .map(it ->
                                NumberInput.parseAsLong(
                                        it.annotations().get(BackupEntry.SEGMENT_SIZE), 0))
                        .filter(bytes -> Long.bitCount(bytes) == 1)
                        .findFirst()
                        .orElse(WalSegment.DEFAULT_SIZE);
        String directory =
                "archive/%s/%s-%s"
                        .formatted(
                                pgBackRest.config().stanza(),
                                database.path("version").asString(""),
                                database.path("id").asString(""));
        Listing listing =
                pgBackRest.run(
                        LISTING_TIMEOUT,
                        List.of("repo-ls", "--recurse", "--output=json", directory),
                        output -> listing(output, directory, size));
        List<BackupEntry> entries = new ArrayList<>();
        for (ListedBackup backup : backups) {
            entries.add(entry(backup, size));
        }
        var listed =
                new Catalog(
                        database.path("system-id").asString(""),
                        database.path("version").asInt(0),
                        entries,
                        listing.archive(),
                        histories(listing.histories()),
                        size,
                        WalTimes.NONE,
                        directory,
                        former);
        Catalog catalog = archived == null || entries.isEmpty() ? listed : archived.limit(listed);
        // Without a backup there is no window, and the size of a segment is unknown.
        return entries.isEmpty()
                ? catalog
                : catalog.withTimes(
                        times.computeIfAbsent(
                                        directory + catalog.systemId(), _ -> new WalTimesReader())
                                .read(catalog, new ArchivedWal(pgBackRest, directory)));
    }

    private void requireReadable(JsonNode info) throws BackupException {
        JsonNode status = info.path("repo").path(0).path("status");
        if (!READABLE.contains(status.path("code").asInt(-1)) || info.path("db").isEmpty()) {
            PgBackRestConfig config = pgBackRest.config();
            throw new BackupException(
                    "The backups of the cluster %s cannot be read from %s: %s"
                            .formatted(
                                    config.cluster(),
                                    config.repository().location(),
                                    pgBackRest.summarize(
                                            status.path("message")
                                                    .asString(
                                                            "The list of backups is encrypted or damaged."))));
        }
    }

    private static BackupEntry entry(ListedBackup backup, long size) throws BackupException {
        WalSegment first = WalSegment.parse(backup.firstSegment(), size);
        WalSegment last = WalSegment.parse(backup.lastSegment(), size);
        if (first == null || last == null) {
            throw new BackupException(
                    "The backup %s names no WAL, so it was not taken of a running server. Remove it with pgbackrest expire."
                            .formatted(backup.label()));
        }
        String stopLsn = backup.stopLsn();
        return new BackupEntry(
                backup.label(),
                backup.type(),
                backup.references(),
                backup.startedAt(),
                backup.stoppedAt(),
                first,
                last,
                stopLsn == null ? last.end() : Lsn.parse(stopLsn),
                backup.databaseBytes(),
                backup.storedBytes(),
                backup.hasPageErrors(),
                backup.annotations());
    }

    private static Listing listing(Path output, String directory, long size) throws IOException {
        Listing listing = new Listing(new ArchiveIndex(), new ArrayList<>());
        try (JsonParser parser =
                BoundedJson.factory()
                        .build()
                        .createParser(ObjectReadContext.empty(), output.toFile())) {
            var _ = parser.nextToken();
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                var _ = parser.nextToken();
                JsonNode file =
                        ApiJson.MAPPER
                                .reader()
                                .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                                .readTree(parser);

                Matcher segment = SEGMENT.matcher(name);
                Matcher history = HISTORY.matcher(name);
                if (segment.matches()) {
                    listing.archive()
                            .add(Objects.requireNonNull(WalSegment.parse(segment.group(1), size)));
                } else if (history.matches()) {
                    listing.histories()
                            .add(
                                    new HistoryFile(
                                            directory + "/" + name,
                                            Integer.parseInt(history.group(1), 16),
                                            file.path("size").asLong(0)));
                }
            }
        } catch (JacksonException e) {
            throw new IOException(e.getMessage(), e);
        }
        return listing;
    }

    private Map<Integer, Ancestry> histories(List<HistoryFile> files)
            throws BackupException, InterruptedException {
        Map<Integer, Ancestry> histories = new HashMap<>();
        for (HistoryFile file : files) {
            Optional<Ancestry> ancestry = fetched.get(file);
            if (ancestry == null) {
                String text = pgBackRest.run(PgBackRest.SHORT_TIMEOUT, "repo-get", file.path());
                ancestry = Optional.ofNullable(Ancestry.parse(file.timeline(), text));
                fetched.put(file, ancestry);
            }
            ancestry.ifPresent(it -> histories.put(file.timeline(), it));
        }
        return histories;
    }
}
