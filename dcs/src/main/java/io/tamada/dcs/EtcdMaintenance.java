package io.tamada.dcs;

import io.tamada.core.port.EtcdCluster.EtcdResult;
import java.time.Duration;
import java.util.List;

/// What an etcd needs that nobody else looks after: its alarms, and the space that old revisions
/// take. Every call returns within its timeout and is sent once.
public interface EtcdMaintenance {

    /// @param kind in etcd's words: `NOSPACE` or `CORRUPT`.
    record Alarm(long memberId, String kind) {}

    /// The alarms that stand; with `NOSPACE` etcd refuses every write.
    EtcdResult<List<Alarm>> alarms(Duration timeout);

    EtcdResult<List<Alarm>> disarm(Alarm alarm, Duration timeout);

    /// Discards the history before this revision on all members, and returns when the member at
    /// this client URL has done so on its disk. If the history was already discarded, the member
    /// refuses, but also only after it has finished.
    EtcdResult<Boolean> compact(String clientUrl, long revision, Duration timeout);

    /// Gives the space that nothing holds back to the disk. The member at this client URL serves
    /// nobody meanwhile.
    EtcdResult<Boolean> defragment(String clientUrl, Duration timeout);
}
