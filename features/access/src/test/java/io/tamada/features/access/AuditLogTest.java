package io.tamada.features.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.time.Monotonic;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.audit.AuditCodec;
import io.tamada.dcs.audit.AuditSpool;
import io.tamada.dcs.audit.AuditStore;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.features.api.MemoryEtcd;
import io.tamada.platform.audit.AuditCategory;
import io.tamada.platform.audit.AuditDetails;
import io.tamada.platform.audit.AuditEntry;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows entries from a member's queue to etcd and back.
@Tag("slow")
class AuditLogTest {

    private static final ClusterKeys KEYS = new ClusterKeys("service", "main");

    private final MemoryEtcd etcd = new MemoryEtcd();
    private final AuditStore store = new AuditStore(etcd, KEYS, Duration.ofSeconds(1));
    private final AuditSpool spool;
    private Monotonic now = new Monotonic(0);
    private boolean isReachable = true;
    private AuditWriter writer;

    AuditLogTest(@TempDir Path directory) {
        spool = new AuditSpool(directory);
        writer = new AuditWriter(this::append, spool, () -> now);
    }

    private void append(List<AuditEntry> entries) throws IOException {
        if (!isReachable) {
            throw new IOException("no endpoint answers");
        }
        store.append(entries);
    }

    private static AuditEntry entry(AuditCategory category, String action) {
        return AuditEntry.begin(category, action).actor("ann").result("succeeded").build();
    }

    private void record(AuditEntry entry, Duration later) {
        writer.queue().add(entry);
        now = now.plus(later);
        var _ = writer.write();
    }

    private List<AuditEntry> all() throws IOException {
        return store.read(_ -> true, Integer.MAX_VALUE);
    }

    private int keyCount() throws IOException {
        return etcd.range(new KeyRange.Prefix(KEYS.auditLog), Duration.ZERO).orThrow().kvs().size();
    }

    @Test
    void aFloodIsCountedAndWritesLittleAndDisplacesNothingElse() throws IOException {
        record(entry(AuditCategory.CHANGE, "POST /restart"), Duration.ZERO);
        record(entry(AuditCategory.REFUSED, "PATCH /config"), Duration.ZERO);
        for (int i = 0; i < 60_000; i++) {
            record(
                    entry(AuditCategory.UNAUTHENTICATED, "GET /v1/databases/" + i),
                    Duration.ofMillis(10));
        }
        assertThat(writer.queue().contents()).hasSizeLessThan(13);
        record(entry(AuditCategory.CHANGE, "POST /reload"), Duration.ofHours(1));

        List<AuditEntry> entries = all();
        assertThat(entries)
                .hasSizeLessThan(230)
                .extracting(AuditEntry::action)
                .contains("POST /restart", "PATCH /config", "POST /reload");
        assertThat(entries.stream().mapToLong(AuditEntry::count).sum()).isEqualTo(60_003);
    }

    @Test
    void anActorCannotDelayAnotherAndItsOwnEntriesOutlastACrash() throws IOException {
        for (int i = 0; i < 1600; i++) {
            record(entry(AuditCategory.CHANGE, "POST /pooler " + i), Duration.ZERO);
        }
        record(
                entry(AuditCategory.CHANGE, "POST /v1/access/tokens").withActor("ada"),
                Duration.ofSeconds(2));
        assertThat(all()).hasSize(501).extracting(AuditEntry::actor).contains("ada");
        assertThat(writer.queue().hasWaitingChanges()).isTrue();

        writer = new AuditWriter(this::append, spool, () -> now);
        writer.resume();
        assertThat(writer.write()).isNull();
        assertThat(all().stream().mapToLong(AuditEntry::count).sum()).isEqualTo(1601);
    }

    @Test
    void aFullCategoryLosesOnlyItsOwnOldestEntries() throws IOException {
        store.append(List.of(entry(AuditCategory.CHANGE, "kept")));
        int capacity = AuditCategory.REFUSED.capacity();
        for (int i = 0; i < capacity + 150; i++) {
            store.append(List.of(entry(AuditCategory.REFUSED, "" + i)));
        }
        assertThat(keyCount()).isEqualTo(capacity + 3);
        assertThat(all())
                .extracting(AuditEntry::action)
                .contains("kept", "150")
                .doesNotContain("149");
        assertThat(store.read(_ -> true, 2))
                .extracting(AuditEntry::action)
                .containsExactly("2148", "2149");
    }

