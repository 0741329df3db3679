package io.tamada.cli.node;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.EtcdMembershipReader;
import io.tamada.command.LeaderHistory;
import io.tamada.config.DcsSettings;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.features.api.RecordedEvents;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Reads what etcd knows about the members of a cluster, including those that are down.
public record KnownMembership(DcsSettings settings, String scope) {

    /// Returns the names in the cluster's events, and those of its former leaders.
    public List<String> remembered() throws CommandException {
        List<String> names = new ArrayList<>(membersInEvents());
        LeaderHistory.read(settings, scope).forEach(term -> names.add(term.leader().value()));
        return names;
    }

    /// The user of an external etcd may lack the right to read the events.
    private Set<String> membersInEvents() {
        try {
            return RecordedEvents.installed().members(settings);
        } catch (CommandException unreadable) {
            return Set.of();
        }
    }

    /// The user of an external etcd may lack the right to list its members.
    public EtcdMembership etcd(EtcdConnection etcd) throws CommandException {
        EtcdMembership read = EtcdMembershipReader.read(etcd, settings);
        if (read != null) {
            return read;
        }
        if (!List.of().equals(EtcdMembershipReader.nodes(etcd, settings.namespace(), scope))) {
            throw new CommandException(1, "etcd is unreachable; nothing was changed. Try again.");
        }
        return new EtcdMembership(List.of(), Set.of(), List.of());
    }
}
