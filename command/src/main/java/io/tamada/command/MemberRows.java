package io.tamada.command;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.member.Member;
import io.tamada.core.net.HostPort;
import io.tamada.core.text.Quoting;
import io.tamada.core.wal.Lsn;
import io.tamada.rest.control.JsonBody;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// Formats the members of one cluster as a table with patronictl's columns and terms.
public record MemberRows(String scope, ClusterView view) {

    /// The default port of a connection URL.
    public static final int POSTGRES_PORT = 5432;

    private static final long MEGABYTE = 1024L * 1024;

    private static final List<String> ALWAYS =
            List.of(
                    "Cluster",
                    "Member",
                    "Host",
                    "Role",
                    "State",
                    "TL",
                    "Receive LSN",
                    "Receive Lag",
                    "Replay LSN",
                    "Replay Lag");

    public MemberRows(DcsOptions.Cluster cluster) {
        this(cluster.scope(), cluster.view());
    }

    public String write(OutputFormat format, boolean extended) {
        return write(format, extended, null);
    }

    /// @param site restricts the rows to one site; null for all members.
    public String write(OutputFormat format, boolean extended, @Nullable String site) {
        List<Member> members = new ArrayList<>(view.members());
        members.removeIf(member -> site != null && !site.equals(member.site()));
        members.sort(Comparator.comparing(member -> member.name().value()));
        List<String> columns = new ArrayList<>(ALWAYS);
        if (members.stream().anyMatch(member -> member.site() != null)) {
            columns.add(1, "Site");
        }
        if (extended || members.stream().anyMatch(Member::pendingRestart)) {
            columns.add("Pending restart");
        }
        if (extended || members.stream().anyMatch(m -> !m.restart().changes().isEmpty())) {
            columns.add("Pending restart reason");
        }
        if (extended || members.stream().anyMatch(member -> member.scheduledRestart() != null)) {
            columns.add("Scheduled restart");
        }
        if (extended || members.stream().anyMatch(member -> !member.tags().all().isEmpty())) {
            columns.add("Tags");
        }
        List<List<Object>> rows = new ArrayList<>();
        Map<String, String> shown = new HashMap<>();
        List<Member> order = format == OutputFormat.TOPOLOGY ? topology(members, shown) : members;
        boolean ports = portsMatter(members);
        int skipped = format == OutputFormat.TSV || !format.isForPeople() ? 0 : 1;
        for (Member member : order) {
            String name = shown.getOrDefault(member.name().value(), member.name().value());
            Map<String, Object> cells = cells(member, name, ports, format.isForPeople());
            List<Object> row = new ArrayList<>();
            columns.forEach(column -> row.add(cells.getOrDefault(column, "")));
            rows.add(row.subList(skipped, row.size()));
        }
        if (format.isForPeople()) {
            columns.replaceAll(column -> column.endsWith(" Lag") ? "Lag" : column);
        }
        String title = " Cluster: " + scope + " (" + initialized() + ") ";
        String table =
                format.write(
                        title,
                        columns.subList(skipped, columns.size()),
                        Set.of("TL", "Receive LSN", "Replay LSN", "Lag"),
                        rows,
                        false);
        return format.isForPeople() ? table + below() : table;
    }

    private Map<String, Object> cells(
            Member member, String name, boolean ports, boolean forPeople) {
        boolean leads = leads(member);
        Map<String, Object> cells = new HashMap<>();
        cells.put("Cluster", scope);
        cells.put("Site", Objects.requireNonNullElse(member.site(), ""));
        cells.put("Member", name);
        HostPort host = HostPort.ofUrl(member.connUrl(), 0);
        if (host != null) {
            boolean withPort = ports && host.port() != 0;
            cells.put("Host", withPort ? host.host() + ":" + host.port() : host.host());
        }
        cells.put("Role", role(member, leads));
        String replication = member.replicationState();
        cells.put(
                "State",
                (leads && !follows()) || replication == null || replication.isEmpty()
                        ? member.state().text()
                        : replication);
        if (member.timeline() != null) {
            cells.put("TL", member.timeline().id());
        }
        if (!leads) {
            positions(member, cells);
        }
        if (member.pendingRestart()) {
            cells.put("Pending restart", "*");
        }
        cells.put("Pending restart reason", PendingReason.text(member.restart(), forPeople));
        if (member.scheduledRestart() != null) {
            cells.put("Scheduled restart", planned(member.scheduledRestart()));
        }
        if (!member.tags().all().isEmpty()) {
            cells.put("Tags", member.tags().all());
        }
        return cells;
    }

    /// Describes the time of a scheduled restart and its version condition.
    private static String planned(String json) {
        ObjectNode plan = JsonBody.parse(json);
        if (plan == null) {
            return "";
        }
        String version = plan.path("postgres_version").asString("");
        return plan.path("schedule").asString("")
                + (version.isEmpty() ? "" : " if version < " + version);
    }

    /// Adds the received and replayed WAL positions. Patroni before 4.1 reports only the higher of
    /// the two, which is the received position while the member is streaming.
    private void positions(Member member, Map<String, Object> cells) {
        Lsn received = known(member.receivedLocation());
        Lsn replayed = known(member.replayedLocation());
        if (received == null && replayed == null) {
            boolean streams = member.isStreaming();
            received = streams ? known(member.walLocation()) : null;
            replayed = streams ? null : known(member.walLocation());
        }
        position("Receive", received, cells);
        position("Replay", replayed, cells);
    }

