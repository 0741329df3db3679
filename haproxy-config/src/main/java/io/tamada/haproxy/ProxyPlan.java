package io.tamada.haproxy;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// The commands that make a running HAProxy serve the wanted members.
///
/// A plan compares HAProxy's reported state with the wanted state. The next plan therefore
/// completes an interrupted one, and the plan for an up-to-date proxy is empty.
public sealed interface ProxyPlan {

    /// The slots to render the configuration file with, so that a restart finds the same members.
    ProxySlots after();

    /// Commands for the runtime socket, in order. Sessions of other members continue.
    record Commands(List<String> commands, ProxySlots after) implements ProxyPlan {
        public Commands {
            commands = List.copyOf(commands);
        }
    }

    /// The runtime socket cannot make the change, so the file must be rewritten and reloaded.
    record ReloadNeeded(String reason, ProxySlots after) implements ProxyPlan {}

    /// @param live every server of both backends
    /// @param known the slots after the last plan. They are empty after a start of the caller, and
    ///     members are then recognized by their addresses
    static ProxyPlan between(List<ServerState> live, ProxySlots known, List<ProxyMember> wanted) {
        ProxySlots after = recognised(live, known, wanted).with(wanted);
        var commands = new ArrayList<String>();
        for (ProxyBackend backend : ProxyBackend.values()) {
            List<ServerState> servers =
                    live.stream().filter(server -> server.backend() == backend).toList();
            // An HAProxy can have the direct backends, the pooled ones, or both.
            if (servers.isEmpty()
                    && (backend.isPooled()
                            || backend.isLocal()
                            || live.stream().anyMatch(it -> it.backend().isPooled()))) {
                continue;
            }
            for (int slot : after.taken().keySet()) {
                if (servers.stream().noneMatch(server -> server.slot() == slot)) {
                    return new ReloadNeeded(
                            "backend %s has no %s: %d member(s), %d slot(s)"
                                    .formatted(
                                            backend.label(),
                                            ProxySlots.serverName(slot),
                                            wanted.size(),
                                            servers.size()),
                            after);
                }
            }
            for (ServerState server : servers) {
                ProxyMember member = after.taken().get(server.slot());
                if (member == null) {
                    vacate(server, commands);
                } else if (!server.routesTo(member)) {
                    if (!member.hasLiteralAddress()) {
                        return new ReloadNeeded(
                                ("member %s: the runtime socket accepts only IP addresses, and"
                                                + " %s is a host name")
                                        .formatted(member.name(), member.host()),
                                after);
                    }
                    vacate(server, commands);
                    occupy(server, member, commands);
                } else if (server.admission() != ServerState.AdminState.READY) {
                    admit(server, commands);
                }
            }
        }
        return new Commands(commands, after);
    }

    /// Also closes the sessions. Nothing would close them later, because a server in maintenance is
    /// not checked.
    private static void vacate(ServerState server, List<String> commands) {
        if (server.admission() != ServerState.AdminState.MAINTENANCE) {
            commands.add("set server " + server.server() + " state maint");
            commands.add("shutdown sessions server " + server.server());
        }
    }

    private static void occupy(ServerState server, ProxyMember member, List<String> commands) {
        commands.add(
                "set server %s addr %s port %d"
                        .formatted(server.server(), member.host(), member.port(server.backend())));
        commands.add("set server %s check-port %d".formatted(server.server(), member.restPort()));
        admit(server, commands);
    }

    /// A server that leaves maintenance counts as healthy until its first check, so a standby would
    /// get writers' connections until then. The server therefore passes through `drain`, which
    /// accepts no connections, and `down`.
    private static void admit(ServerState server, List<String> commands) {
        commands.add("set server " + server.server() + " state drain");
        commands.add("set server " + server.server() + " health down");
        commands.add("set server " + server.server() + " state ready");
    }

    private static ProxySlots recognised(
            List<ServerState> live, ProxySlots known, List<ProxyMember> wanted) {
        var taken = new TreeMap<>(known.taken());
        int capacity = known.capacity();
        for (ServerState server : live) {
            capacity = Math.max(capacity, server.slot());
            boolean unclaimed = !taken.containsKey(server.slot());
            if (unclaimed && server.admission() != ServerState.AdminState.MAINTENANCE) {
                for (ProxyMember member : wanted) {
                    boolean unplaced =
                            taken.values().stream()
                                    .noneMatch(other -> other.name().equals(member.name()));
                    if (unplaced && server.routesTo(member)) {
                        taken.put(server.slot(), member);
                        break;
                    }
                }
            }
        }
        return new ProxySlots(capacity, taken);
    }
}
