package io.tamada.cli.node;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.EtcdMembershipReader;
import io.tamada.command.MemberApi;
import io.tamada.command.Prompter;
import io.tamada.command.WatchOptions;
import io.tamada.config.DcsSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.membership.RemovalCheck;
import io.tamada.core.membership.RemovalCheck.RemovalResult;
import io.tamada.core.net.HostPort;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.slot.SlotName;
import io.tamada.dcs.EtcdDepartures;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Implements `tamada node remove NAME`. The command only records the removal in the DCS and waits:
/// the node that manages the membership removes the etcd member, and the leader drops the slot.
final class MemberRemoval {

    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration LEASE_MARGIN = Duration.ofSeconds(5);

    /// The lost node may have held the lock on the membership, which expires after 30 s.
    private static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(90);

    private static final double POLL_INTERVAL_SECONDS = 0.5;

    private final DcsSettings settings;
    private final String scope;
    private final MemberApi api;
    private final Consumer<String> out;

    MemberRemoval(DcsSettings settings, Consumer<String> out) throws CommandException {
        this.settings = settings;
        this.scope = DcsOptions.scope(null, settings);
        this.api = new MemberApi(settings, PROBE_TIMEOUT);
        this.out = out;
    }

    void run(String typed, LeaveCommand.RemovalPrompt prompt) throws CommandException, IOException {
        ClusterView view = view();
        try (EtcdConnection etcd =
                EtcdConnection.openForCommand(SettingsMapping.etcd(settings.etcd3()))) {
            RemovalResult result = check(typed, view, etcd);
            if (result instanceof RemovalResult.LeaseNotExpired(MemberName name)) {
                requireUnneeded(name, view);
                result = check(typed, awaitExpiry(name, view), etcd);
            }
            if (result instanceof RemovalResult.Allowed) {
                prompt.confirm(typed);
                // The node may have returned while the prompt was open.
                result = Prompter.isTerminal() ? check(typed, view(), etcd) : result;
            }
            switch (result) {
                case RemovalResult.Allowed allowed -> remove(allowed, etcd);
                case RemovalResult.AlreadyLeft _ ->
                        out.accept(typed + " has already left the cluster.");
                case RemovalResult.Refused(String reason) -> throw new CommandException(1, reason);
                case RemovalResult.LeaseNotExpired(MemberName name) -> throw stillRegistered(name);
                case RemovalResult.Unknown(List<String> known) ->
                        throw CommandException.usage(
                                "NAME: found '%s', expected a member of the cluster %s: %s"
                                        .formatted(typed, scope, String.join(", ", known)));
            }
        }
    }

    private static void requireUnneeded(MemberName name, ClusterView view) throws CommandException {
        String conflict = Dependencies.of(view).conflictWithRemovalOf(name.value());
        if (conflict != null) {
            throw new CommandException(1, conflict);
        }
    }

    private ClusterView view() throws CommandException {
        return DcsOptions.read(settings, scope).view();
    }

    private RemovalResult check(String typed, ClusterView view, EtcdConnection etcd)
            throws CommandException {
        var known = new KnownMembership(settings, scope);
        return RemovalCheck.check(
                typed,
                new RemovalCheck.RemovalFacts(
                        view,
                        known.etcd(etcd),
                        known.remembered(),
                        this::answers,
                        node -> answers(Member.at(node.name(), apiUrl(node, view)))));
    }

    private @Nullable List<NodeRecord> nodes(EtcdConnection etcd) {
        return EtcdMembershipReader.nodes(etcd, settings.namespace(), scope);
    }

    /// Another machine may have the address by now, so the answer has to carry the member's name.
    private boolean answers(Member member) {
        JsonNode status = api.get(member, "/patroni").json();
        return status != null
                && status.at("/patroni/name")
                        .asString(member.name().value())
                        .equals(member.name().value());
    }

