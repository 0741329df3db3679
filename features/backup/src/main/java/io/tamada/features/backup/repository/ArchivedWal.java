package io.tamada.features.backup.repository;

import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.wal.WalReader;
import io.tamada.platform.os.ZstdInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/// Reads segments from the archive of one major version. One thread at a time may use it.
public final class ArchivedWal {

    private static final Duration FETCH_TIMEOUT = Duration.ofMinutes(5);

    private final PgBackRest pgBackRest;
    private final String directory;
    private String listed = "";
    private List<String> files = List.of();

    /// @param directory the archive's path in the repository, such as `archive/main/17-1`.
    public ArchivedWal(PgBackRest pgBackRest, String directory) {
        this.pgBackRest = pgBackRest;
        this.directory = directory;
    }

    /// Passes the records of a segment to the reader. Returns false if the segment is missing or
    /// damaged, and throws if the repository is unreachable.
    public boolean read(WalSegment segment, WalReader reader)
            throws BackupException, InterruptedException {
        return fetch(segment, (in, _) -> reader.read(segment, in));
    }

    /// Writes a segment to a file, and verifies its checksum. The result is like that of [#read].
    public boolean copy(WalSegment segment, Path target)
            throws BackupException, InterruptedException {
        return fetch(
                segment,
                (in, checksum) -> {
                    var digest = new DigestInputStream(in, sha1());
                    Files.copy(digest, target, StandardCopyOption.REPLACE_EXISTING);
                    return HexFormat.of()
                            .formatHex(digest.getMessageDigest().digest())
                            .equals(checksum);
                });
    }

    private static MessageDigest sha1() {
        try {
            return MessageDigest.getInstance("SHA-1");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private interface SegmentReader {
        /// @param checksum the SHA-1 of the segment, which pgBackRest has put into the file name.
        boolean read(InputStream in, String checksum) throws IOException;
    }

    private boolean fetch(WalSegment segment, SegmentReader reader)
            throws BackupException, InterruptedException {
        String name = segment.toString();
        String parent = directory + "/" + name.substring(0, 16);
        if (!parent.equals(listed)) {
            files = pgBackRest.list(parent);
            listed = parent;
        }
        for (String file : files) {
            if (file.matches(name + "-[0-9a-f]{40}(\\.zst|\\.gz)?")) {
                try {
                    return pgBackRest.run(
                            FETCH_TIMEOUT,
                            List.of("repo-get", parent + "/" + file),
                            fetched -> read(fetched, file, reader));
                } catch (BackupException failure) {
                    if (!failure.isDamagedFile()) {
                        throw failure;
                    }
                }
            }
        }
        return false;
    }

    private static boolean read(Path fetched, String name, SegmentReader reader)
            throws IOException {
        try (InputStream stored = Files.newInputStream(fetched);
                InputStream in =
                        name.endsWith(".zst")
                                ? new ZstdInputStream(stored)
                                : name.endsWith(".gz") ? new GZIPInputStream(stored) : stored) {
            return reader.read(in, name.split("[-.]", -1)[1]);
        } catch (ZipException | EOFException _) {
            return false;
        }
    }

    /// Returns the latest [WalRecord#time] in a segment, or null if no record has a time.
    public @Nullable Instant lastTime(WalSegment segment)
            throws BackupException, InterruptedException {
        var latest = new AtomicReference<@Nullable Instant>();
        boolean _ =
                read(
                        segment,
                        new WalReader(record -> {
                            Instant time = record.time();
                            Instant known = latest.get();
                            if (time != null && (known == null || time.isAfter(known))) {
                                latest.set(time);
                            }
                        }));
        return latest.get();
    }
}