    @Test
    void anEntryHasAtMostOneKibibyteAndNoTokenOrControlCharacter() {
        for (String filler :
                List.of("\"", "a", "語", "😀", "\u001b[2J\n", "tmd_" + "0".repeat(64))) {
            String text = filler.repeat(2000);
            var entry =
                    new AuditEntry(
                            "0123456789abcdef",
                            Instant.now(),
                            "unauthenticated",
                            text,
                            text,
                            text,
                            text,
                            text,
                            text,
                            text,
                            text,
                            Long.MAX_VALUE);
            String json = AuditCodec.encode(entry);
            assertThat(json.getBytes(StandardCharsets.UTF_8)).hasSizeLessThanOrEqualTo(1024);
            assertThat(json).doesNotContain("tmd_0", "\\u001", "\\n");
            assertThat(AuditCodec.decode(json)).isEqualTo(entry);
        }
    }

    @Test
    void expiryDeletesOnlyOldEntries() throws IOException {
        Instant limit = Instant.now().minus(Duration.ofDays(90));
        for (int i = 0; i < 250; i++) {
            store.append(
                    List.of(entry(AuditCategory.PASSWORD, "old").withTime(limit.minusSeconds(1))));
        }
        store.append(
                List.of(entry(AuditCategory.PASSWORD, "recent").withTime(limit.plusSeconds(1))));
        store.expire(limit);
        assertThat(all()).extracting(AuditEntry::action).containsExactly("recent");
        assertThat(keyCount()).isEqualTo(2);
    }

    @Test
    void aLongRequestIsVisibleWhileItRunsAndThenHasOneEntry() throws IOException {
        AuditEntry started = AuditEntry.begin(AuditCategory.CHANGE, "POST /restart").build();
        record(started, Duration.ZERO);
        assertThat(all()).isEmpty();
        record(entry(AuditCategory.CHANGE, "POST /reload"), AuditQueue.START_DELAY);
        assertThat(all())
                .extracting(AuditEntry::result)
                .containsExactlyInAnyOrder("started", "succeeded");

        record(started.withCategory("refused").withResult("refused: 412"), Duration.ZERO);
        assertThat(all())
                .extracting(AuditEntry::result)
                .containsExactlyInAnyOrder("refused: 412", "succeeded");
        assertThat(writer.write()).isNull();
    }

    @Test
    void entriesOutlastAnOutageOfEtcdAndARestartOfTheAgent() throws IOException {
        isReachable = false;
        record(entry(AuditCategory.CHANGE, "POST /restart"), Duration.ZERO);
        AuditEntry command = entry(AuditCategory.CHANGE, "tamada node recover-etcd");
        spool.leave(command);
        spool.leave(command.withResult(AuditEntry.STARTED));
        assertThat(writer.problem()).isEqualTo("no endpoint answers");

        isReachable = true;
        writer = new AuditWriter(this::append, spool, () -> now);
        writer.resume();
        assertThat(writer.write()).isNull();
        assertThat(all())
                .extracting(it -> it.action() + " " + it.result())
                .containsExactlyInAnyOrder(
                        "POST /restart succeeded", "tamada node recover-etcd succeeded");
        assertThat(spool.directory()).isEmptyDirectory();
    }

    @Test
    void concurrentWritersLoseNothing() throws IOException {
        List<AuditEntry> theirs = new ArrayList<>(List.of(entry(AuditCategory.CHANGE, "theirs")));
        etcd.aroundWrite =
                () -> {
                    try {
                        if (!theirs.isEmpty()) {
                            store.append(List.of(theirs.removeFirst()));
                        }
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                };
        store.append(List.of(entry(AuditCategory.CHANGE, "ours")));
        assertThat(all())
                .extracting(AuditEntry::action)
                .containsExactlyInAnyOrder("ours", "theirs");
    }

    @Test
    void onlyHarmlessValuesAreRecorded() {
        var details = new AuditDetails().add("--secret-key", "hush").add("--Candidate", "db2");
        details.addFields(
                ApiJson.parse(
                        """
                        {"kind": "backup", "parameters": {"members": ["a", "b"], "target": "postgres://u:hush@h"},
                         "postgresql": {"parameters": {"archive_command": "hush"}, "pg_hba": ["hush"], "x": {"name": "hush"}}}\
                        """));
        assertThat(details.text())
                .isEqualTo(
                        "--secret-key --Candidate=db2 kind=backup members=a,b target postgresql.parameters.archive_command postgresql.pg_hba postgresql.x.name");
    }
}
