package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberState;
import io.tamada.core.port.ClusterStore.ReadResult;
import io.tamada.core.slot.SlotName;
import io.tamada.dcs.EtcdDepartures;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.platform.os.FileFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks every reading of the DCS for the removal of this machine by `tamada node remove NAME`. To
/// a removed machine the DCS appears unreachable, so that the machine neither registers nor takes
/// the leader lock, and its agent shuts down. When a departed member's name is in use again, this
/// class deletes the record of the departure.
public final class DepartureCheck {

    private static final Logger LOG = LoggerFactory.getLogger(DepartureCheck.class);

    /// The write is made by the HA loop, and is repeated in the next cycle if it fails.
    private static final Duration READMIT_TIMEOUT = Duration.ofMillis(500);

    private static final String REMOVED = "this node has been removed from the cluster";

    private final MemberName name;
    private final String machine;
    private final DepartureFiles files;
    private final BiConsumer<MemberName, String> readmit;
    private final Runnable stop;

    /// Whether a recorded removal concerns an earlier machine of this name, or has been revoked.
    private boolean joining;

    private boolean removed;

    /// @param machine the node id, or the member's name if it has none.
    /// @param isNew whether this is known not to be the machine that was removed.
    DepartureCheck(
            MemberName name,
            String machine,
            boolean isNew,
            DepartureFiles files,
            BiConsumer<MemberName, String> readmit,
            Runnable stop) {
        this.name = name;
        this.machine = SlotName.of(machine);
        this.files = files;
        this.readmit = readmit;
        this.stop = stop;
        this.joining = isNew || files.isRejoinRequested();
    }

    /// @param node null for an agent without managed etcd.
    /// @param hasBeenMember whether this machine has data and a record of the cluster.
    /// @param stop shuts the agent down cleanly.
    public static DepartureCheck of(
            AgentSettings agent,
            @Nullable NodeServices node,
            boolean hasBeenMember,
            EtcdKv kv,
            Runnable stop) {
        EtcdDepartures departures = new EtcdDepartures(kv, agent.namespace(), agent.scope());
        return new DepartureCheck(
                agent.name(),
                node == null ? agent.name().value() : node.id().value(),
                node == null && !hasBeenMember,
                node == null ? DepartureFiles.of(agent) : new DepartureFiles(node.directory()),
                (member, machine) -> departures.readmit(member, machine, READMIT_TIMEOUT),
                stop);
    }

    /// Returns the reading, or the reason why this machine must not act on it.
    public ReadResult checked(ReadResult result) {
        if (!removed && result instanceof ReadResult.View(ClusterView view, _, _)) {
            check(view);
        }
        return removed ? new ReadResult.Unreachable(REMOVED) : result;
    }

    private void check(ClusterView view) {
        boolean listed = view.departures().removed().contains(machine);
        if (listed && !joining) {
            shutDown();
            return;
        }
        if (listed || view.departures().includes(name.value())) {
            readmit.accept(name, machine);
        } else if (joining) {
            joining = false;
            try {
                files.recordRejoin();
            } catch (IOException failure) {
                LOG.warn(
                        "cannot record that this node has rejoined: {}", FileFailure.text(failure));
            }
        }
        if (view.leader() != null && view.leader().name().equals(name)) {
            readmitOthers(view);
        }
    }

    /// Patroni and earlier releases do not delete the record of their own departure.
    private void readmitOthers(ClusterView view) {
        for (Member member : view.members()) {
            if (member.state() == MemberState.RUNNING
                    && !member.name().equals(name)
                    && view.departures().includes(member.name().value())) {
                readmit.accept(member.name(), member.name().value());
            }
        }
    }

    private void shutDown() {
        removed = true;
        LOG.error(
                "{} was removed from the cluster, or replaced, while this machine was unreachable."
                        + " The agent shuts down and keeps the data directory. {}",
                name,
                files.advice());
        try {
            files.recordRemoval();
        } catch (IOException failure) {
            LOG.warn("cannot record the removal of this node: {}", FileFailure.text(failure));
        }
        stop.run();
    }
}
