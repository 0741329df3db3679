package io.tamada.features.backup.wal;

import io.tamada.core.wal.Lsn;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One record of the WAL, in the format of PostgreSQL 13 and later (`xlogrecord.h`).
///
/// @param position the first byte of the record.
/// @param magic identifies the version of the format.
/// @param bytes the record with its header. It is valid only until the next record is read, and is
///     cut off after [WalReader#MAX_RECORD_BYTES].
public record WalRecord(Lsn position, int magic, ByteBuffer bytes) {

    /// These are the IDs of resource managers.
    public static final int XLOG = 0;

    public static final int TRANSACTION = 1;
    public static final int DATABASE = 4;
    public static final int RELATION_MAP = 7;
    public static final int STANDBY = 8;
    public static final int HEAP2 = 9;
    public static final int HEAP = 10;

    /// These are the values of [#magic] in the versions that have changed a format.
    public static final int MAGIC_OF_15 = 0xD110;

    public static final int MAGIC_OF_18 = 0xD118;

    public static final int GLOBAL_TABLESPACE = 1664;

    static final int HEADER_BYTES = 24;

    private static final Instant POSTGRES_EPOCH = Instant.parse("2000-01-01T00:00:00Z");

    /// A page that the record changes.
    ///
    /// @param fork 0 for the data of a relation, as opposed to its maps.
    /// @param image the full-page image without its hole; empty if there is none.
    /// @param imageFlags the field `bimg_info`, which names the compression.
    public record BlockReference(
            int tablespace,
            int database,
            int fileNode,
            int fork,
            int number,
            ByteBuffer image,
            int imageFlags,
            ByteBuffer data) {}

    /// The parts of a record after its header.
    public record RecordBody(List<BlockReference> blocks, ByteBuffer main) {}

    /// @param relation the offset of the tablespace, database and file node in the record.
    private record BlockHeader(
            int relation, int fork, int number, int imageLength, int imageFlags, int dataLength) {}

    public int xid() {
        return bytes.getInt(4);
    }

    /// Returns the position of the record that this one follows.
    public Lsn previous() {
        return new Lsn(bytes.getLong(8));
    }

    /// Whether the record is longer than [#bytes].
    public boolean isCutOff() {
        return bytes.getInt(0) > bytes.limit();
    }

    public int resourceManager() {
        return Byte.toUnsignedInt(bytes.get(17));
    }

    /// Returns the bits of `xl_info` that belong to the resource manager.
    public int info() {
        return bytes.get(16) & 0xF0;
    }

    /// Whether the record commits an ordinary or a prepared transaction.
    public boolean isCommit() {
        return resourceManager() == TRANSACTION
                && ((info() & 0x70) == 0 || (info() & 0x70) == 0x30);
    }

    /// Whether the record commits or aborts a transaction or a subtransaction.
    public boolean endsTransaction() {
        return isCommit()
                || (resourceManager() == TRANSACTION
                        && ((info() & 0x70) == 0x20 || (info() & 0x70) == 0x40));
    }

    boolean isSegmentSwitch() {
        return resourceManager() == XLOG && info() == 0x40;
    }

    /// Whether the record makes a standby take an `ACCESS EXCLUSIVE` lock.
    public boolean locksRelation() {
        return resourceManager() == STANDBY && info() == 0;
    }

    /// Whether the record may be one of those with which `DROP DATABASE` destroys a database before
    /// it commits. It marks the row in `pg_database` in place, and then removes the files.
    public boolean mayDestroyDatabase() {
        return resourceManager() == DATABASE
                || (resourceManager() == HEAP
                        && (info() & 0x70) == 0x70
                        && body().blocks().getFirst().tablespace() == GLOBAL_TABLESPACE);
    }

    /// Returns the time of a commit, an abort, a restore point, a promotion or a checkpoint, and
    /// null for any other record. Every transaction that had committed by then precedes the record.
    public @Nullable Instant time() {
        if (endsTransaction()
                || (resourceManager() == XLOG && (info() == 0x70 || info() == 0x90))) {
            return POSTGRES_EPOCH.plus(body().main().getLong(0), ChronoUnit.MICROS);
        }
        // The field CheckPoint.time has the same offset in all supported versions.
        return resourceManager() == XLOG && info() <= 0x10
                ? Instant.ofEpochSecond(body().main().getLong(64))
                : null;
    }

    /// Splits the record. The parts are valid for as long as [#bytes] is.
    public RecordBody body() {
        ByteBuffer header = part(0, bytes.limit()).position(HEADER_BYTES);
        int total = bytes.getInt(0);
        // The headers of all parts come first, so the offsets are known only after the last one.
        List<BlockHeader> blocks = new ArrayList<>();
        int relation = 0;
        int payload = 0;
        int mainLength = 0;
        while (header.position() + payload < total) {
            int id = Byte.toUnsignedInt(header.get());
            if (id >= 254) {
                mainLength = id == 255 ? Byte.toUnsignedInt(header.get()) : header.getInt();
                break;
            } else if (id >= 252) {
                header.position(header.position() + (id == 253 ? Short.BYTES : Integer.BYTES));
                continue;
            }
            int flags = header.get();
            int data = header.getChar();
            int image = 0;
            int imageFlags = 0;
            if ((flags & 0x10) != 0) {
                image = header.getChar();
                imageFlags = header.position(header.position() + Short.BYTES).get();
                if ((imageFlags & 1) != 0 && PageImages.isCompressed(imageFlags, magic)) {
                    header.position(header.position() + Short.BYTES);
                }
            }
            if ((flags & 0x80) == 0) {
                relation = header.position();
                header.position(relation + 3 * Integer.BYTES);
            }
            blocks.add(
                    new BlockHeader(
                            relation, flags & 0x0F, header.getInt(), image, imageFlags, data));
            payload += image + data;
        }
        List<BlockReference> references = new ArrayList<>();
        int at = header.position();
        for (BlockHeader block : blocks) {
            references.add(
                    new BlockReference(
                            bytes.getInt(block.relation()),
                            bytes.getInt(block.relation() + 4),
                            bytes.getInt(block.relation() + 8),
                            block.fork(),
                            block.number(),
                            part(at, block.imageLength()),
                            block.imageFlags(),
                            part(at + block.imageLength(), block.dataLength())));
            at += block.imageLength() + block.dataLength();
        }
        return new RecordBody(references, part(at, mainLength));
    }

    private ByteBuffer part(int offset, int length) {
        int start = Math.min(offset, bytes.limit());
        return bytes.slice(start, Math.min(length, bytes.limit() - start)).order(bytes.order());
    }
}
