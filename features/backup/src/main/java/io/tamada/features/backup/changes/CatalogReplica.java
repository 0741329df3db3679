package io.tamada.features.backup.changes;

import io.tamada.features.backup.changes.LiveNames.Relation;
import io.tamada.features.backup.changes.LiveNames.RelationFile;
import io.tamada.features.backup.wal.PageImages;
import io.tamada.features.backup.wal.WalRecord;
import io.tamada.features.backup.wal.WalRecord.BlockReference;
import io.tamada.features.backup.wal.WalRecord.RecordBody;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Keeps the rows of `pg_class`, `pg_namespace` and `pg_database` that the WAL shows, because a
/// dropped object is in no catalog any more. The first change of a page after a checkpoint logs the
/// whole page, so a row is known by the time it changes.
final class CatalogReplica {

    /// These are the operations of the resource manager `Heap`.
    static final int INSERT = 0x00;

    static final int DELETE = 0x10;
    static final int UPDATE = 0x20;
    static final int HOT_UPDATE = 0x40;
    private static final int IN_PLACE = 0x70;

    /// No column that is needed lies beyond this offset.
    private static final int KEPT_BYTES = 212;

    private static final int PUBLIC_SCHEMA = 2200;
    private static final int INVALID_DATABASE = -2;

    /// What a record has done to a catalog.
    sealed interface CatalogChange {}

    /// @param before null for a new relation.
    /// @param after null for a dropped relation.
    record RelationChange(int database, @Nullable Relation before, @Nullable Relation after)
            implements CatalogChange {}

    /// `DROP DATABASE` has marked a database as invalid.
    record Invalidation(int database) implements CatalogChange {}

    private enum Table {
        PG_CLASS,
        PG_NAMESPACE,
        PG_DATABASE,
        OTHER
    }

    private record RowAddress(RelationFile file, int block, int item) {}

    /// Identifies an object or a file node in a database, or a database if `database` is 0.
    record DatabaseObject(int database, int number) {}

    /// @param head the first bytes of the columns.
    private record Row(ByteBuffer head, int length) {}

    private final Map<RelationFile, Table> tables = new RecentMap<>();
    private final Map<RowAddress, Row> rows = new RecentMap<>();
    private final Map<DatabaseObject, Relation> byNode = new RecentMap<>();
    private final Map<DatabaseObject, String> names = new RecentMap<>();
    private final LiveNames live;
    private int magic;

    CatalogReplica(LiveNames live) {
        this.live = live;
    }

    static RelationFile file(BlockReference block) {
        return new RelationFile(block.tablespace(), block.database(), block.fileNode());
    }

    @Nullable Relation relation(RelationFile file) {
        Relation known = byNode.get(new DatabaseObject(file.database(), file.node()));
        return known == null ? live.relation(file) : known;
    }

    String databaseName(int oid) {
        return shown(database(oid), oid);
    }

    private @Nullable String database(int oid) {
        String name = names.get(new DatabaseObject(0, oid));
        return name == null ? live.database(oid) : name;
    }

    /// @param table null if the relation in the file is unknown.
    String tableName(RelationFile file, @Nullable Relation table) {
        return table == null
                ? "(file node %s)".formatted(Integer.toUnsignedString(file.node()))
                : shown(schema(file.database(), table), table.schema())
                        + "."
                        + shown(table.name(), table.oid());
    }

    private @Nullable String schema(int database, Relation table) {
        String schema = names.get(new DatabaseObject(database, table.schema()));
        schema = schema == null ? live.schema(database, table.schema()) : schema;
        return schema == null && table.schema() == PUBLIC_SCHEMA ? "public" : schema;
    }

    /// Whether the names of the table's database and schema are known.
    boolean knowsNames(int database, Relation table) {
        return database(database) != null && schema(database, table) != null;
    }

    /// A name can contain characters that a terminal would execute.
    private static String shown(@Nullable String name, int oid) {
        return name == null
                ? "(OID %s)".formatted(Integer.toUnsignedString(oid))
                : name.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
    }

    /// Applies a record that may refer to heap pages.
    @Nullable CatalogChange apply(WalRecord record, RecordBody body) {
        magic = record.magic();
        int operation = record.resourceManager() == WalRecord.HEAP ? record.info() & 0x70 : -1;
        for (BlockReference block : body.blocks()) {
            if (operation == IN_PLACE && block.tablespace() == WalRecord.GLOBAL_TABLESPACE) {
                tables.put(file(block), Table.PG_DATABASE);
            }
            if (block.fork() == 0 && block.image().hasRemaining() && table(block) != Table.OTHER) {
                load(block, PageImages.plain(block, magic));
            }
        }
        if (operation < 0 || body.blocks().isEmpty()) {
            return null;
        }
        BlockReference block = body.blocks().getFirst();
        Table table = table(block);
        if (table == Table.OTHER || (table == null && operation != INSERT)) {
            return null;
        }
        ByteBuffer main = body.main();
        Row before = null;
        Row after = null;
        switch (operation) {
            case DELETE -> before = rows.get(address(block, main.getChar(4)));
            case INSERT -> after = write(block, main.getChar(0), 0, null);
            case UPDATE, HOT_UPDATE -> {
                before = rows.get(address(body.blocks().getLast(), main.getChar(4)));
                after = write(block, main.getChar(12), main.get(7), before);
            }
            case IN_PLACE -> {
                RowAddress address = address(block, main.getChar(0));
                Row row =
                        block.data().hasRemaining()
                                ? store(address, block.data(), table)
                                : rows.get(address);
                int limit = magic < WalRecord.MAGIC_OF_15 ? 208 : 80;
                return row != null
                                && table == Table.PG_DATABASE
                                && row.head().getInt(limit) == INVALID_DATABASE
                        ? new Invalidation(row.head().getInt(0))
                        : null;
            }
            default -> {}
        }
        if (table(block) != Table.PG_CLASS || (operation == INSERT ? after : before) == null) {
            return null;
        }
        return operation != DELETE && after == null
                ? null
                : new RelationChange(
                        block.database(),
                        before == null ? null : parse(before),
                        after == null ? null : parse(after));
    }

