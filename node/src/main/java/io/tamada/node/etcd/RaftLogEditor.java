package io.tamada.node.etcd;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.stream.Stream;

/// Prepares a stopped member for a recovery by appending to its write-ahead log. It raises the Raft
/// term, and promotes a learner with a committed configuration change.
///
/// `etcd --force-new-cluster` works in the same way: it appends the removal of every other member.
/// It does not promote a learner, and so fails on one with "removed all voters". Restoring a
/// snapshot instead would need a second program, and would change the cluster ID, by which the
/// former voter finds out that it has been removed.
///
/// Nothing is written unless the checksums of all records confirm the expected format of the log.
final class RaftLogEditor {

    private static final int METADATA_RECORD = 1;
    private static final int ENTRY_RECORD = 2;
    private static final int STATE_RECORD = 3;
    private static final int CRC_RECORD = 4;
    private static final int SNAPSHOT_RECORD = 5;

    private static final int CONF_CHANGE_ENTRY = 1;
    private static final int ADD_VOTER = 0;
    private static final int CASTAGNOLI_POLYNOMIAL = 0x82F63B78;
    private static final long LENGTH_MASK = (1L << 56) - 1;
    private static final int RECORD_LIMIT_BYTES = 4 << 20;
    private static final int SECTOR_BYTES = 512;

    private final Path file;
    private long memberId;
    private long term;
    private long lastIndex;
    private long commitIndex = -1;
    private int crc;
    private int end;

    private RaftLogEditor(Path file) {
        this.file = file;
    }

    /// @param data etcd's data directory. No etcd may be running on it.
    /// @param minimumTerm the lowest Raft term that the member has afterwards.
    static void prepareRecovery(Path data, boolean learner, long minimumTerm) throws IOException {
        Path directory = data.resolve("member").resolve("wal");
        try (Stream<Path> files = Files.list(directory)) {
            RaftLogEditor log =
                    new RaftLogEditor(
                            files.filter(path -> path.toString().endsWith(".wal"))
                                    .max(Comparator.naturalOrder())
                                    .orElseThrow(() -> new IOException(directory + " is empty")));
            log.read();
            log.term = Math.max(log.term, minimumTerm);
            log.append(learner);
        }
    }

    /// The file is mapped because its 64 MB do not fit into the agent's heap.
    private void read() throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            read(
                    channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size())
                            .order(ByteOrder.LITTLE_ENDIAN));
        }
    }

    private void read(ByteBuffer log) throws IOException {
        // The name is SEQUENCE-INDEX.wal, with the index of the first entry of this file.
        String name = String.valueOf(file.getFileName());
        lastIndex = Long.parseLong(name, name.indexOf('-') + 1, name.indexOf('.'), 16) - 1;
        while (log.remaining() >= Long.BYTES) {
            long header = log.getLong();
            long length = header & LENGTH_MASK;
            int padding = header < 0 ? (int) (header >>> 56) & 7 : 0;
            if (length == 0 || length + padding > log.remaining()) {
                break;
            }
            if (length > RECORD_LIMIT_BYTES) {
                throw new IOException(file + " has an oversized record at offset " + end);
            }
            byte[] record = new byte[(int) length];
            log.get(record).position(log.position() + padding);
            if (!accept(ProtobufFields.parse(record))) {
                if (isTorn(log, end + Long.BYTES, log.position())) {
                    break;
                }
                throw new IOException(file + " has an invalid record at offset " + end);
            }
            end = log.position();
        }
        if (memberId == 0 || term == 0 || commitIndex < 0) {
            throw new IOException(file + " does not contain the state of an etcd member");
        }
    }

    /// A power failure leaves sectors of zeros in the last record. etcd discards that record too.
    private static boolean isTorn(ByteBuffer log, int from, int to) {
        boolean zeros = true;
        for (int i = from; i < to; i++) {
            zeros &= log.get(i) == 0;
            if ((i + 1) % SECTOR_BYTES == 0 || i + 1 == to) {
                if (zeros) {
                    return true;
                }
                zeros = true;
            }
        }
        return false;
    }

    /// @return false when the record is damaged.
    private boolean accept(ProtobufFields record) {
        int type = (int) record.number(1);
        int expected = (int) record.number(2);
        if (type == CRC_RECORD) {
            crc = expected;
            return true;
        }
        if (type < METADATA_RECORD
                || type > SNAPSHOT_RECORD
                || checksum(crc, record.bytes(3)) != expected) {
            return false;
        }
        crc = expected;
        ProtobufFields content = ProtobufFields.parse(record.bytes(3));
        switch (type) {
            case METADATA_RECORD -> memberId = content.number(1);
            case ENTRY_RECORD -> {
                term = Math.max(term, content.number(2));
                lastIndex = content.number(3);
            }
            case STATE_RECORD -> {
                term = Math.max(term, content.number(1));
                commitIndex = content.number(3);
            }
            default -> lastIndex = Math.max(lastIndex, content.number(1));
        }
        return true;
    }

    private byte[] promotion(long index) {
        String member = "{\"id\":%s,\"isPromote\":true}".formatted(Long.toUnsignedString(memberId));
        byte[] change =
                new ProtobufFields()
                        .put(2, ADD_VOTER)
                        .put(3, memberId)
                        .put(4, member.getBytes(StandardCharsets.UTF_8))
                        .encode();
        return frame(
                ENTRY_RECORD,
                new ProtobufFields()
                        .put(1, CONF_CHANGE_ENTRY)
                        .put(2, term)
                        .put(3, index)
                        .put(4, change));
    }

    private void append(boolean learner) throws IOException {
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        if (learner) {
            commitIndex = lastIndex + 1;
            records.writeBytes(promotion(commitIndex));
        }
        records.writeBytes(
                frame(STATE_RECORD, new ProtobufFields().put(1, term).put(3, commitIndex)));
        try (FileChannel log = FileChannel.open(file, StandardOpenOption.WRITE)) {
            log.truncate(end).position(end);
            ByteBuffer pending = ByteBuffer.wrap(records.toByteArray());
            while (pending.hasRemaining()) {
                log.write(pending);
            }
            log.force(true);
        }
    }

    private byte[] frame(int type, ProtobufFields content) {
        byte[] data = content.encode();
        crc = checksum(crc, data);
        byte[] record =
                new ProtobufFields()
                        .put(1, type)
                        .put(2, Integer.toUnsignedLong(crc))
                        .put(3, data)
                        .encode();
        int padding = -record.length & 7;
        return ByteBuffer.allocate(Long.BYTES + record.length + padding)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(record.length | (padding == 0 ? 0 : (0x80L | padding) << 56))
                .put(record)
                .array();
    }

    /// CRC-32C, continued from an earlier value, which the JDK's class cannot do.
    private static int checksum(int previous, byte[] data) {
        int value = ~previous;
        for (byte next : data) {
            value ^= next & 0xFF;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                value = (value >>> 1) ^ (-(value & 1) & CASTAGNOLI_POLYNOMIAL);
            }
        }
        return ~value;
    }
}
