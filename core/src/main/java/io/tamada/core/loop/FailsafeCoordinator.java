package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.decision.LocalKnowledge;
import io.tamada.core.failsafe.FailsafeRequest;
import io.tamada.core.failsafe.FailsafeResponse;
import io.tamada.core.failsafe.FailsafeState;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.TimeSource;
import io.tamada.core.slot.SlotName;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Implements failsafe mode, in which a leader keeps running while the DCS is unreachable. This
/// class sends the leader's rounds of requests and tracks this member's acknowledgement of another
/// leader.
///
/// A round that every member has acknowledged is as safe as a lease, for three reasons that hold
/// while the round is valid:
///
/// - No member in the `failsafe` key enters a leader race. Each has promised that for a period that
///   began after the round was sent.
/// - A member that is not in the key may not enter a race at all.
/// - Only the leader changes the key, because each write is conditional on the leader key and on
///   the key's own revision.
///
/// A term that is extended before it expires therefore belongs to a single leader from start to
/// end.
final class FailsafeCoordinator {

    private final DcsOutagePorts ports;
    private final TimeSource time;
    private final WriteDeadline deadline;

    /// The members that are listed by writes of the `failsafe` key that may still be in flight.
    private SortedMap<String, String> pending = new TreeMap<>();

    private long pendingRevision;

    /// The WAL positions that the members reported, by slot name.
    private final SortedMap<String, Lsn> memberSlots = new TreeMap<>();

    private @Nullable Monotonic roundSentAt;
    private @Nullable Monotonic keptUntil;
    private @Nullable String refusal;
    private boolean canRequest;

    FailsafeCoordinator(DcsOutagePorts ports, TimeSource time, WriteDeadline deadline) {
        this.ports = ports;
        this.time = time;
        this.deadline = deadline;
    }

    /// Discards the pending writes once a read of the DCS shows that the key has another revision.
    void seen(ClusterView view) {
        if (view.failsafe().revision() != pendingRevision) {
            pending = new TreeMap<>();
        }
    }

    /// Records that a write of the `failsafe` key is about to be sent. Until the key shows another
    /// revision, the write may still be applied, whatever the response was. Any member that it
    /// lists could then enter a leader race.
    void writing(SortedMap<String, String> urls, long seenRevision) {
        if (seenRevision != pendingRevision) {
            pending = new TreeMap<>();
        }
        pendingRevision = seenRevision;
        pending.putAll(urls);
    }

    /// Returns the members whose acknowledgement is required. The result is empty if failsafe mode
    /// does not apply.
    SortedMap<String, String> voters(
            ClusterConfig config, @Nullable ClusterView lastView, MemberName self) {
        canRequest = config.failsafeMode() && lastView != null && lastView.failsafe().names(self);
        if (lastView == null || !canRequest) {
            return new TreeMap<>();
        }
        SortedMap<String, String> all = new TreeMap<>(pending);
        all.putAll(lastView.failsafe().urls());
        return all;
    }

    /// Runs one failsafe round. A missing acknowledgement appears in the next observation.
    ///
    /// @param unsaid the duration of an acknowledgement that does not state one. A Patroni agent
    ///     uses the configured `ttl`, however short it is.
    /// @return whether every member acknowledged, so that the write deadline was extended.
    boolean requestAcknowledgements(
            FailsafeRequest call,
            SortedMap<String, String> others,
            LeaseTiming timing,
            Duration unsaid,
            Duration timeout) {
        Monotonic sentAt = time.now();
        if (!deadline.covers(sentAt)) {
            refusal = "the write deadline passed before the members could be contacted";
            return false;
        }
        Duration good = timing.ttl();
        StringJoiner missing = new StringJoiner("; ");
        if (!others.isEmpty()) {
            for (FailsafeResponse answer :
                    ports.peers().requestAcknowledgements(call, others, timeout)) {
                switch (answer) {
                    case FailsafeResponse.Accepted(
                                    String member,
                                    Duration promised,
                                    Lsn position) -> {
                        if (position != null) {
                            memberSlots.put(SlotName.of(new MemberName(member)), position);
                        }
                        Duration lasts = promised == null ? unsaid : promised;
                        if (lasts.compareTo(good) < 0) {
                            good = lasts;
                        }
                    }
                    case FailsafeResponse.Missing(String member, String reason) ->
                            missing.add(member + ": " + reason);
                }
            }
        }
        if (missing.length() > 0) {
            refusal = missing.toString();
            return false;
        }
        refusal = null;
        roundSentAt = sentAt;
        keptUntil = sentAt.plus(good);
        deadline.extend(keptUntil, timing);
        return true;
    }