    /// Returns null until a row of the file has been seen.
    private @Nullable Table table(BlockReference block) {
        return switch (block.fileNode()) {
            case 1259 -> Table.PG_CLASS;
            case 1262 -> Table.PG_DATABASE;
            case 2615 -> Table.PG_NAMESPACE;
            default -> tables.get(file(block));
        };
    }

    /// `VACUUM FULL` moves `pg_class` to another file, which is recognized by the form of its rows.
    private Table classify(BlockReference block, int columns, ByteBuffer row) {
        Table table = table(block);
        if (table == null) {
            boolean isClass =
                    (columns & 0x7FF) == 33 + shift() / 4
                            && row.limit() >= 140 + shift()
                            && row.get(67) == 0
                            && "put".indexOf(row.get(114 + shift())) >= 0
                            && "riStvmcfpI".indexOf(row.get(115 + shift())) >= 0;
            table = isClass ? Table.PG_CLASS : Table.OTHER;
            tables.put(file(block), table);
        }
        return table;
    }

    /// PostgreSQL 18 has inserted the column `relallfrozen`.
    private int shift() {
        return magic < WalRecord.MAGIC_OF_18 ? 0 : 4;
    }

    private void load(BlockReference block, ByteBuffer page) {
        if (page.limit() < 24 || page.getChar(12) == 0) {
            return;
        }
        int size = page.getChar(18) & 0xFF00;
        if (page.getChar(16) != size) {
            // Only the pages of indexes and sequences have a special space.
            tables.put(file(block), Table.OTHER);
            return;
        }
        for (int item = 1; 20 + 4 * item < page.getChar(12); item++) {
            int pointer = page.getInt(20 + 4 * item);
            if ((pointer >> 15 & 3) == 1) {
                int start = (pointer & 0x7FFF) - (size - page.limit());
                int header = Byte.toUnsignedInt(page.get(start + 22));
                ByteBuffer row = page.slice(start + header, (pointer >>> 17) - header);
                Table table = classify(block, page.getChar(start + 18), row);
                if (table == Table.OTHER) {
                    return;
                }
                var _ = store(address(block, item), row, table);
            }
        }
    }

    /// Stores a new row. An update omits the bytes at both ends that it has not changed.
    private @Nullable Row write(BlockReference block, int item, int flags, @Nullable Row old) {
        RowAddress address = address(block, item);
        ByteBuffer data = block.data().duplicate().order(ByteOrder.nativeOrder());
        if (!data.hasRemaining()) {
            return rows.get(address);
        }
        int prefix = (flags & 0x20) == 0 ? 0 : data.getChar();
        int suffix = (flags & 0x40) == 0 ? 0 : data.getChar();
        int columns = data.getChar(data.position());
        data.position(data.position() + 5 + Byte.toUnsignedInt(data.get(data.position() + 4)) - 23);
        byte[] former = old == null ? new byte[0] : Arrays.copyOf(old.head().array(), old.length());
        if (Math.max(prefix, suffix) > former.length) {
            rows.remove(address);
            return null;
        }
        ByteBuffer row = ByteBuffer.allocate(prefix + data.remaining() + suffix);
        row.put(former, 0, prefix).put(data).put(former, former.length - suffix, suffix).flip();
        Table table = classify(block, columns, row);
        return table == Table.OTHER ? null : store(address, row, table);
    }

    private Row store(RowAddress address, ByteBuffer columns, @Nullable Table table) {
        byte[] head = new byte[KEPT_BYTES];
        columns.get(0, head, 0, Math.min(KEPT_BYTES, columns.limit()));
        var row = new Row(ByteBuffer.wrap(head).order(ByteOrder.nativeOrder()), columns.limit());
        rows.put(address, row);
        int database = address.file().database();
        if (table != Table.PG_CLASS) {
            names.put(new DatabaseObject(database, row.head().getInt(0)), name(row));
        } else if (!parse(row).isTransient()) {
            byNode.put(new DatabaseObject(database, parse(row).node()), parse(row));
        }
        return row;
    }

    private Relation parse(Row row) {
        ByteBuffer head = row.head();
        return new Relation(
                head.getInt(0),
                head.getInt(68),
                name(row),
                (char) head.get(115 + shift()),
                head.getInt(92),
                head.getInt(88),
                head.get(114 + shift()) == 't' || head.getInt(128 + shift()) != 0,
                (long) head.getFloat(100));
    }

    /// In all three catalogs, the name follows the OID.
    private static String name(Row row) {
        int length = 0;
        while (length < 63 && row.head().get(4 + length) != 0) {
            length++;
        }
        return new String(row.head().array(), 4, length, StandardCharsets.UTF_8);
    }

    private static RowAddress address(BlockReference block, int item) {
        return new RowAddress(file(block), block.number(), item);
    }
}
