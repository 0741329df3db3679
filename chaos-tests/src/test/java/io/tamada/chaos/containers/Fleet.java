package io.tamada.chaos.containers;

import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Volume;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Sql;
import io.tamada.cli.locationapi.LocationApi;
import io.tamada.cli.locationapi.ResponseFault;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Network;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// Nodes of one application on a network of their own, and a location API that knows them.
final class Fleet implements AutoCloseable {

    private static final String APPLICATION = "fleet";
    private static final Duration PROMOTION_NOTICE = Duration.ofSeconds(5);

    private final Network network = Network.newNetwork();
    private final String mark =
            Integer.toHexString(0x10000 + ThreadLocalRandom.current().nextInt(0xf0000));
    private final ConcurrentSkipListMap<Integer, NodeContainer> nodes =
            new ConcurrentSkipListMap<>();
    private final List<String> volumes = new ArrayList<>();
    private final TreeMap<String, String> environment = new TreeMap<>();
    private final List<Bind> mounts = new ArrayList<>();
    private final LocationApi locations;

    Fleet() throws IOException {
        String gateway =
                DockerClientFactory.instance()
                        .client()
                        .inspectNetworkCmd()
                        .withNetworkId(network.getId())
                        .exec()
                        .getIpam()
                        .getConfig()
                        .getFirst()
                        .getGateway();
        locations =
                new LocationApi(
                        new InetSocketAddress(gateway, 0),
                        APPLICATION,
                        this::addresses,
                        InstantSource.system());
        environment.put("APP_NAME", APPLICATION);
        // As on the platform that these nodes stand for. A killed agent is back within such a
        // lease.
        environment.put("CLUSTER_TTL", "20");
        environment.put("POSTGRES_SUPERUSER_PASSWORD", Sql.PASSWORD);
        environment.put("POSTGRES_REPLICATION_PASSWORD", Sql.REPLICATION_PASSWORD);
        environment.put("CLUSTER_SECRET", "only for the tests of containers");
        environment.put("LOCATION_API_URLS", "http://" + gateway + ":" + locations.port());
        environment.put("SYNCHRONOUS_MODE", "true");
    }

    /// For every node that is started from now on.
    Fleet with(String variable, String value) {
        environment.put(variable, value);
        return this;
    }

    /// Mounts a directory of this machine in every node that is started from now on.
    void mount(Path directory, String target) {
        mounts.add(new Bind(directory.toString(), new Volume(target), AccessMode.ro));
    }

    /// As a client would have them, and the location API.
    List<String> addresses() {
        return nodes.values().stream()
                .map(NodeContainer::address)
                .filter(address -> !address.isEmpty())
                .toList();
    }

    void setFault(ResponseFault lie) {
        locations.setFault(lie);
    }

    NodeContainer node(int number) {
        NodeContainer node = nodes.get(number);
        if (node == null) {
            throw new IllegalArgumentException("no node " + number + " in " + nodes.keySet());
        }
        return node;
    }

    /// On a volume of its own, which is empty if it has not had one.
    NodeContainer start(int number) {
        return start(number, "fleet-" + mark + "-volume-" + number);
    }

    NodeContainer start(int number, String volume) {
        NodeContainer node =
                new NodeContainer(
                        "fleet-" + mark + "-" + number, volume, network, environment, mounts);
        volumes.add(volume);
        nodes.put(number, node);
        return node;
    }

    /// The container is gone, and nobody lists it any more.
    NodeContainer remove(int number) {
        NodeContainer node = node(number);
        nodes.remove(number);
        node.close();
        return node;
    }

    /// What some node that answers says of the cluster.
    JsonNode cluster() {
        for (NodeContainer node : nodes.values()) {
            JsonNode answer = node.query("/cluster").json();
            if (answer.has("members")) {
                return answer;
            }
        }
        return MissingNode.getInstance();
    }

    private long count(JsonNode list, String field, String... values) {
        long count = 0;
        for (JsonNode one : list) {
            count += List.of(values).contains(one.path(field).asString("")) ? 1 : 0;
        }
        return count;
    }

    int voters() {
        return (int) count(cluster().path("membership").path("nodes"), "etcd", "voter");
    }

    /// Waits for so many nodes, one of them leading, the others streaming, and so many votes.
    Duration awaitHealthy(int members, int voters, Duration timeout) {
        return Await.until(
                members + " members, one leading and the others streaming, " + voters + " voters",
                timeout,
                () -> {
                    JsonNode cluster = cluster();
                    JsonNode all = cluster.path("members");
                    return all.size() == members
                            && count(all, "role", "leader") == 1
                            && count(all, "state", "running", "streaming") == members
                            && count(all, "state", "streaming") == members - 1
                            && count(cluster.path("membership").path("nodes"), "etcd", "voter")
                                    == voters;
                },
                () -> cluster() + tails());
    }

    /// Waits until this node streams, has a vote in etcd, and is known where it is.
    Duration awaitVoter(int number, Duration timeout) {
        NodeContainer node = node(number);
        return Await.until(
                node.name() + " to stream and to vote",
                timeout,
                () -> {
                    String id = node.id();
                    for (JsonNode known : cluster().path("membership").path("nodes")) {
                        if (known.path("id").asString("").equals(id)) {
                            return known.path("etcd").asString("").equals("voter")
                                    && known.path("host").asString("").equals(node.name())
                                    && node.query("/replica").status() == 200;
                        }
                    }
                    return false;
                },
                () -> cluster() + tails());
    }

    /// Returns the number of the leader. A promoted server accepts commits a moment before its
    /// agent has observed the promotion, so this method waits for `/primary`.
    int leader() {
        return Await.value("a response of 200 to /primary", PROMOTION_NOTICE, this::findLeader);
    }

    private Await.Seen<Integer> findLeader() {
        for (Map.Entry<Integer, NodeContainer> node : nodes.entrySet()) {
            if (node.getValue().query("/primary").status() == 200) {
                return new Await.Seen.Yes<>(node.getKey());
            }
        }
        return new Await.Seen.NotYet<>(cluster() + tails());
    }

    List<Integer> others(int number) {
        return nodes.keySet().stream().filter(other -> other != number).toList();
    }

    void writeLogs(Path directory) throws IOException {
        Files.createDirectories(directory);
        for (NodeContainer node : nodes.values()) {
            Files.writeString(directory.resolve(node.name() + ".log"), node.log());
        }
        System.out.printf("The logs are kept in %s.%n", directory);
    }

    String tails() {
        StringBuilder text = new StringBuilder();
        nodes.values()
                .forEach(node ->
                        text.append("\n---- ")
                                .append(node.name())
                                .append('\n')
                                .append(node.tail(15)));
        return text.toString();
    }

    @Override
    public void close() {
        nodes.values().forEach(NodeContainer::close);
        for (String volume : volumes) {
            NodeContainer.removeVolume(volume);
        }
        locations.close();
        network.close();
    }
}
