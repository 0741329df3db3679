package io.tamada.cli.node;

import io.tamada.cli.view.EtcdVotes;
import io.tamada.command.EtcdMembershipReader;
import io.tamada.command.WatchOptions;
import io.tamada.config.DcsSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.core.port.ControlStore;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.platform.runtime.Deadline;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Ends a command that adds or removes a node, or moves the primary: waits until the etcd votes are
/// distributed again, so that the operator's next step is safe, and reports what is left to do. It
/// does nothing for a cluster with an external etcd.
///
/// @param out receives complete lines, without a line break.
public record VoteSettling(DcsSettings settings, Consumer<String> out) {

    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(45);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
    private static final double POLL_INTERVAL_SECONDS = 0.5;

    /// The membership as it was last read, which is null if it could not be read.
    private record VoteWaitResult(@Nullable EtcdMembership etcd, boolean timedOut) {}

    /// @return whether the votes are known to be distributed. The result is false if the membership
    ///     cannot be read, if a node is unreachable, or if the wait has timed out.
    public boolean afterNodeChange() {
        VoteWaitResult result = await(/* onlyTwoNodes= */ false);
        EtcdMembership etcd = result.etcd();
        if (etcd == null || etcd.nodes().isEmpty()) {
            return false;
        }
        EtcdVotes votes = EtcdVotes.of(etcd);
        if (!votes.unreachable().isEmpty()) {
            out.accept("Warning: a new node gets no etcd vote while another node is unreachable.");
            votes.unreachable().forEach(name -> out.accept(votes.unreachableLine(name)));
        } else if (votes.twoNodes() && votes.voters() == 1) {
            out.accept(
                    "Note: " + EtcdVotes.TWO_NODES + ". Add a third node for automatic failover.");
        } else if (etcd.candidates() > 1) {
            out.accept(votes.text() + ".");
        }
        return !result.timedOut() && votes.unreachable().isEmpty();
    }

    /// In a cluster of two nodes the only vote follows the primary.
    public void afterLeaderChange() {
        VoteWaitResult _ = await(/* onlyTwoNodes= */ true);
    }

    private VoteWaitResult await(boolean onlyTwoNodes) {
        Deadline deadline = Deadline.after(SETTLE_TIMEOUT);
        try (EtcdConnection connection =
                EtcdConnection.openForCommand(SettingsMapping.etcd(settings.etcd3()))) {
            EtcdMembership etcd = EtcdMembershipReader.read(connection, settings);
            // A member that has just been added or restarted can miss one probe.
            if (!onlyTwoNodes
                    && etcd != null
                    && !etcd.unreachableNodes().isEmpty()
                    && WatchOptions.slept(POLL_INTERVAL_SECONDS)) {
                etcd = EtcdMembershipReader.read(connection, settings);
            }
            if (etcd == null
                    || etcd.nodes().isEmpty()
                    || (onlyTwoNodes && etcd.candidates() != 2)
                    || !etcd.unreachableNodes().isEmpty()) {
                return new VoteWaitResult(etcd, /* timedOut= */ false);
            }
            while (etcd == null || !etcd.isSettled(leader(connection))) {
                if (deadline.hasPassed() || !WatchOptions.slept(POLL_INTERVAL_SECONDS)) {
                    out.accept("The etcd votes are still changing; see: tamada node list");
                    return new VoteWaitResult(etcd, /* timedOut= */ true);
                }
                etcd = EtcdMembershipReader.read(connection, settings);
            }
            return new VoteWaitResult(etcd, /* timedOut= */ false);
        } catch (IllegalArgumentException unusable) {
            return new VoteWaitResult(null, /* timedOut= */ false);
        }
    }

    private @Nullable MemberName leader(EtcdConnection connection) {
        var store =
                new PatroniControlStore(
                        connection.kv(), settings.namespace(), String.valueOf(settings.scope()));
        return store.read(READ_TIMEOUT) instanceof ControlStore.ClusterReadResult.Seen seen
                        && seen.view().leader() != null
                ? seen.view().leader().name()
                : null;
    }
}
