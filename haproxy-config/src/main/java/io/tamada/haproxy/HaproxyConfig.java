package io.tamada.haproxy;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Renders `haproxy.cfg`. Accepted without a warning by HAProxy 2.6 and later.
public final class HaproxyConfig {

    private static final String RESOLVERS =
            """
            .if version_atleast(3.2)
            # HAProxy would ignore IPv6 addresses on a machine that has no default route for them.
            global
                dns-accept-family ipv4,ipv6
            .endif

            # A member may return with the same host name and another address.
            resolvers names
                parse-resolv-conf
                hold valid 2s
                hold obsolete 10s
                # While DNS is unavailable, the last address stays in use and health checks decide.
                hold nx 7d
                hold timeout 7d
                hold refused 7d
                hold other 7d
                timeout retry 1s

            """;

    private static final String SOURCE_AFFINITY =
            """
                # A client cancels a query on a new connection, which must reach the same server as the query.
                # Therefore all connections from one address go to one server. The table keeps the address on
                # that server while it has sessions there, even if other servers come or go.
                balance source
                hash-type consistent
                stick-table type ipv6 size 100k expire 10s
                tcp-request content track-sc0 src
                stick on src
            """;

    private static final Pattern SITE_CHECK = Pattern.compile(" uri \\S+\\?site=(\\S+)");

    private HaproxyConfig() {}

    /// Returns the site that a rendered file prefers, or null if it prefers none.
    public static @Nullable String siteIn(String file) {
        Matcher check = SITE_CHECK.matcher(file);
        return check.find() ? URLDecoder.decode(check.group(1), StandardCharsets.UTF_8) : null;
    }

    /// Renders the whole file. It includes disabled slots for future members. The number of slots
    /// is the configured one, or more if the members need them.
    public static String render(ProxySettings settings, ProxySlots slots) {
        return introduction(settings.listen())
                + global(settings)
                + defaults(settings.timing())
                + (settings.lookedUp().isEmpty() ? "" : RESOLVERS)
                + frontends(settings)
                + backend(ProxyBackend.PRIMARY, settings, slots)
                + backend(ProxyBackend.REPLICAS, settings, slots)
                + backend(ProxyBackend.LOCAL_REPLICAS, settings, slots)
                + (settings.pooledPort() == 0 ? "" : pooled(settings, slots))
                + statistics(settings.listen());
    }

    /// Renders the file for an HAProxy whose output shares a volume with the data, which a line for
    /// every connection would fill. HAProxy still prints its warnings and alerts.
    public static String renderWithoutLog(ProxySettings settings, ProxySlots slots) {
        return supervised(render(settings, slots));
    }

    /// The same for an HAProxy that has only the pooled ports.
    public static String renderPooledWithoutLog(ProxySettings settings, ProxySlots slots) {
        return supervised(global(settings) + defaults(settings.timing()) + pooled(settings, slots));
    }

    /// Without `noreuseport`, HAProxy would share a port that another one has, and take some of its
    /// clients.
    private static String supervised(String text) {
        return text.replaceFirst("(?m)^global\n", "global\n    noreuseport\n")
                .replaceAll("(?m)^ +(log |option tcplog).*\n", "");
    }

    private static String introduction(ProxySettings.ProxyListen listen) {
        return """
        # HAProxy in front of a PostgreSQL cluster.
        #
        #   %-5d  read-write: the member whose REST API answers 200 to /primary
        #   %-5d  read-only:  the members that answer 200 to /replica
        #   %-5d  statistics: a page for a browser, and CSV under /;csv
        #
        # Servers are named by slot, not by member: members come, go and move through the runtime
        # socket below, without a reload and without touching anybody else's sessions.

        """
                .formatted(listen.writePort(), listen.readPort(), listen.statisticsPort());
    }

    private static String global(ProxySettings settings) {
        return """
        global
            log stdout format raw local0
            maxconn %d
            stats socket %s mode 660 level admin expose-fd listeners
            # After a reload, the old worker keeps its sessions but runs no health checks, so a
            # session to a primary that dies then would hang. This setting stops the worker and closes
            # its remaining sessions. Prefer the runtime socket to a reload.
            hard-stop-after %s

        """
                .formatted(
                        settings.maxConnections(),
                        socketAddress(settings.runtimeSocket()),
                        text(settings.oldWorkerTimeout()));
    }

