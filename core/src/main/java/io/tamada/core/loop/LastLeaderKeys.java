package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.SlotSettings;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Remembers the last leader's `status` and `sync` keys, which hold its WAL position and its
/// synchronous standbys.
///
/// A leader rewrites these keys if they are deleted manually. If the leader is gone as well,
/// eligibility is still judged by the remembered values. Values that a previous run of the agent
/// recorded apply unless a promotion has happened since.
final class LastLeaderKeys {

    private final @Nullable ClusterRecord earlier;
    private @Nullable SystemIdentifier system;
    private ClusterStatus status = ClusterStatus.EMPTY;
    private @Nullable SyncState sync;

    private final SortedMap<String, Lsn> logicalSlots = new TreeMap<>();

    /// Since when the DCS had been stale at the time when the `sync` key was read; null if it was
    /// not stale.
    private @Nullable Monotonic syncSuspectSince;

    /// Creates an instance that can fall back on the cluster record.
    ///
    /// @param earlier the record that a previous run of the agent left; null if there is none.
    LastLeaderKeys(@Nullable ClusterRecord earlier) {
        this.earlier = earlier;
    }

    /// Remembers the keys in the view, and fills in missing keys while there is no leader.
    ///
    /// @param view the state that was just read from the DCS.
    /// @param synchronous whether synchronous mode is on. If it is off, the leader deletes the
    ///     `sync` key deliberately.
    /// @param doubtedSince since when the DCS has been stale; null if it is not stale. Other rules
    ///     protect the commits that were acknowledged before then, but a `sync` key that a leader
    ///     has written since then applies.
    /// @return the view, completed with the remembered values if there is no leader.
    ClusterView complete(ClusterView view, boolean synchronous, @Nullable Monotonic doubtedSince) {
        if (!synchronous) {
            sync = null;
        }
        if (!(view.initialization() instanceof Initialization.Done(var shown))) {
            return view;
        }
        if (!shown.equals(system)) {
            system = shown;
            logicalSlots.clear();
            ClusterRecord.LastLeaderState reported = recorded(view, shown);
            status =
                    reported.optime().equals(Lsn.ZERO)
                            ? ClusterStatus.EMPTY
                            : new ClusterStatus(reported.optime(), new TreeMap<>(), List.of());
            sync = synchronous ? reported.sync() : null;
        }
        if (!view.status().equals(ClusterStatus.EMPTY)) {
            status = view.status();
        }
        if (synchronous && view.sync() != null) {
            sync = view.sync();
            syncSuspectSince = doubtedSince;
        }
        if (view.leader() != null) {
            return view;
        }
        boolean lacksStatus = !view.status().equals(status);
        boolean counts = doubtedSince == null || Objects.equals(doubtedSince, syncSuspectSince);
        boolean lacksSync = view.sync() == null && sync != null && counts;
        return lacksStatus || lacksSync
                ? view.withStatus(status).withSync(lacksSync ? sync : view.sync())
                : view;
    }

    /// Adds the last known position of each permanent logical slot that the view lacks. A Patroni
    /// agent omits these positions when it steps down. Without its position, a slot would be
    /// treated as new and recreated, and it would skip changes.
    ClusterView withSlots(ClusterView view, SlotSettings settings) {
        SortedMap<String, Lsn> told = view.status().slots();
        SortedMap<String, Lsn> all = new TreeMap<>(told);
        SortedSet<String> names = new TreeSet<>();
        settings.permanent()
                .forEach((name, slot) -> {
                    if (slot.logical() != null) {
                        names.add(name);
                    }
                });
        logicalSlots.keySet().retainAll(names);
        for (String name : names) {
            Lsn position = told.get(name);
            if (position != null) {
                logicalSlots.put(name, position);
            } else if (logicalSlots.containsKey(name)) {
                all.put(name, logicalSlots.get(name));
            }
        }
        return all.equals(told) ? view : view.withStatus(view.status().withSlots(all));
    }

    private ClusterRecord.LastLeaderState recorded(ClusterView view, SystemIdentifier shown) {
        return earlier != null
                        && shown.equals(earlier.system())
                        && earlier.timeline().equals(view.history().current())
                ? earlier.leaderState()
                : ClusterRecord.LastLeaderState.EMPTY;
    }
}