    private static @Nullable Lsn known(@Nullable Lsn position) {
        return Lsn.ZERO.equals(position) ? null : position;
    }

    /// Adds a position and its lag in megabytes. The lag is rounded half to even, as in Python.
    private void position(String what, @Nullable Lsn position, Map<String, Object> cells) {
        if (position == null) {
            cells.put(what + " LSN", "unknown");
            return;
        }
        Lsn leader = view.status().optime();
        long bytes = position.isBefore(leader) ? leader.bytesSince(position) : 0;
        cells.put(what + " LSN", position.toString());
        cells.put(what + " Lag", (long) Math.rint((double) bytes / MEGABYTE));
    }

    private boolean leads(Member member) {
        return view.leader() != null && view.leader().name().equals(member.name());
    }

    private boolean follows() {
        return view.config() != null && view.config().standbyCluster();
    }

    private String role(Member member, boolean leads) {
        if (leads) {
            return follows() ? "Standby Leader" : "Leader";
        }
        ClusterConfig config = view.config();
        if (config == null || view.sync() == null || !view.sync().lists(member.name())) {
            return "Replica";
        }
        return switch (config.synchronous().mode()) {
            case OFF -> "Replica";
            case ON -> "Sync Standby";
            case QUORUM -> "Quorum Standby";
        };
    }

    /// Ports are shown if one is not the default or if two members share a host.
    private static boolean portsMatter(List<Member> members) {
        List<HostPort> hosts =
                members.stream()
                        .map(member -> HostPort.ofUrl(member.connUrl(), POSTGRES_PORT))
                        .filter(Objects::nonNull)
                        .toList();
        Set<String> names = new HashSet<>();
        hosts.forEach(host -> names.add(host.host()));
        return names.size() < hosts.size()
                || hosts.stream().anyMatch(host -> host.port() != POSTGRES_PORT);
    }

    private String initialized() {
        return switch (view.initialization()) {
            case Initialization.Absent _ -> "uninitialized";
            case Initialization.InProgress _ -> "initializing";
            case Initialization.Done(var system) -> system.value();
        };
    }

    /// Orders the members as a tree: the leader comes first, and each member is followed by those
    /// that replicate from it. Members whose `replicatefrom` tags form a cycle come last.
    private List<Member> topology(List<Member> members, Map<String, String> shown) {
        List<Member> order = new ArrayList<>();
        List<Member> left = new ArrayList<>(members);
        for (Member member : members) {
            if (leads(member)) {
                order.add(member);
                left.remove(member);
                below(member.name().value(), 1, left, order, shown);
            }
        }
        Set<String> names = new HashSet<>();
        left.forEach(member -> names.add(member.name().value()));
        for (Member member : List.copyOf(left)) {
            if (left.contains(member) && !names.contains(source(member))) {
                left.remove(member);
                add(member, 1, order, shown);
                below(member.name().value(), 2, left, order, shown);
            }
        }
        left.forEach(member -> add(member, 1, order, shown));
        return order;
    }

    private void below(
            String parent,
            int level,
            List<Member> left,
            List<Member> order,
            Map<String, String> shown) {
        for (Member member : List.copyOf(left)) {
            String source = source(member);
            boolean known =
                    view.members().stream()
                            .anyMatch(o -> !leads(o) && o.name().value().equals(source));
            boolean hangsHere = known ? source.equals(parent) : level == 1;
            if (hangsHere && left.remove(member)) {
                add(member, level, order, shown);
                below(member.name().value(), level + 1, left, order, shown);
            }
        }
    }

    private static void add(
            Member member, int level, List<Member> order, Map<String, String> shown) {
        order.add(member);
        String name = member.name().value();
        shown.put(name, "  ".repeat(level - 1) + "+ " + name);
    }

    /// Returns the member's upstream according to its `replicatefrom` tag. An empty string means
    /// that it replicates from the leader.
    private static String source(Member member) {
        Object source = member.tags().all().get("replicatefrom");
        return source == null || source.equals(member.name().value()) ? "" : source.toString();
    }

    private String below() {
        StringBuilder text = new StringBuilder();
        if (view.config() != null && view.config().pause()) {
            String note = view.config().pauseNote().text();
            text.append(" Maintenance mode: on").append(note.isEmpty() ? "" : ", " + note);
            text.append('\n');
        }
        for (Member witness : view.witnesses()) {
            text.append(" Witness: ")
                    .append(
                            Quoting.printable(
                                    witness.name()
                                            + (witness.site() == null
                                                    ? ""
                                                    : ", in the site " + witness.site())))
                    .append('\n');
        }
        AbsentMembers.of(view, List.of(), Instant.now())
                .forEach((name, left) ->
                        text.append(" Missing member: ")
                                .append(name)
                                .append(", ")
                                .append(left)
                                .append('\n'));
        FailoverRequest request = view.failover();
        if (request != null && request.scheduledAt() != null) {
            text.append(" Switchover scheduled at: ").append(request.scheduledAt()).append('\n');
            line(text, "from", request.leader());
            line(text, "to", request.candidate());
            line(text, "site", request.options().site());
        }
        return text.toString();
    }

    private static void line(StringBuilder text, String word, @Nullable String value) {
        if (value != null) {
            text.append(" ".repeat(24 - word.length())).append(word).append(": ");
            text.append(value).append('\n');
        }
    }
}
