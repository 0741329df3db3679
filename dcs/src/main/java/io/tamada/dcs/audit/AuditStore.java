package io.tamada.dcs.audit;

import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.KeyValue;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.Txn;
import io.tamada.dcs.kv.Txn.Compare;
import io.tamada.dcs.kv.Txn.Op;
import io.tamada.platform.audit.AuditCategory;
import io.tamada.platform.audit.AuditEntry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Keeps the audit log in etcd. Each category has one key for each entry, which is named by a
/// sequence number, and a key `range` with the first and the next number. The transaction that adds
/// entries also deletes those beyond the capacity, so the size is bounded without any cleanup.
public final class AuditStore {

    /// etcd allows 128 operations in a transaction, and each entry can need two.
    public static final int MAX_BATCH = 50;

    /// The keys of a page differ only in their last two digits.
    private static final int PAGE_SIZE = 100;

    private static final int MAX_ATTEMPTS = 10;
    private static final Pattern RANGE = Pattern.compile("(\\d{1,12}) (\\d{1,12})");

    private record SequenceRange(long first, long next, long revision) {}

    private final EtcdKv kv;
    private final String prefix;
    private final Duration timeout;

    /// @param timeout the timeout of each request to etcd.
    public AuditStore(EtcdKv kv, ClusterKeys keys, Duration timeout) {
        this.kv = kv;
        this.prefix = keys.auditLog.text();
        this.timeout = timeout;
    }

    /// Adds at most [#MAX_BATCH] entries of one category. After a failure, they can be added again.
    public void append(List<AuditEntry> entries) throws IOException {
        AuditCategory category = entries.getFirst().part();
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            SequenceRange range = range(category);
            List<Op> puts = new ArrayList<>();
            long next = range.next();
            for (AuditEntry entry : entries) {
                puts.add(
                        new Op.Put(key(category, next++), Bytes.utf8(AuditCodec.encode(entry)), 0));
            }
            long first =
                    Math.clamp(
                            next - category.capacity(), range.first(), range.first() + MAX_BATCH);
            if (move(category, range, first, next, puts)) {
                return;
            }
        }
        throw new IOException("too many writers are adding entries at the same time");
    }

    /// Deletes the entries that are older than the time, up to the first one that is not.
    public void expire(Instant before) throws IOException {
        for (AuditCategory category : AuditCategory.values()) {
            boolean hasMoved = true;
            while (hasMoved) {
                SequenceRange range = range(category);
                long first = range.first();
                long end = Math.min(range.next(), (first / PAGE_SIZE + 1) * PAGE_SIZE);
                Map<Bytes, AuditEntry> page =
                        first < end ? page(category, first / PAGE_SIZE) : Map.of();
                while (first < end && isExpired(page.get(key(category, first)), before)) {
                    first++;
                }
                hasMoved =
                        first > range.first()
                                && move(category, range, first, range.next(), List.of());
            }
        }
    }

    private static boolean isExpired(@Nullable AuditEntry entry, Instant before) {
        return entry == null || entry.time().isBefore(before);
    }

    /// Returns the latest entries that pass the filter, the oldest first.
    public List<AuditEntry> read(Predicate<AuditEntry> filter, int limit) throws IOException {
        Map<String, AuditEntry> found = new LinkedHashMap<>();
        Set<String> ended = new HashSet<>();
        // A request that has started can end as a refusal, so the refusals are read first.
        for (AuditCategory category : List.of(AuditCategory.values()).reversed()) {
            SequenceRange range = range(category);
            int before = found.size();
            for (long page = Math.floorDiv(range.next() - 1, PAGE_SIZE);
                    page >= range.first() / PAGE_SIZE && found.size() - before < limit;
                    page--) {
                for (AuditEntry entry : page(category, page).sequencedValues().reversed()) {
                    boolean isCurrent =
                            entry.hasEnded() ? ended.add(entry.id()) : !ended.contains(entry.id());
                    if (isCurrent) {
                        found.compute(entry.id(), (_, _) -> filter.test(entry) ? entry : null);
                    }
                }
            }
        }
        return List.copyOf(found.values()).reversed().stream()
                .sorted(Comparator.comparing(AuditEntry::time))
                .skip(Math.max(0, found.size() - limit))
                .toList();
    }

    private boolean move(
            AuditCategory category, SequenceRange from, long first, long next, List<Op> puts)
            throws IOException {
        List<Op> writes = new ArrayList<>(puts);
        for (long number = from.first(); number < first; number++) {
            writes.add(new Op.Delete(key(category, number)));
        }
        writes.add(new Op.Put(rangeKey(category), Bytes.utf8(first + " " + next), 0));
        Compare unchanged = new Compare.ModRevisionIs(rangeKey(category), from.revision());
        return kv.txn(new Txn(List.of(unchanged), writes, List.of()), timeout)
                .orThrow()
                .succeeded();
    }

    private SequenceRange range(AuditCategory category) throws IOException {
        List<KeyValue> keys =
                kv.range(new KeyRange.Key(rangeKey(category)), timeout).orThrow().kvs();
        if (keys.isEmpty()) {
            return new SequenceRange(0, 0, 0);
        }
        Matcher numbers = RANGE.matcher(keys.getFirst().value().text());
        if (!numbers.matches()) {
            throw new IOException(
                    "the key %s does not contain two numbers".formatted(rangeKey(category)));
        }
        return new SequenceRange(
                Long.parseLong(numbers.group(1)),
                Long.parseLong(numbers.group(2)),
                keys.getFirst().modRevision());
    }

    private SequencedMap<Bytes, AuditEntry> page(AuditCategory category, long page)
            throws IOException {
        var range = new KeyRange.Prefix(key(category, String.format(Locale.ROOT, "%010d", page)));
        SequencedMap<Bytes, AuditEntry> entries = new LinkedHashMap<>();
        for (KeyValue stored : kv.range(range, timeout).orThrow().kvs()) {
            entries.computeIfAbsent(stored.key(), _ -> AuditCodec.decode(stored.value().text()));
        }
        return entries;
    }

    private Bytes rangeKey(AuditCategory category) {
        return key(category, "range");
    }

    private Bytes key(AuditCategory category, long number) {
        return key(category, String.format(Locale.ROOT, "%012d", number));
    }

    private Bytes key(AuditCategory category, String name) {
        return Bytes.utf8(prefix + category.label() + "/" + name);
    }
}
