package io.tamada.core.failsafe;

import io.tamada.core.member.MemberName;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Where the consent of this member stands: REST hangs it up, the loop obeys it.
///
/// Consent means: no race and no promotion here for one ttl, counted from when the question
/// arrived, which is later than when it was sent, so the asker's own count ends first. Consent and
/// leading exclude each other, and both are taken in one atomic step: whoever tries to lead first
/// claims this board, and from then on consent is refused; who has consented cannot claim it. Safe
/// for use by many threads without a lock.
public final class FailsafeState {

    /// A consent in force.
    ///
    /// @param until on this node's clock.
    public record Acknowledgement(MemberName leader, Monotonic until) {}

    /// The answer to a leader that asks for consent.
    public sealed interface AcknowledgementResult {

        /// @param ttl how long the consent lasts.
        record Accepted(Duration ttl) implements AcknowledgementResult {}

        /// This member leads, or tries to.
        record Leading() implements AcknowledgementResult {}

        /// Somebody else has a better claim.
        record OtherLeads(MemberName leader) implements AcknowledgementResult {}

        /// Consent is not given at all.
        record Disabled() implements AcknowledgementResult {}
    }

    /// @param ttl how long a consent lasts; null while none is given.
    /// @param leader who leads, as the store has just said; null when it does not say.
    /// @param known API URLs of those who may ask, by name.
    public record AcknowledgementTerms(
            @Nullable Duration ttl, @Nullable MemberName leader, SortedMap<String, String> known) {

        public static final AcknowledgementTerms OFF =
                new AcknowledgementTerms(null, null, new TreeMap<>());

        public AcknowledgementTerms {
            known = Collections.unmodifiableSortedMap(new TreeMap<>(known));
        }
    }

    /// @param claimed whether this member may have won, or still win, the leader key.
    /// @param primary whether its server may be a primary; true until it was looked at.
    private record AcknowledgementState(
            AcknowledgementTerms terms,
            boolean claimed,
            boolean primary,
            @Nullable Acknowledgement acknowledgement) {

        boolean isAcknowledged(Monotonic now) {
            return acknowledgement != null && now.isBefore(acknowledgement.until());
        }
    }

    /// Where the slots of the leader that was consented to last are, by its own word.
    private final AtomicReference<SortedMap<String, Lsn>> slots =
            new AtomicReference<>(new TreeMap<>());

    private final AtomicReference<AcknowledgementState> state =
            new AtomicReference<>(
                    new AcknowledgementState(AcknowledgementTerms.OFF, false, true, null));

    /// Asked by `leader` to consent at `now`.
    public AcknowledgementResult requestAcknowledgement(MemberName leader, Monotonic now) {
        while (true) {
            AcknowledgementState old = state.get();
            AcknowledgementTerms terms = old.terms();
            if (old.claimed() || old.primary()) {
                return new AcknowledgementResult.Leading();
            }
            if (terms.ttl() == null) {
                return new AcknowledgementResult.Disabled();
            }
            if (terms.leader() != null && !terms.leader().equals(leader)) {
                return new AcknowledgementResult.OtherLeads(terms.leader());
            }
            Acknowledgement promise = old.acknowledgement();
            if (promise != null && old.isAcknowledged(now) && !promise.leader().equals(leader)) {
                return new AcknowledgementResult.OtherLeads(promise.leader());
            }
            Monotonic until = now.plus(terms.ttl());
            if (promise != null && until.isBefore(promise.until())) {
                until = promise.until();
            }
            Acknowledgement longer = new Acknowledgement(leader, until);
            if (state.compareAndSet(old, new AcknowledgementState(terms, false, false, longer))) {
                return new AcknowledgementResult.Accepted(terms.ttl());
            }
        }
    }

    /// The slots of a leader that was consented to, by its own word.
    public void setLeaderSlots(SortedMap<String, Lsn> positions) {
        slots.set(Collections.unmodifiableSortedMap(new TreeMap<>(positions)));
    }

    /// Of use while a consent is in force.
    public SortedMap<String, Lsn> slots() {
        return slots.get();
    }

    /// Before anything is done that may end in leading.
    ///
    /// @return whether it may be done; false while a consent is in force.
    public boolean claim(Monotonic now) {
        while (true) {
            AcknowledgementState old = state.get();
            if (old.isAcknowledged(now)) {
                return false;
            }
            if (state.compareAndSet(
                    old, new AcknowledgementState(old.terms(), true, old.primary(), null))) {
                return true;
            }
        }
    }

    /// The store has shown that this member does not lead, and nothing it has sent is under way.
    public void unclaim() {
        state.updateAndGet(old ->
                new AcknowledgementState(old.terms(), false, old.primary(), old.acknowledgement()));
    }

    public void update(AcknowledgementTerms terms) {
        state.updateAndGet(old ->
                new AcknowledgementState(
                        terms, old.claimed(), old.primary(), old.acknowledgement()));
    }

    public void observed(boolean mayBePrimary) {
        state.updateAndGet(old ->
                new AcknowledgementState(
                        old.terms(), old.claimed(), mayBePrimary, old.acknowledgement()));
    }

    /// The consent in force, or null.
    public @Nullable Acknowledgement acknowledgement(Monotonic now) {
        AcknowledgementState seen = state.get();
        return seen.isAcknowledged(now) ? seen.acknowledgement() : null;
    }

    public AcknowledgementTerms terms() {
        return state.get().terms();
    }
}
