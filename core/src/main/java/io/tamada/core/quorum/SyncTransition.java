package io.tamada.core.quorum;

import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.StandbyNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The way from one synchronous replication to another, one safe step at a time.
///
/// Invariant: {@link Overlap} holds between the names in force and what is published, after every
/// step, for whatever was acknowledged before as well. So who is waited for grows before who may
/// be elected does, and shrinks after it. Each step is found from the facts alone: an agent that
/// was interrupted anywhere goes on from what it finds.
public final class SyncTransition {

    private SyncTransition() {}

    /// @param published the `sync` key; null when there is none.
    /// @param pendingWrite whether an earlier write of the key may still arrive.
    /// @param effective what the server says it waits for.
    /// @param reach how far that has come into force.
    /// @param caughtUp names, in lower case, of the standbys that have flushed all that was
    ///     written when `effective` came into force.
    public record SyncInputs(
            MemberName leader,
            @Nullable SyncState published,
            UnresolvedWrite pendingWrite,
            StandbyNames effective,
            Propagation reach,
            Set<String> caughtUp) {

        public SyncInputs {
            caughtUp = new TreeSet<>(caughtUp);
        }
    }

    public enum UnresolvedWrite {
        NONE,
        EARLIER_WRITE_MAY_ARRIVE
    }

    public enum Propagation {
        /// Some process of the server may still act by other names.
        SOME_PROCESSES,
        EVERYWHERE
    }

    public static SyncStep next(SyncInputs facts, SyncTarget target) {
        SyncState published = facts.published();
        if (published == null
                || !published.isLeader(facts.leader())
                || !Overlap.holds(facts.effective(), published)) {
            // Whatever it was, it promises what nobody keeps. That we lead is true at any time.
            return new SyncStep.Publish(SyncState.leaderOnly(facts.leader()));
        }
        if (facts.pendingWrite() == UnresolvedWrite.EARLIER_WRITE_MAY_ARRIVE) {
            // Written again, the key has another revision, and the straggler is refused.
            return new SyncStep.Publish(published);
        }
        SyncState wanted = target.state(facts.leader());
        if (isSame(published, wanted)) {
            return facts.effective().equals(target.names())
                    ? new SyncStep.Settled()
                    : new SyncStep.SetNames(target.names());
        }
        if (mayPublish(facts, published, wanted)) {
            return new SyncStep.Publish(wanted);
        }
        StandbyNames names =
                Overlap.holds(target.names(), published) ? target.names() : both(published, target);
        return facts.effective().equals(names)
                ? new SyncStep.Await(wanted)
                : new SyncStep.SetNames(names);
    }

    private static boolean mayPublish(SyncInputs facts, SyncState published, SyncState wanted) {
        if (!Overlap.holds(facts.effective(), wanted)) {
            return false;
        }
        return Overlap.onlyRestricts(published, wanted)
                || (facts.reach() == Propagation.EVERYWHERE
                        && Overlap.hasCaughtUp(wanted, facts.caughtUp()));
    }

    /// Names under which both what is published and what is wanted hold.
    private static StandbyNames both(SyncState published, SyncTarget target) {
        List<String> all = new ArrayList<>(published.standbys());
        all.addAll(target.standbys());
        int distinct = Overlap.lowerCase(all).size();
        int wantedQuorum = target.standbys().size() - target.count();
        return new StandbyNames(distinct - Math.min(published.quorum(), wantedQuorum), all);
    }

    private static boolean isSame(SyncState a, SyncState b) {
        return a.quorum() == b.quorum()
                && Overlap.lowerCase(a.standbys()).equals(Overlap.lowerCase(b.standbys()));
    }
}
