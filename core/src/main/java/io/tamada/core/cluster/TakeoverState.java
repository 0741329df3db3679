package io.tamada.core.cluster;

import io.tamada.core.member.MemberName;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import java.util.List;

/// The state of fast failover in etcd.
///
/// @param detail the reason in the phase `DISARMED`, and the proposer in the phase `PROPOSED`.
/// @param revision the modification revision of the key, which identifies a proposal; zero if the
///     key is absent.
/// @param configRevision the modification revision of the `config` key.
/// @param pledges the pledges for the open proposal.
public record TakeoverState(
        TakeoverPhase phase,
        String detail,
        long revision,
        long configRevision,
        List<TakeoverPledge> pledges) {

    public static final TakeoverState NONE =
            new TakeoverState(TakeoverPhase.VOID, "", 0, 0, List.of());

    public enum TakeoverPhase {
        /// The key is absent, or the leader key, the configuration or the `sync` key is newer.
        VOID,
        /// The leader does not allow a takeover.
        DISARMED,
        /// The leader has confirmed that its commits wait for the standbys in the `sync` key.
        ARMED,
        /// A standby has proposed a takeover. Every later write of the key closes the proposal for
        /// good.
        PROPOSED
    }

    /// A standby's promise that it receives no WAL from the leader while the proposal is open.
    ///
    /// @param position the end of the standby's WAL.
    public record TakeoverPledge(
            MemberName member, long proposal, Timeline timeline, Lsn position) {}

    public TakeoverState {
        pledges = List.copyOf(pledges);
    }

    public boolean isProposed() {
        return phase == TakeoverPhase.PROPOSED;
    }
}
