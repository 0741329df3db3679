package io.tamada.haproxy;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One server of one backend, as a running HAProxy reports it (`show servers state`).
///
/// @param hostName the name it was configured with, or null when that was an address
/// @param address the address in use, or null while a name has not been resolved
public record ServerState(
        ProxyBackend backend,
        int slot,
        @Nullable String hostName,
        @Nullable String address,
        int port,
        int checkPort,
        AdminState admission,
        ServerHealth health) {

    /// @param isChecked whether the health checks are enabled.
    public record ServerHealth(boolean isUp, boolean isChecked) {}

    /// The administrative state of a server, which is independent of its health.
    public enum AdminState {
        READY,
        DRAIN,
        MAINTENANCE
    }

    /// Bits of `srv_admin_state`: forced and inherited maintenance; the one for a name that does
    /// not resolve (0x20) ends by itself once an address is set.
    private static final int MAINTENANCE_BITS = 0x01 | 0x02;

    private static final int DRAIN_BITS = 0x08 | 0x10;

    /// The value of `srv_op_state` for a server that is up, and the bit of `srv_check_state` for
    /// enabled checks.
    private static final int RUNNING = 2;

    private static final int CHECK_ENABLED = 0x04;

    private static final int BACKEND = 1;
    private static final int NAME = 3;
    private static final int ADDRESS = 4;
    private static final int OPERATIONAL_STATE = 5;
    private static final int ADMIN_STATE = 6;
    private static final int CHECK_STATE = 13;
    private static final int HOST_NAME = 17;
    private static final int PORT = 18;
    private static final int CHECK_PORT = 21;

    /// Reads the answer to `show servers state`; servers that are not ours are left out.
    ///
    /// @throws IllegalArgumentException when it is not of the known version 1
    static List<ServerState> parse(String answer) {
        List<String> lines = answer.strip().lines().toList();
        if (lines.isEmpty() || !lines.getFirst().strip().equals("1")) {
            throw new IllegalArgumentException(
                    "the response to show servers state has an unknown format version: '"
                            + firstLine(lines)
                            + "'");
        }
        var states = new ArrayList<ServerState>();
        for (String line : lines.subList(1, lines.size())) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            String[] field = line.strip().split(" ", -1);
            if (field.length <= CHECK_PORT) {
                throw new IllegalArgumentException(
                        "a line in the response to show servers state is too short: " + line);
            }
            ProxyBackend backend = ProxyBackend.labelled(field[BACKEND]);
            int slot = slot(field[NAME]);
            if (backend != null && slot > 0) {
                states.add(
                        new ServerState(
                                backend,
                                slot,
                                orNull(field[HOST_NAME]),
                                orNull(field[ADDRESS]),
                                number(field[PORT], line),
                                number(field[CHECK_PORT], line),
                                admission(number(field[ADMIN_STATE], line)),
                                new ServerHealth(
                                        number(field[OPERATIONAL_STATE], line) == RUNNING,
                                        (number(field[CHECK_STATE], line) & CHECK_ENABLED) != 0)));
            }
        }
        return states;
    }

    /// Whether this server routes to this member, regardless of its administrative state.
    boolean routesTo(ProxyMember member) {
        boolean sameHost =
                member.host().equals(hostName)
                        || (address != null && isSameAddress(member.host(), address));
        return sameHost && port == member.port(backend) && checkPort == member.restPort();
    }

    /// HAProxy writes an IPv6 address in its shortest form, and others do not.
    private static boolean isSameAddress(String one, String other) {
        if (one.equals(other) || one.indexOf(':') < 0) {
            return one.equals(other);
        }
        try {
            return InetAddress.ofLiteral(one).equals(InetAddress.ofLiteral(other));
        } catch (IllegalArgumentException noAddress) {
            return false;
        }
    }

    /// Returns the command that suspends or resumes the checks, or null if none is needed. A server
    /// that is down is always checked, because it would otherwise stay down.
    @Nullable String checkCommand(boolean suspended) {
        boolean takesWriters = backend == ProxyBackend.PRIMARY || backend == ProxyBackend.POOLERS;
        boolean mustCheck = !(suspended && takesWriters && health.isUp());
        return admission != AdminState.READY || mustCheck == health.isChecked()
                ? null
                : (mustCheck ? "enable health " : "disable health ") + server();
    }

    String server() {
        return backend.label() + "/" + ProxySlots.serverName(slot);
    }

    private static AdminState admission(int bits) {
        if ((bits & MAINTENANCE_BITS) != 0) {
            return AdminState.MAINTENANCE;
        }
        return (bits & DRAIN_BITS) != 0 ? AdminState.DRAIN : AdminState.READY;
    }

    private static int slot(String server) {
        String digits =
                server.startsWith(ProxySlots.SERVER_PREFIX)
                        ? server.substring(ProxySlots.SERVER_PREFIX.length())
                        : "";
        return digits.matches("[1-9]\\d{0,5}") ? Integer.parseInt(digits) : 0;
    }

    private static @Nullable String orNull(String field) {
        return field.equals("-") ? null : field;
    }

    private static int number(String field, String line) {
        try {
            return Integer.parseInt(field);
        } catch (NumberFormatException _) {
            throw new IllegalArgumentException("'" + field + "' is not a number in: " + line);
        }
    }

    private static String firstLine(List<String> lines) {
        return lines.isEmpty() ? "" : lines.getFirst();
    }
}