    /// Returns why the last round has failed, or null if it has not.
    @Nullable String refusal() {
        return refusal;
    }

    /// Discards the acknowledgements, because this member is known to have lost or released the
    /// leader lock.
    void revoke() {
        roundSentAt = null;
        keptUntil = null;
        refusal = null;
    }

    /// Shortens the write deadline to the end of the failsafe acknowledgements, if they are still
    /// valid.
    ///
    /// @return whether they are still valid.
    boolean limit(Monotonic now) {
        WriteDeadline.Term term = deadline.current();
        if (keptUntil == null || term == null || !keeps(now)) {
            return false;
        }
        deadline.limit(keptUntil, term.timing());
        return true;
    }

    /// Returns whether the acknowledgements of the other members are valid at this instant.
    boolean keeps(Monotonic now) {
        return keptUntil != null && now.isBefore(keptUntil);
    }

    /// Returns whether a leader is running in failsafe mode, either this member or one that this
    /// member has acknowledged.
    boolean isActive(Monotonic now) {
        return keeps(now) || ports.failsafeState().acknowledgement(now) != null;
    }

    /// Returns whether failsafe acknowledgements may replace lease renewals if the DCS is
    /// unreachable.
    boolean canRequest() {
        return canRequest;
    }

    @Nullable Monotonic roundSentAt() {
        return roundSentAt;
    }

    /// Registers that this member is about to take a step that may make it the leader.
    ///
    /// @return why an active acknowledgement of another leader forbids that; null if it is allowed.
    @Nullable String claim() {
        Monotonic now = time.now();
        if (ports.failsafeState().claim(now)) {
            return null;
        }
        FailsafeState.Acknowledgement promise = ports.failsafeState().acknowledgement(now);
        return "this member has acknowledged "
                + (promise == null ? "another member" : promise.leader().value())
                + " as the leader in failsafe mode";
    }

    void renewed() {
        refusal = null;
    }

    LocalKnowledge knowledge(
            Monotonic now,
            @Nullable Monotonic barredUntil,
            @Nullable ClusterRecord record,
            SortedMap<String, String> voters,
            @Nullable Monotonic confirmedSentAt,
            LocalKnowledge.StaleDcsSuspicion suspicion) {
        FailsafeState.Acknowledgement promise = ports.failsafeState().acknowledgement(now);
        return new LocalKnowledge(
                promise,
                barredUntil,
                record,
                voters,
                refusal,
                keeps(now) ? keptUntil : null,
                later(confirmedSentAt, roundSentAt),
                suspicion,
                promise == null ? memberSlots : ports.failsafeState().slots());
    }

    static @Nullable Monotonic later(@Nullable Monotonic a, @Nullable Monotonic b) {
        if (a == null || b == null) {
            return a == null ? b : a;
        }
        return a.isBefore(b) ? b : a;
    }

    /// Returns the API URLs, by name, of all members that may send a failsafe request.
    static SortedMap<String, String> known(
            @Nullable ClusterView view, @Nullable ClusterRecord record) {
        SortedMap<String, String> known = new TreeMap<>();
        if (record != null) {
            known.putAll(record.members());
        }
        if (view != null) {
            known.putAll(view.failsafe().urls());
            for (Member member : view.members()) {
                known.put(member.name().value(), member.apiUrl());
            }
        }
        return known;
    }
}