    /// Without the prefix, HAProxy takes a relative path for a host name.
    private static String socketAddress(Path socket) {
        return socket.isAbsolute() ? socket.toString() : "unix@" + socket;
    }

    private static String defaults(CheckTiming timing) {
        return """
        defaults
            mode tcp
            log global
            option dontlognull
            # Log every change of a member's health, to show a failover from the proxy's side.
            option log-health-checks
            # A client waits up to four seconds for a server to accept its connection, and then gets an
            # error. Servers that come up in the meantime are tried too.
            timeout connect 1s
            retries 3
            option redispatch 1
            # Database sessions may be idle or busy for hours. They are closed by a failed health
            # check or, if the peer is unreachable, by TCP keepalive after about a minute.
            timeout client 24h
            timeout server 24h
            option tcpka
            clitcpka-idle 30s
            clitcpka-intvl 10s
            clitcpka-cnt 3
            srvtcpka-idle 30s
            srvtcpka-intvl 10s
            srvtcpka-cnt 3
            # The timeout of one health check. Each check of a frozen agent takes this long.
            timeout check %s

        """
                .formatted(text(timing.answer()));
    }

    private static String frontends(ProxySettings settings) {
        ProxySettings.ProxyListen listen = settings.listen();
        return """
        frontend read_write
            bind %1$s:%2$d
            option tcplog
            default_backend %3$s

        frontend read_only
            bind %1$s:%4$d
            option tcplog
            %6$sdefault_backend %5$s

        """
                .formatted(
                        listen.address(),
                        listen.writePort(),
                        ProxyBackend.PRIMARY.label(),
                        listen.readPort(),
                        ProxyBackend.REPLICAS.label(),
                        preference(ProxyBackend.LOCAL_REPLICAS, settings));
    }

    private static String pooled(ProxySettings settings, ProxySlots slots) {
        return """
        # Every member's pooler routes to the leader, so these sessions survive a leader change.
        frontend pooled_read_write
            bind %1$s:%2$d
            option tcplog
            default_backend poolers

        frontend pooled_read_only
            bind %1$s:%3$d
            option tcplog
            %4$sdefault_backend read_poolers

        """
                        .formatted(
                                settings.listen().address(),
                                settings.pooledPort(),
                                settings.pooledPort() + 1,
                                preference(ProxyBackend.LOCAL_READ_POOLERS, settings))
                + backend(ProxyBackend.POOLERS, settings, slots)
                + backend(ProxyBackend.READ_POOLERS, settings, slots)
                + backend(ProxyBackend.LOCAL_READ_POOLERS, settings, slots);
    }

    /// Returns the line that prefers the proxy's own site, and the indentation of the next line.
    private static String preference(ProxyBackend local, ProxySettings settings) {
        return settings.site() == null
                ? ""
                : "use_backend %1$s if { nbsrv(%1$s) gt 0 }\n    ".formatted(local.label());
    }

    private static String backend(ProxyBackend backend, ProxySettings settings, ProxySlots slots) {
        String query = "";
        if (backend.isLocal()) {
            if (settings.site() == null) {
                return "";
            }
            query =
                    "?site="
                            + URLEncoder.encode(settings.site(), StandardCharsets.UTF_8)
                                    .replace("+", "%20");
        }
        var out = new StringBuilder();
        out.append("backend ").append(backend.label()).append('\n');
        switch (backend) {
            case PRIMARY ->
                    out.append(
                            """
                                # At most one member answers 200: the holder of a valid leader lease.
                                balance first
                            """);
            case REPLICAS, POOLERS, READ_POOLERS, LOCAL_REPLICAS, LOCAL_READ_POOLERS ->
                    out.append(balance(settings.reads()));
        }
        // A paused pooler lets logins wait.
        if (!backend.isPooled()) {
            out.append(
                    """
                        # If a server accepts a connection but never responds, the client gets an error.
                        tcp-response inspect-delay 4s
                        tcp-response content accept if { res.len gt 0 }
                        tcp-response content reject
                    """);
        }
        out.append(
                """
                    # Some versions (3.0.11 is one) never wake a client that is still connecting when its
                    # server is marked down, unless a filter is attached. This one does nothing else.
                    filter trace quiet
                """);
        out.append("    option httpchk\n");
        if (backend == ProxyBackend.PRIMARY) {
            out.append(
                    "    # The dashboard shows what HAProxy tells the agents with each check.\n    http-check send-state\n");
        }
        out.append("    http-check send meth ")
                .append(settings.check().method())
                .append(" uri ")
                .append(backend.checkPath())
                .append(query);
        RestCheck.CheckCredentials credentials = settings.check().credentials();
        if (credentials != null) {
            out.append(" hdr Authorization \"").append(credentials.basic()).append('"');
        }
        out.append("\n    http-check expect status 200\n");
        out.append(serverDefaults(settings));
        out.append(servers(backend, slots, settings.slots(), settings.lookedUp())).append('\n');
        return out.toString();
    }

