package io.tamada.core.failover;

import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;

/// What is known about a server that is to become a primary. Each record is one way to a promotion.
public sealed interface PromotionFacts {

    /// The end of a server's WAL.
    record WalEnd(Timeline timeline, Lsn position) {}

    /// A minority of etcd continues alone. Its keys may be as old as the data of its standbys.
    ///
    /// @param node the node whose copy of etcd is used.
    record RecoveredEtcd(String node) implements PromotionFacts {}

    /// A standby cluster stops following its source.
    ///
    /// @param sourceName names the source in a sentence, such as "the region east".
    /// @param own how far the leader of the standby cluster has come.
    record StandbyCluster(String sourceName, Source source, WalEnd own) implements PromotionFacts {}

    /// The state of the cluster that a standby cluster follows.
    sealed interface Source {

        /// It has stopped its primary at this position, and cannot start another by itself.
        record Stopped(WalEnd end) implements Source {}

        /// It had written this far when the promotion was requested, and continues to accept
        /// writes.
        record Writable(WalEnd written) implements Source {}

        /// Nothing is known about the end of its WAL.
        ///
        /// @param state continues a sentence that begins with the source, such as "is unreachable".
        record Unknown(String state) implements Source {}
    }
}
