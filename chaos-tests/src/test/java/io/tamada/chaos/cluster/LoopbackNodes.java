package io.tamada.chaos.cluster;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/// Whole nodes as containers run them, but for the containers: node N has the address 127.0.0.N,
/// and all have the same ports. Node 1 runs HAProxy.
public final class LoopbackNodes implements AutoCloseable {

    private final Map<String, String> common = new TreeMap<>();
    private final Map<Integer, Launched> nodes = new TreeMap<>();
    private final int api = FreePorts.next();
    private final int postgres = FreePorts.next();
    private final int writes = FreePorts.next();
    private final Path place;

    /// @param variables of every node, besides the usual ones.
    public LoopbackNodes(Map<String, String> variables) {
        try {
            place = Files.createTempDirectory("tamada-nodes");
            Files.setPosixFilePermissions(place, PosixFilePermissions.fromString("rwxr-xr-x"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        common.put("ETCD_CLIENT_PORT", Integer.toString(FreePorts.next()));
        common.put("ETCD_PEER_PORT", Integer.toString(FreePorts.next()));
        common.put("POSTGRES_PORT", Integer.toString(postgres));
        common.put("PATRONI_API_PORT", Integer.toString(api));
        common.put("APP_NAME", "whole");
        common.put("POSTGRES_SUPERUSER_PASSWORD", Sql.PASSWORD);
        common.put("POSTGRES_REPLICATION_PASSWORD", Sql.REPLICATION_PASSWORD);
        common.put("LOCATIONS", "127.0.0.1,127.0.0.2,127.0.0.3,127.0.0.4");
        common.putAll(variables);
    }

    int postgresPort() {
        return postgres;
    }

    int proxyPort() {
        return writes;
    }

    private Path volume(int node) {
        return place.resolve("node" + node);
    }

    private Map<String, String> environment(int node) {
        Map<String, String> own = new TreeMap<>(common);
        Path volume = volume(node);
        own.put("NODE_NAME", "node" + node);
        own.put("LISTEN_ADDRESS", "127.0.0." + node);
        own.put("PGDATA", volume.resolve("data").toString());
        own.put("PATRONI_CONFIG_FILE", volume.resolve("patroni.yml").toString());
        own.put("POSTGRES_SOCKETS", volume.toString());
        if (node == 1) {
            own.put("HAPROXY", "true");
            own.put("HAPROXY_WRITE_PORT", Integer.toString(writes));
            own.put("HAPROXY_READ_PORT", Integer.toString(FreePorts.next()));
            own.put("HAPROXY_STATISTICS_PORT", Integer.toString(FreePorts.next()));
        }
        return own;
    }

    /// Sets a variable for the nodes that are started from now on.
    void set(String variable, String value) {
        common.put(variable, value);
    }

    Launched launch(int node, String command) {
        return Launched.start(
                Launched.As.CALLER,
                place,
                place.resolve(command + node + ".log"),
                environment(node),
                List.of(AgentProgram.launcher().toString(), command));
    }

    public Launched start(int node) {
        nodes.put(node, launch(node, "node"));
        return agent(node);
    }

    Launched agent(int node) {
        return Objects.requireNonNull(nodes.get(node));
    }

    /// Signals every process of a node, the agent first, which would bring the others back.
    public void signal(int node, TestSignal signal) {
        agent(node).signal(signal);
        Processes.withArgument(volume(node) + "/").forEach(signal::to);
        Processes.ofInstance(volume(node).resolve("data")).forEach(signal::to);
    }

    public void kill(int node) {
        signal(node, TestSignal.KILL);
        agent(node).kill();
        Processes.killInstance(volume(node).resolve("data"));
    }

    void loseVolume(int node) throws IOException {
        kill(node);
        DurableFiles.deleteTree(volume(node));
    }

    void killProxy() {
        Processes.withArgument(volume(1).resolve("haproxy.cfg").toString())
                .forEach(TestSignal.KILL::to);
    }

    public boolean isPrimary(int node) {
        return Rest.query("127.0.0." + node, api, "/primary").status() == 200;
    }

    boolean isStandby(int node) {
        return Rest.query("127.0.0." + node, api, "/replica").status() == 200;
    }

    public Connection connect(int node) throws SQLException {
        return Sql.connect("127.0.0." + node, postgres, 30);
    }

    /// Members as node 1 sees them: name, role and state.
    List<String> members() {
        List<String> members = new ArrayList<>();
        for (JsonNode member : cluster().path("members")) {
            members.add(
                    member.path("name").asString("")
                            + " "
                            + member.path("role").asString("")
                            + " "
                            + member.path("state").asString(""));
        }
        return members;
    }

    JsonNode cluster() {
        return Rest.query(api, "/cluster").json();
    }

    List<String> named(String state) {
        return members().stream().filter(member -> member.endsWith(state)).toList();
    }

    public void awaitHealthy(int count, Duration timeout) {
        Await.until(
                count + " nodes, one of them leading and the others streaming",
                timeout,
                () ->
                        members().size() == count
                                && named(" leader running").size() == 1
                                && named(" replica streaming").size() == count - 1,
                () -> members() + tails());
    }

    public long voters() {
        long voters = 0;
        for (JsonNode node : cluster().path("membership").path("nodes")) {
            voters += node.path("etcd").asString("").equals("voter") ? 1 : 0;
        }
        return voters;
    }

    void awaitVoters(int count, Duration timeout) {
        Await.until(
                count + " votes in etcd",
                timeout,
                () -> voters() == count,
                () -> cluster().path("membership") + tails());
    }

    public String tails() {
        StringBuilder text = new StringBuilder();
        nodes.forEach((node, process) ->
                text.append("\nnode").append(node).append(":\n").append(process.tail(12)));
        return text.toString();
    }

    @Override
    public void close() throws IOException {
        nodes.keySet().forEach(this::kill);
        DurableFiles.deleteTree(place);
    }
}
