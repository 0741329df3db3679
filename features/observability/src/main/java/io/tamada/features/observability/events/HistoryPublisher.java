package io.tamada.features.observability.events;

import io.tamada.core.cluster.ConfigChange;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.lease.LeaseState;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.TimeSource;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.codec.ConfigHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Writes the cluster's history to etcd: the terms of the leaders, the changes of the configuration
/// and the events. Only the `flush` methods wait for etcd.
public final class HistoryPublisher {

    /// The timeout of each request to etcd.
    public static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final PatroniControlStore store;
    private final EventRecorder events;
    private final LeaderTerms terms;
    private final ConfigChangeRecorder config;
    private final ClusterChangeDetector changes;
    private final FailoverAnnouncer announcer;

    /// @param leases reads the state of a lease from etcd.
    /// @param whyGone finds out what has happened to a failed leader, given its name and the
    ///     symptom.
    public HistoryPublisher(
            MemberName self,
            PatroniControlStore store,
            EventRecorder events,
            LongFunction<@Nullable LeaseState> leases,
            BinaryOperator<String> whyGone,
            TimeSource clock) {
        this.store = store;
        this.events = events;
        this.terms = new LeaderTerms(self, new LeaderTerms.EtcdTerms(store), clock);
        this.config = new ConfigChangeRecorder(at -> store.noteConfig(at, TIMEOUT) != null, clock);
        this.changes = new ClusterChangeDetector(new StoredCauses(), whyGone);
        this.announcer = new FailoverAnnouncer(self, new StoredCauses(), leases);
    }

    /// The terms as they were last read from etcd, the newest last.
    public List<LeaderTerm> terms() {
        return terms.known();
    }

    /// @param at the time of the snapshot by the wall clock.
    public void observed(Snapshot snapshot, Instant at) {
        terms.observed(snapshot, at);
        config.observed(snapshot, at);
        events.observed(snapshot);
    }

    public void guardFired(Instant at) {
        terms.guardFired(at);
    }

    /// Writes whatever is pending. The terms come first, because the next leader waits only briefly
    /// for the reason why this member has stepped down.
    ///
    /// @return false if a write has to be retried soon.
    public boolean flush() {
        boolean termsWritten = terms.flush();
        boolean configWritten = config.flush();
        events.synchronize(store, changes, announcer);
        return termsWritten && configWritten;
    }

    /// Records why the term of an exiting agent has ended. No snapshot may follow.
    public void flushAtExit() {
        terms.exiting(Instant.now());
        boolean _ = terms.flush();
    }

    private final class StoredCauses implements ClusterChangeDetector.StoredCauseLookup {
        @Override
        public LeaderTerm.@Nullable Transition endOf(long epoch) {
            return terms.endOf(epoch);
        }

        @Override
        public @Nullable ConfigChange lastConfigChange() {
            ConfigHistory history = store.noteConfig(Instant.now(), TIMEOUT);
            return history == null || history.changes().isEmpty()
                    ? null
                    : history.changes().getLast();
        }
    }
}
