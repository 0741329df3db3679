package io.tamada.dcs;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ConfigChange;
import io.tamada.core.cluster.ConfigChange.Author;
import io.tamada.core.cluster.PauseNote;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.TimeSource;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.codec.ConfigHistory;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.KeyValue;
import io.tamada.dcs.kv.EtcdKv.RangeResult;
import io.tamada.dcs.kv.EtcdKv.TxnResult;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.dcs.kv.Txn.Compare;
import io.tamada.dcs.kv.Txn.Op;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the `config` key and its history in one transaction, so that they stay consistent.
///
/// The history is informational. If it cannot be written, the change is made anyway, and the leader
/// later records it as a change that was made outside Tamada.
final class ConfigWriter {

    /// A concurrent write may cause one or two retries.
    private static final int MAX_ATTEMPTS = 4;

    private final EtcdKv kv;
    private final ClusterKeys keys;
    private final TimeSource clock;

    ConfigWriter(EtcdKv kv, ClusterKeys keys, TimeSource clock) {
        this.kv = kv;
        this.keys = keys;
        this.clock = clock;
    }

    /// Both keys as they are.
    ///
    /// @param config null when there is none.
    /// @param history null when there is none, or none that can be read.
    private record StoredKeys(
            @Nullable KeyValue config, @Nullable KeyValue stored, @Nullable ConfigHistory history) {

        long configRevision() {
            return config == null ? 0 : config.modRevision();
        }

        long historyRevision() {
            return stored == null ? 0 : stored.modRevision();
        }

        String before() {
            return config == null ? "{}" : config.value().text();
        }

        /// Returns whether these keys are the result of the transaction with this history.
        boolean hasHistory(ConfigHistory written) {
            return stored != null
                    && stored.value().equals(written.encode())
                    && written.covers(before());
        }

        /// The known history, up to the configuration that is there now.
        ConfigHistory caughtUp(Instant at) {
            ConfigHistory known = history == null ? ConfigHistory.from(before()) : history;
            return known.with(
                    null,
                    before(),
                    new Author(
                            ConfigChange.UNKNOWN,
                            "outside Tamada, detected later",
                            at.toEpochMilli()));
        }
    }

    /// Writes the configuration.
    ///
    /// @param seenRevision the revision that the key must still have; null for an unconditional
    ///     write.
    WriteResult write(String json, @Nullable Long seenRevision, Author author, Duration timeout) {
        return write(json, seenRevision, author, new Txn(List.of(), List.of(), List.of()), timeout);
    }

