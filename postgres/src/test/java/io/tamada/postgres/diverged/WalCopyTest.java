package io.tamada.postgres.diverged;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.core.cluster.DivergedWalSettings;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.postgres.files.TimelineFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Copies segments of 1 MB that consist of page headers. Timeline 2 begins in segment 10.
class WalCopyTest {

    private static final int SIZE = 1 << 20;
    private static final int PAGE = 8192;
    private static final int FULL = SIZE / PAGE;
    private static final long PLENTY = 1L << 30;
    private static final String HISTORY = "1\t0/A00100\tno recovery target specified\n";
    private static final Instant NOW = Instant.parse("2027-01-04T01:02:03Z");

    @TempDir private Path state;
    @TempDir private Path wal;
    private WalCopy.ProgressListener listener = _ -> {};

    @BeforeEach
    void writeHistory() throws IOException {
        Files.createDirectory(wal.resolve("archive_status"));
        Files.writeString(wal.resolve("00000002.history"), HISTORY);
    }

    @Test
    void keepsTheWrittenPagesOfItsOwnHistoryForTheOwnerOnly() throws Exception {
        write(1, 9, FULL);
        write(1, 10, 3);
        write(2, 10, FULL);
        write(2, 11, 5);
        write(3, 11, FULL);
        Files.copy(wal.resolve(name(1, 9)), wal.resolve(name(2, 12)));

        KeptWal kept = copy(10, PLENTY, PLENTY);

        assertThat(pages(kept)).containsExactly("1/9:128", "2/10:128", "2/11:5");
        assertThat(kept.shortfall()).isNull();
        assertThat(kept.bytes()).isEqualTo(2 * SIZE + 5 * PAGE);
        assertThat(store().list()).containsExactly(kept);
        assertThat(kept.directory().resolve(name(2, 10)))
                .hasSameBinaryContentAs(wal.resolve(name(2, 10)));
        assertThat(kept.directory().resolve("00000002.history")).hasContent(HISTORY);
        try (Stream<Path> files = Files.walk(state.resolve("diverged-wal"))) {
            for (Path file : files.toList()) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .endsWith("------");
            }
        }
    }

    @Test
    void keepsNothingIfTheWalEndsBeforeTheFork() throws Exception {
        write(2, 10, FULL);

        assertThat(attempt(11, PLENTY, PLENTY, NOW)).isNull();
        assertThat(store().exists()).isFalse();
    }

    @Test
    void keepsEarlierSegmentsOnlyWhileTheyAreCloseOrUnarchived() throws Exception {
        for (int number = 11; number <= 30; number++) {
            write(2, number, 1);
        }
        Files.createFile(wal.resolve("archive_status/" + name(2, 13) + ".ready"));

        assertThat(pages(copy(30, PLENTY, PLENTY))).hasSize(18).startsWith("2/13:1");
    }

    @Test
    void keepsTheBeginningOfWalThatExceedsTheLimit() throws Exception {
        write(2, 10, FULL);
        write(2, 11, FULL);
        write(2, 12, FULL);

        KeptWal kept = copy(11, SIZE + 2 * PAGE + 1, PLENTY);

        assertThat(pages(kept)).containsExactly("2/11:128", "2/12:2");
        assertThat(kept.shortfall()).isEqualTo(WalCopy.TOO_LARGE);
    }

    @Test
    void recordsTheLossOnAFullDiskAndSparesOlderWal() throws Exception {
        write(2, 10, 4);
        KeptWal older = copy(10, SIZE, PLENTY);
        write(2, 11, FULL);

        KeptWal kept = copy(11, SIZE, 0);

        assertThat(pages(kept)).isEmpty();
        assertThat(kept.shortfall()).isEqualTo(WalCopy.DISK_IS_FULL);
        assertThat(store().list()).containsExactly(older, kept);
    }

    @Test
    void newWalDisplacesTheOldest() throws Exception {
        write(2, 10, FULL);
        var _ = copy(10, 2 * SIZE, PLENTY);
        Files.delete(wal.resolve(name(2, 10)));
        write(2, 11, FULL);
        KeptWal second = copy(11, 2 * SIZE, PLENTY);
        write(2, 12, 1);

        KeptWal third = copy(12, 2 * SIZE, PLENTY);

        assertThat(store().list()).containsExactly(second, third);
        assertThat(pages(third)).containsExactly("2/12:1");
    }

    @Test
    void anotherAttemptOnlyAddsWhatIsNew() throws Exception {
        write(2, 10, FULL);
        write(2, 11, 5);
        KeptWal first = copy(10, PLENTY, PLENTY);
        Instant later = NOW.plusSeconds(10);
        assertThat(attempt(10, PLENTY, PLENTY, later)).isNull();

        // Crash recovery has added a record to the last page, and has recycled the first segment.
        Files.move(wal.resolve(name(2, 10)), wal.resolve(name(2, 12)));
        byte[] last = Files.readAllBytes(wal.resolve(name(2, 11)));
        last[5 * PAGE - 1] = 1;
        Files.write(wal.resolve(name(2, 11)), last);
        KeptWal second = Objects.requireNonNull(attempt(10, PLENTY, PLENTY, later));

        assertThat(store().list()).containsExactly(second);
        assertThat(second.directory()).isEqualTo(first.directory());
        assertThat(pages(second)).containsExactly("2/10:128", "2/11:5");
        assertThat(second.directory().resolve(name(2, 11))).hasBinaryContent(last);
    }

    @Test
    void aCancelledCopyIsInvisibleAndIsRemoved() throws Exception {
        write(2, 10, FULL);
        write(2, 11, 5);
        listener =
                segment -> {
                    if (segment.equals(name(2, 11))) {
                        throw new InterruptedException();
                    }
                };

        assertThatThrownBy(() -> copy(10, PLENTY, PLENTY)).isInstanceOf(InterruptedException.class);

        assertThat(store().list()).isEmpty();
        store().enforce(DivergedWalSettings.DEFAULTS, NOW);
        assertThat(state.resolve("diverged-wal")).isEmptyDirectory();
    }

    @Test
    void walIsRemovedWhenItExceedsTheAgeOrALoweredSize() throws Exception {
        write(2, 10, 4);
        var limits = new DivergedWalSettings(4 * PAGE, Duration.ofHours(1));
        KeptWal kept = copy(10, PLENTY, PLENTY);
        store().enforce(limits, NOW.plusSeconds(3600));
        assertThat(store().list()).containsExactly(kept);

        store().enforce(limits, NOW.plusSeconds(3601));
        assertThat(kept.directory()).doesNotExist();

        kept = copy(10, PLENTY, PLENTY);
        store().enforce(new DivergedWalSettings(3 * PAGE, Duration.ofHours(1)), NOW);
        assertThat(kept.directory()).doesNotExist();
    }

    @Test
    void releasedWalIsStillReported() throws Exception {
        write(2, 10, 4);
        var _ = copy(10, PLENTY, PLENTY);

        store().releaseFor(state);

        KeptWal released = store().list().getFirst();
        assertThat(pages(released)).isEmpty();
        assertThat(released.bytes()).isZero();
        assertThat(released.shortfall()).isEqualTo(WalCopy.DISK_IS_FULL);
    }

    @Test
    void walGivesWayWhileTheServerCanStillCreateASegment() throws Exception {
        write(2, 10, 4);
        KeptWal kept = copy(10, PLENTY, PLENTY);

        onDisk(64, 300).releaseIfDiskIsFull();
        assertThat(store().list()).containsExactly(kept);

        onDisk(63, 300).releaseIfDiskIsFull();
        assertThat(pages(store().list().getFirst())).isEmpty();
        assertThat(store().isCurrent(kept)).isFalse();
    }

    @Test
    void aCopyTakesHalfOfTheSpaceBeyondTheReserve() {
        assertThat(onDisk(60, 300).spareBytes(16 << 20)).isZero();
        assertThat(onDisk(70, 300).spareBytes(16 << 20)).isEqualTo(3 << 20);
        assertThat(onDisk(300, 10_000).spareBytes(16 << 20)).isEqualTo(100 << 20);
        assertThat(onDisk(1044, 1_000_000).spareBytes(16 << 20)).isEqualTo(10 << 20);
        assertThat(onDisk(532, 10_000).spareBytes(256 << 20)).isEqualTo(10 << 20);
    }

    private KeptWalStore onDisk(long freeMegabytes, long totalMegabytes) {
        return new KeptWalStore(state, () -> freeMegabytes << 20, () -> totalMegabytes << 20);
    }

    private KeptWalStore store() {
        return new KeptWalStore(state);
    }

    private KeptWal copy(int forkSegment, long maxBytes, long spareBytes) throws Exception {
        return Objects.requireNonNull(attempt(forkSegment, maxBytes, spareBytes, NOW));
    }

    private @Nullable KeptWal attempt(int forkSegment, long maxBytes, long spareBytes, Instant now)
            throws Exception {
        var local = new WalCopy.LocalWal(wal, "7", new Timeline(2), TimelineFiles.parse(HISTORY));
        var fork = new ForkPoint(new Lsn((long) forkSegment * SIZE + 512), true);
        return new WalCopy(store(), local, fork, listener).run(maxBytes, spareBytes, now);
    }

    /// Lists the segments as `TIMELINE/NUMBER:PAGES`.
    private static List<String> pages(KeptWal kept) throws IOException {
        return kept.segments().stream()
                .map(it ->
                        "%c/%d:%d"
                                .formatted(
                                        it.name().charAt(7),
                                        it.start().value() / SIZE,
                                        it.written() / PAGE))
                .toList();
    }

    private static String name(int timeline, int number) {
        return "%08X%016X".formatted(timeline, number);
    }

    private void write(int timeline, int number, int pages) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(SIZE).order(ByteOrder.nativeOrder());
        for (int page = 0; page < pages; page++) {
            bytes.putLong(page * PAGE + 8, (long) number * SIZE + (long) page * PAGE);
        }
        bytes.putInt(32, SIZE).putInt(36, PAGE);
        Files.write(wal.resolve(name(timeline, number)), bytes.array());
    }
}