    private static String apiUrl(NodeRecord node, ClusterView view) {
        boolean tls = view.members().stream().anyMatch(m -> m.apiUrl().startsWith("https:"));
        HostPort address = new HostPort(node.address().host(), node.address().apiPort());
        return (tls ? "https://" : "http://") + address + "/patroni";
    }

    private ClusterView awaitExpiry(MemberName name, ClusterView first) throws CommandException {
        Duration ttl = (first.config() == null ? ClusterConfig.DEFAULTS : first.config()).ttl();
        out.accept("%s is unreachable. Waiting for its lease to expire.".formatted(name));
        Deadline deadline = Deadline.after(ttl.plus(LEASE_MARGIN));
        ClusterView view = first;
        while (view.member(name) != null && pause(deadline)) {
            view = view();
        }
        return view;
    }

    private static CommandException stillRegistered(MemberName name) {
        return new CommandException(
                1,
                ("%s still renews its lease in etcd, although its REST API cannot be reached from"
                                + " here. Stop its service or power the machine off first.")
                        .formatted(name));
    }

    private void remove(RemovalResult.Allowed removal, EtcdConnection etcd)
            throws CommandException {
        MemberName name = removal.name();
        if (!removal.replaced()) {
            requireUnneeded(name, view());
        }
        EtcdDepartures departures = new EtcdDepartures(etcd.kv(), settings.namespace(), scope);
        switch (removal.replaced()
                ? departures.removeReplaced(removal.nodes(), WRITE_TIMEOUT)
                : departures.remove(name, removal.nodes(), WRITE_TIMEOUT)) {
            case EtcdResult.Done<Boolean>(Boolean done) -> {
                if (!done) {
                    throw stillRegistered(name);
                }
            }
            case EtcdResult.Refused<Boolean>(String reason) ->
                    throw new CommandException(1, "etcd refused the change: " + reason);
            case EtcdResult.Unknown<Boolean>(String reason) ->
                    throw new CommandException(
                            1, "etcd did not confirm the change; run the command again: " + reason);
        }
        Deadline deadline = Deadline.after(REMOVAL_TIMEOUT);
        while (!areRemoved(removal.nodes(), etcd)) {
            if (!pause(deadline)) {
                throw new CommandException(
                        1,
                        ("the removal of %s is recorded, but has not finished yet. It continues in"
                                        + " the background; tamada node list shows what it waits"
                                        + " for.")
                                .formatted(name));
            }
        }
        if (removal.replaced()) {
            out.accept(
                    "The former node %s has been removed. Its replacement stays.".formatted(name));
        } else {
            boolean isWitness = removal.nodes().stream().anyMatch(NodeRecord::witness);
            out.accept(
                    name
                            + " has been removed from the cluster."
                            + (isWitness ? "" : " " + slotResult(name)));
        }
        boolean _ = new VoteSettling(settings, out).afterNodeChange();
    }

    private boolean areRemoved(List<NodeRecord> removed, EtcdConnection etcd) {
        List<NodeRecord> now = removed.isEmpty() ? List.of() : nodes(etcd);
        return now != null
                && now.stream()
                        .noneMatch(
                                node -> removed.stream().anyMatch(r -> r.id().equals(node.id())));
    }

    private String slotResult(MemberName name) throws CommandException {
        ClusterView view = view();
        Member leader = view.leaderMember();
        ClusterConfig config = view.config() == null ? ClusterConfig.DEFAULTS : view.config();
        if (config.slots().permanent().containsKey(SlotName.of(name))) {
            return "Its replication slot is a permanent slot; delete it from 'slots' with tamada"
                    + " config edit.";
        }
        if (leader != null && !leader.isTamada()) {
            return "The leader runs Patroni, which drops the replication slot after"
                    + " member_slots_ttl.";
        }
        return config.pause()
                ? "The leader drops its replication slot after tamada cluster resume."
                : "The leader drops its replication slot.";
    }

    private static boolean pause(Deadline deadline) {
        return !deadline.hasPassed() && WatchOptions.slept(POLL_INTERVAL_SECONDS);
    }
}