    /// @param extra further conditions and writes of the same transaction.
    WriteResult write(
            String json, @Nullable Long seenRevision, Author author, Txn extra, Duration timeout) {
        TimeBudget budget = TimeBudget.of(clock, timeout);
        List<ConfigHistory> unanswered = new ArrayList<>();
        WriteResult.Unknown unknown = null;
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            StoredKeys seen = read(budget.left());
            if (seen == null) {
                return unknown == null ? new WriteResult.Unknown("etcd is unreachable") : unknown;
            }
            if (unanswered.stream().anyMatch(seen::hasHistory)) {
                return new WriteResult.Done();
            }
            if (seenRevision != null && seen.configRevision() != seenRevision) {
                return unknown == null ? changed() : unknown;
            }
            ConfigHistory next =
                    seen.caughtUp(Instant.ofEpochMilli(author.atEpochMillis()))
                            .with(seen.before(), json, author);
            switch (kv.txn(both(seen, json, next).and(extra), budget.left())) {
                case KvResult.Answered<TxnResult>(TxnResult answer) -> {
                    if (answer.succeeded()) {
                        return new WriteResult.Done();
                    }
                }
                case KvResult.NotApplied<TxnResult>(_, String reason) -> {
                    return new WriteResult.Unknown(reason);
                }
                // An etcd member stops when its vote moves, for example after a switchover. The
                // conditions of the transaction let at most one of its copies take effect.
                case KvResult.Unknown<TxnResult>(String reason) -> {
                    unknown = new WriteResult.Unknown(reason);
                    if (budget.deadline().hasPassed()) {
                        return unknown;
                    }
                    unanswered.add(next);
                }
            }
        }
        return unknown == null ? alone(json, seenRevision, extra, budget.left()) : unknown;
    }

    /// Ends a pause that has expired, or removes the remaining fields of an ended pause.
    WriteResult endPause(PauseNote note, long atEpochMillis, Duration timeout) {
        TimeBudget budget = TimeBudget.of(clock, timeout);
        StoredKeys seen = read(timeout);
        if (seen == null) {
            return new WriteResult.Unknown("etcd is unreachable");
        }
        String json = ClusterConfigCodec.withoutPause(seen.before(), note);
        ClusterConfig before = ClusterConfigCodec.decode(Bytes.utf8(seen.before()), _ -> {});
        String what =
                before != null && before.pause()
                        ? "the end of the pause"
                        : "the cleanup after a pause";
        Author author = new Author(what, "automatically", atEpochMillis);
        return json == null || seen.config() == null
                ? changed()
                : write(json, seen.configRevision(), author, budget.left());
    }

    /// Records what was changed outside Tamada since the last known change, and starts a history if
    /// there is none.
    ///
    /// @return null if etcd does not answer, or if there was a concurrent write.
    @Nullable ConfigHistory note(Instant at, Duration timeout) {
        TimeBudget budget = TimeBudget.of(clock, timeout);
        StoredKeys seen = read(budget.left());
        if (seen == null || seen.config() == null) {
            return null;
        }
        ConfigHistory next =
                seen.history() == null
                        ? ConfigHistory.from(seen.before())
                        : seen.history()
                                .with(
                                        null,
                                        seen.before(),
                                        new Author(
                                                ConfigChange.UNKNOWN,
                                                "outside Tamada",
                                                at.toEpochMilli()));
        if (next.equals(seen.history())) {
            return next;
        }
        return kv.txn(
                                        new Txn(
                                                guards(seen),
                                                List.of(
                                                        new Op.Put(
                                                                keys.configHistory,
                                                                next.encode(),
                                                                0)),
                                                List.of()),
                                        budget.left())
                                instanceof KvResult.Answered<TxnResult>(TxnResult answer)
                        && answer.succeeded()
                ? next
                : null;
    }

    /// Returns the history, or null if etcd does not answer.
    @Nullable ConfigHistory history(Duration timeout) {
        StoredKeys seen = read(timeout);
        if (seen == null) {
            return null;
        }
        return seen.history() == null ? ConfigHistory.from(seen.before()) : seen.history();
    }

    private @Nullable StoredKeys read(Duration timeout) {
        TimeBudget budget = TimeBudget.of(clock, timeout);
        List<KeyValue> config = key(keys.config, budget.left());
        List<KeyValue> history = config == null ? null : key(keys.configHistory, budget.left());
        if (config == null || history == null) {
            return null;
        }
        KeyValue stored = history.isEmpty() ? null : history.getFirst();
        return new StoredKeys(
                config.isEmpty() ? null : config.getFirst(),
                stored,
                stored == null ? null : ConfigHistory.decode(stored.value()));
    }

    private @Nullable List<KeyValue> key(Bytes key, Duration timeout) {
        return kv.range(new KeyRange.Key(key), timeout)
                        instanceof KvResult.Answered<RangeResult>(RangeResult answer)
                ? answer.kvs()
                : null;
    }

    private List<Compare> guards(StoredKeys seen) {
        return List.of(
                new Compare.ModRevisionIs(keys.config, seen.configRevision()),
                new Compare.ModRevisionIs(keys.configHistory, seen.historyRevision()));
    }

    private Txn both(StoredKeys seen, String json, ConfigHistory next) {
        return new Txn(
                guards(seen),
                List.of(
                        new Op.Put(keys.config, Bytes.utf8(json), 0),
                        new Op.Put(keys.configHistory, next.encode(), 0)),
                List.of());
    }

    private WriteResult alone(
            String json, @Nullable Long seenRevision, Txn extra, Duration timeout) {
        List<Compare> guards =
                seenRevision == null
                        ? List.of()
                        : List.of(new Compare.ModRevisionIs(keys.config, seenRevision));
        Txn put = new Txn(guards, List.of(new Op.Put(keys.config, Bytes.utf8(json), 0)), List.of());
        return switch (kv.txn(put.and(extra), timeout)) {
            case KvResult.Answered<TxnResult>(TxnResult answer) ->
                    answer.succeeded() ? new WriteResult.Done() : changed();
            case KvResult.NotApplied<TxnResult>(_, String reason) ->
                    new WriteResult.Unknown(reason);
            case KvResult.Unknown<TxnResult>(String reason) -> new WriteResult.Unknown(reason);
        };
    }

    private static WriteResult changed() {
        return new WriteResult.Refused("the key has changed since it was read");
    }
}
