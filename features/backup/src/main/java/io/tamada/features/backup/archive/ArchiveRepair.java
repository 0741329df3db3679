package io.tamada.features.backup.archive;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.archive.ArchiveSession.ArchiveObservation;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RecoveryWindow;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Archives the WAL that this primary has and the repository lacks, and then checks the archive for
/// gaps. PostgreSQL regards WAL that it has received as a standby as archived, so it would never
/// archive what its predecessor has left.
///
/// A repair runs at the start, and again after each interruption of archiving. Only [#tick] waits
/// for the repository, and it has a thread of its own.
final class ArchiveRepair {

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveRepair.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    /// How often the settings of the repository are read while there is nothing to repair.
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);

    private static final Duration PUSH_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

    private final ClusterAccess cluster;
    private final TimeSource clock;
    private final MemberServer localServer;
    private final LocalRepository localRepository;
    private final CatalogCache catalogs;
    private final ArchiveEvents events;
    private final Ancestry ancestry;

    /// A repair counts only if no other one has been requested since it began.
    private final AtomicLong requested = new AtomicLong(1);

    private volatile long pushed;
    private volatile long checked;
    private volatile long givenUpBefore;

    /// The latest observation in which the archiver worked; null while it does not.
    private volatile @Nullable ArchiveObservation server;

    private volatile @Nullable PgBackRest pgBackRest;
    private volatile @Nullable String failure;

    /// The check waits until the archiver has archived the segments before this number.
    private long checkBefore;

    private Monotonic retryAt;
    private Monotonic refreshAt;

    ArchiveRepair(
            ClusterAccess cluster,
            TimeSource clock,
            MemberServer localServer,
            LocalRepository localRepository,
            CatalogCache catalogs,
            ArchiveEvents events,
            Ancestry ancestry) {
        this.cluster = cluster;
        this.clock = clock;
        this.localServer = localServer;
        this.localRepository = localRepository;
        this.catalogs = catalogs;
        this.events = events;
        this.ancestry = ancestry;
        this.retryAt = clock.now();
        this.refreshAt = retryAt;
    }

    void archiverWorks(ArchiveObservation observation) {
        server = observation;
    }

    /// Postpones the repair until the archiver works, so that the archive is not listed in vain.
    void archiverFails() {
        server = null;
        requested.incrementAndGet();
    }

    void giveUpBefore(long segmentNumber) {
        givenUpBefore = segmentNumber;
        requested.incrementAndGet();
    }

    long givenUpBefore() {
        return givenUpBefore;
    }

    /// Whether WAL that is marked as archived may still be missing from the repository.
    boolean needsWal() {
        return pushed != requested.get();
    }

    boolean isOver() {
        return checked == requested.get();
    }

    /// Returns why the latest attempt has failed, or null if it has not.
    @Nullable String failure() {
        return failure;
    }

    /// Returns null until this member has been configured for the repository.
    @Nullable PgBackRest pgBackRest() {
        return pgBackRest;
    }

    void tick() throws InterruptedException {
        if (clock.now().isBefore(retryAt)) {
            return;
        }
        try {
            advance();
            failure = null;
        } catch (BackupException problem) {
            fail(problem.reason());
        } catch (IOException | SqlFailure problem) {
            fail("The WAL that the repository lacks cannot be archived: " + problem.getMessage());
        }
    }

    private void fail(String reason) {
        failure = reason;
        retryAt = clock.now().plus(RETRY_INTERVAL);
    }

    private void advance() throws BackupException, IOException, SqlFailure, InterruptedException {
        long request = requested.get();
        if (checked == request && failure == null && clock.now().isBefore(refreshAt)) {
            return;
        }
        refreshAt = clock.now().plus(REFRESH_INTERVAL);
        PgBackRest runner = localRepository.pgBackRest();
        pgBackRest = runner;
        ArchiveObservation observed = server;
        if (checked == request || observed == null || !cluster.isPrimaryLeader()) {
            return;
        }
        if (pushed != request) {
            checkBefore = pushMissing(runner, observed);
            pushed = request;
        }
        if (observed.wal().backlog().stream().allMatch(it -> it.number() >= checkBefore)) {
            reportGaps();
            checked = request;
        }
    }

    /// Returns the number of the first segment that the check does not wait for.
    private long pushMissing(PgBackRest runner, ArchiveObservation observed)
            throws BackupException, IOException, SqlFailure, InterruptedException {
        WalDirectory wal = observed.wal();
        WalSegment current = observed.currentSegment();
        Set<String> leftToArchiver = Set.copyOf(wal.waiting());
        Catalog catalog = catalogs.require(Duration.ZERO);
        for (int timeline : ArchiveRules.missingHistories(ancestry, catalog)) {
            if (!leftToArchiver.contains(Ancestry.fileName(timeline))
                    && wal.history(timeline) != null) {
                push(runner, wal.historyFile(timeline));
            }
        }
        Path copies = runner.workDirectory().resolve("repair");
        try {
            for (WalSegment segment :
                    ArchiveRules.missing(wal.segments(), ancestry, current, catalog)) {
                Path copy = Files.createDirectories(copies).resolve(segment.toString());
                if (segment.number() >= givenUpBefore
                        && !leftToArchiver.contains(segment.toString())
                        && wal.copy(segment, copy)) {
                    push(runner, copy);
                }
                Files.deleteIfExists(copy);
            }
        } finally {
            DurableFiles.deleteTree(copies);
        }
        // A gap is visible only if a segment after it has been archived.
        var previous = new WalSegment(current.timeline(), current.number() - 1, current.size());
        return catalog.archive().contains(previous) ? current.number() : switchSegment(wal);
    }

    private void push(PgBackRest runner, Path file) throws BackupException, InterruptedException {
        if (!cluster.isPrimaryLeader()) {
            throw new BackupException("This member is no longer the leader.");
        }
        var _ = runner.run(PUSH_TIMEOUT, "archive-push", file.toAbsolutePath().toString());
        failure = null;
        LOG.info("Archived {}, which the repository lacked", file.getFileName());
    }

    /// Returns the number of the segment that is written after the switch.
    private long switchSegment(WalDirectory wal) throws SqlFailure {
        try (SqlSession connection = localServer.connect(QUERY_TIMEOUT)) {
            String end = connection.value("SELECT pg_catalog.pg_switch_wal()::text");
            return Math.ceilDiv(Lsn.parse(Objects.requireNonNull(end)).value(), wal.segmentSize());
        }
    }

    private void reportGaps() throws BackupException, InterruptedException {
        Catalog catalog = catalogs.require(Duration.ZERO);
        for (RecoveryWindow.WalGap gap : RecoveryWindow.of(catalog, ancestry.timeline()).gaps()) {
            WalSegment last = gap.last();
            // A listing can miss a segment that is archived while it runs.
            if (gap.first().number() < checkBefore) {
                events.found(
                        new ReportedGaps.GapSpan(
                                gap.first().toString(),
                                ancestry.segment(last.number() + 1, last.size()).toString()),
                        "The WAL archive lacks the segments %s to %s, and %s no longer has them. No restore can pass this gap. A new backup is taken unless one has been taken after the gap."
                                .formatted(gap.first(), last, cluster.name()));
            }
        }
    }
}