    private static String balance(ReadBalance balance) {
        return balance == ReadBalance.SOURCE
                ? SOURCE_AFFINITY
                : "    # With this algorithm, a request to cancel a query may reach the wrong server.\n"
                        + ("    balance " + balance.algorithm() + "\n");
    }

    /// The server lines of one backend: the members, then the free slots.
    static String servers(
            ProxyBackend backend, ProxySlots slots, int leastSlots, Set<String> lookedUp) {
        var out = new StringBuilder();
        slots.taken()
                .forEach((slot, member) -> out.append(server(backend, slot, member, lookedUp)));
        return out.append(freeSlots(leastSlots, slots)).toString();
    }

    private static String serverDefaults(ProxySettings settings) {
        CheckTiming timing = settings.timing();
        return """
            # Checked every %1$s while up, every %2$s while the state is changing, and every %3$s
            # while down. Successes in a row to go up: %4$d; failures to go down: %5$d. A server that goes
            # down loses its sessions at once, so that clients reconnect to a healthy server.
            # A host name that does not resolve disables its server; it never stops HAProxy.
            default-server check inter %1$s fastinter %2$s downinter %3$s rise %4$d fall %5$d
            default-server on-marked-down shutdown-sessions init-addr last,libc,none%6$s
        """
                .formatted(
                        text(timing.whileUp()),
                        text(timing.whileChanging()),
                        text(timing.whileDown()),
                        timing.successes(),
                        timing.failures(),
                        tls(settings.check().transport()));
    }

    private static String tls(RestCheck.Transport transport) {
        return switch (transport) {
            case RestCheck.Transport.Plain() -> "";
            case RestCheck.Transport.Tls(var caFile) ->
                    caFile == null
                            ? " check-ssl verify none"
                            : " check-ssl verify required ca-file " + caFile;
        };
    }

    private static String server(
            ProxyBackend backend, int slot, ProxyMember member, Set<String> lookedUp) {
        return "    # "
                + member.name()
                + "\n    server "
                + ProxySlots.serverName(slot)
                + ' '
                + member.endpoint(backend)
                + " port "
                + member.restPort()
                + (lookedUp.contains(member.host()) ? " resolvers names resolve-prefer ipv4" : "")
                + '\n';
    }

    /// Free slots one range at a time; a slot between two members may be free after a removal.
    private static String freeSlots(int leastSlots, ProxySlots slots) {
        int last = Math.max(leastSlots, slots.capacity());
        var out = new StringBuilder();
        int slot = 1;
        while (slot <= last) {
            if (slots.taken().containsKey(slot)) {
                slot++;
                continue;
            }
            int first = slot;
            while (slot <= last && !slots.taken().containsKey(slot)) {
                slot++;
            }
            out.append(
                    "    server-template %s %s 127.0.0.1:1 port 1 disabled\n"
                            .formatted(ProxySlots.SERVER_PREFIX, first + "-" + (slot - 1)));
        }
        return out.isEmpty() ? "" : "    # Free slots for future members.\n" + out;
    }

    private static String statistics(ProxySettings.ProxyListen listen) {
        return """
        frontend statistics
            bind %s:%d
            mode http
            no log
            # A browser that stays open must not hold a slot for a day.
            timeout client 10s
            .if feature(PROMEX)
            http-request use-service prometheus-exporter if { path /metrics }
            .endif
            stats enable
            stats uri /
            stats refresh 5s
            stats show-legends
        """
                .formatted(listen.address(), listen.statisticsPort());
    }

    private static String text(Duration duration) {
        long millis = duration.toMillis();
        return millis % 1_000 == 0 ? millis / 1_000 + "s" : millis + "ms";
    }
}
