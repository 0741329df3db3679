package io.tamada.demo;

import io.tamada.haproxy.HaproxyConfig;
import io.tamada.haproxy.HaproxyRuntime;
import io.tamada.haproxy.ProxyMember;
import io.tamada.haproxy.ProxySettings;
import io.tamada.haproxy.ProxySlots;
import io.tamada.haproxy.Reconciliation;
import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Manages the processes and files of a demo.
final class DemoCluster {

    static final String SCOPE = "demo";

    /// The backup repository, below the directory of the demo.
    static final String REPOSITORY = "backups";

    /// The demo prints commands with this node's file, so the file is kept if the node is removed.
    private static final String FIRST_NODE = "node1";

    /// An agent needs longer to exit because it first stops PostgreSQL, with a checkpoint.
    private static final Duration AGENT_STOP = Duration.ofSeconds(20);

    private static final Duration STOP = Duration.ofSeconds(5);
    private static final Duration RUNTIME_TIMEOUT = Duration.ofSeconds(2);

    private final DemoSettings settings;
    private final DemoAccount account;
    private final DemoDirectory directory;
    private final DemoPorts ports;
    private final DemoSecrets secrets;
    private final DemoAccount agentAccount;
    private final List<DemoNode> nodes = new ArrayList<>();

    /// The nodes that were asked to stop and have not exited yet.
    private final List<DemoNode> leaving = new ArrayList<>();

    /// The nodes that have exited after they left the cluster, and whose data is kept.
    private final Map<String, DemoNode> stopped = new HashMap<>();

    /// The names of the leaving nodes whose data is to be deleted.
    private final Set<String> unwanted = new HashSet<>();

    private final ProvisionerRequests requests;
    private final ProxySettings proxy;
    private final HaproxyRuntime runtime;
    private ProxySlots slots = ProxySlots.of(List.of(), Demo.MAX_NODES);
    private @Nullable DemoProcess etcd;
    private @Nullable DemoProcess haproxy;

    DemoCluster(
            DemoSettings settings, DemoAccount account, DemoDirectory directory, DemoPorts ports) {
        this.settings = settings;
        this.account = account;
        this.directory = directory;
        this.ports = ports;
        this.secrets = DemoSecrets.random();
        this.requests = new ProvisionerRequests(directory);
        this.agentAccount =
                switch (settings.agentAccount()) {
                    case AS_STARTED -> DemoAccount.CALLER;
                    case UNPRIVILEGED -> account;
                };
        Path socket = directory.root().resolve("haproxy.sock");
        this.runtime = new HaproxyRuntime(socket, RUNTIME_TIMEOUT);
        this.proxy =
                ProxySettings.defaults()
                        .withListen(
                                new ProxySettings.ProxyListen(
                                        "127.0.0.1",
                                        ports.write(),
                                        ports.read(),
                                        ports.statistics()))
                        .withRuntimeSocket(socket)
                        .withPooledPort(settings.pooling() ? ports.pooled() : 0);
        for (int index = 0; index < settings.nodes(); index++) {
            nodes.add(node(unusedName()));
        }
    }

    private String unusedName() {
        int number = 1;
        while (has("node" + number) || keepsDataOf("node" + number)) {
            number++;
        }
        return "node" + number;
    }

    /// Returns a node with the first ports that no other node has.
    private DemoNode node(String name) {
        List<Integer> taken = nodes.stream().map(DemoNode::restPort).toList();
        int index = 0;
        while (taken.contains(ports.rest().get(index))) {
            index++;
        }
        return new DemoNode(
                name,
                ports.postgres().get(index),
                ports.rest().get(index),
                directory,
                agentAccount,
                settings.agentCommand());
    }

    List<DemoNode> nodes() {
        return List.copyOf(nodes);
    }

    boolean has(String name) {
        return nodes.stream().anyMatch(node -> node.name().equals(name));
    }

    boolean isStopping(String name) {
        return leaving.stream().anyMatch(node -> node.name().equals(name));
    }

    boolean isStoppingNodes() {
        return !leaving.isEmpty();
    }

    boolean keepsDataOf(String name) {
        return stopped.containsKey(name);
    }

    ProvisionerRequests requests() {
        return requests;
    }

    /// Returns the file with which commands find the cluster.
    Path configFile() {
        return directory.root().resolve(FIRST_NODE + ".yml");
    }

    DemoSecrets secrets() {
        return secrets;
    }

    void startEtcd() throws DemoFailure {
        String client = "http://127.0.0.1:" + ports.etcdClient();
        String peer = "http://127.0.0.1:" + ports.etcdPeer();
        try {
            Path data = directory.directory("etcd");
            etcd =
                    DemoProcess.start(
                            "etcd",
                            account,
                            data,
                            directory.log("etcd"),
                            List.of(
                                    DemoBinaries.etcd().toString(),
                                    "--name=demo",
                                    "--data-dir=" + data,
                                    "--listen-client-urls=" + client,
                                    "--advertise-client-urls=" + client,
                                    "--listen-peer-urls=" + peer,
                                    "--initial-advertise-peer-urls=" + peer,
                                    "--initial-cluster=demo=" + peer));
        } catch (IOException unwritable) {
            throw unwritable(unwritable);
        }
    }

    void startHaproxy() throws DemoFailure {
        try {
            slots = slots.with(members());
            Path file = directory.file("haproxy.cfg", HaproxyConfig.render(proxy, slots));
            haproxy =
                    DemoProcess.start(
                            "haproxy",
                            account,
                            directory.root(),
                            directory.log("haproxy"),
                            List.of(
                                    DemoBinaries.haproxy().toString(),
                                    "-db",
                                    "-f",
                                    file.toString()));
        } catch (IOException unwritable) {
            throw unwritable(unwritable);
        }
    }

    private List<ProxyMember> members() {
        var members = new ArrayList<ProxyMember>();
        for (DemoNode node : nodes) {
            members.add(
                    new ProxyMember(
                            node.name(),
                            "127.0.0.1",
                            node.postgresPort(),
                            node.restPort(),
                            poolerPort(node)));
        }
        return members;
    }

    private int poolerPort(DemoNode node) {
        return ports.poolers().get(ports.rest().indexOf(node.restPort()));
    }

    void startNodes() throws DemoFailure {
        try {
            directory.file("kill", new KillScript(directory.root()).render());
            requests.open();
            if (settings.backups()) {
                directory.directory(REPOSITORY);
            }
            for (DemoNode node : nodes) {
                createDirectory(node);
            }
        } catch (IOException unwritable) {
            throw unwritable(unwritable);
        }
        for (DemoNode node : nodes) {
            node.start();
        }
    }

    private void createDirectory(DemoNode node) throws IOException {
        directory.directory(node.name());
        // An agent that is started as root switches to the owner of this directory.
        directory.directory(node.name() + "/data");
        directory.file(
                node.name() + ".yml",
                new NodeYaml(
                                SCOPE,
                                node.name(),
                                node.restPort(),
                                node.postgresPort(),
                                ports.etcdClient(),
                                directory.root().resolve(node.name()),
                                settings.postgresBin(),
                                secrets,
                                settings.pooling(),
                                settings.fastFailover(),
                                poolerPort(node),
                                settings.backups() ? directory.root().resolve(REPOSITORY) : null,
                                settings.clusters(),
                                settings.hasApiPassword(),
                                requests.command(),
                                ports.routing().get(ports.rest().indexOf(node.restPort())))
                        .render());
    }

    /// Adds or removes nodes. The caller repeats the call until the cluster has `count` nodes. New
    /// nodes clone the primary. The newest nodes are removed first and stop cleanly, so a leader
    /// among them steps down.
    void resize(int count) throws DemoFailure {
        if (nodes.size() < count && !leaving.isEmpty()) {
            // The node to add may have the name of one that is still stopping.
            return;
        }
        while (nodes.size() > count) {
            retire(nodes.getLast().name(), /* deletesData= */ true);
        }
        while (nodes.size() < count) {
            add(unusedName());
        }
    }

    /// Starts a new node. No other node may be stopping.
    void add(String name) throws DemoFailure {
        DemoNode next = node(name);
        try {
            createDirectory(next);
        } catch (IOException unwritable) {
            throw unwritable(unwritable);
        }
        next.start();
        nodes.add(next);
    }

    /// Asks a node to stop for good, if it exists. [#supervise] completes the work.
    void retire(String name, boolean deletesData) {
        for (DemoNode node : nodes()) {
            if (node.name().equals(name)) {
                nodes.remove(node);
                node.terminate();
                leaving.add(node);
            }
        }
        DemoNode kept = deletesData ? stopped.remove(name) : null;
        if (kept != null) {
            leaving.add(kept);
        }
        if (deletesData && isStopping(name)) {
            unwanted.add(name);
        }
    }

    /// Updates HAProxy's servers without a restart, and deletes the files of removed nodes.
    ///
    /// @return a message for each node that has been stopped or removed since the last call.
    List<String> supervise() throws DemoFailure {
        for (DemoNode node : nodes()) {
            if (node.hasLeft()) {
                retire(node.name(), /* deletesData= */ false);
            }
        }
        if (!List.copyOf(slots.taken().values()).equals(members())
                && runtime.reconcile(slots, members())
                        instanceof Reconciliation.Done(ProxySlots now, _)) {
            slots = now;
        }
        var messages = new ArrayList<String>();
        for (DemoNode node : List.copyOf(leaving)) {
            if (node.hasEnded()) {
                // If the agent was killed in the meantime, it may have left processes behind.
                node.kill();
                leaving.remove(node);
                if (unwanted.remove(node.name())) {
                    deleteFiles(node.name());
                    messages.add(node.name() + " was removed");
                } else {
                    stopped.put(node.name(), node);
                    messages.add(node.name() + " has left the cluster and is stopped");
                }
            }
        }
        return messages;
    }

    private void deleteFiles(String name) throws DemoFailure {
        try {
            directory.delete(name);
            if (!name.equals(FIRST_NODE)) {
                directory.delete(name + ".yml");
            }
        } catch (IOException undeletable) {
            throw unwritable(undeletable);
        }
    }

    /// Writes the leader's name to the file that the script `kill leader` reads.
    void noteLeader(String name) throws DemoFailure {
        try {
            directory.file("leader", name + "\n");
        } catch (IOException unwritable) {
            throw unwritable(unwritable);
        }
    }

    String killUsage() {
        return new KillScript(directory.root()).usage();
    }

    /// @throws DemoFailure if etcd or HAProxy has exited, which the demo never causes on purpose.
    void requireServices() throws DemoFailure {
        if (etcd != null && !etcd.isRunning()) {
            throw etcd.failure();
        }
        if (haproxy != null && !haproxy.isRunning()) {
            throw haproxy.failure();
        }
    }

    /// Stops all processes. The agents first shut down cleanly, each with its PostgreSQL, and any
    /// remaining processes are then killed.
    void stop() throws DemoFailure {
        // HAProxy stops first, so that no client sees the leader change during the shutdown.
        end(haproxy);
        nodes.addAll(leaving);
        leaving.clear();
        nodes.forEach(DemoNode::terminate);
        Deadline deadline = Deadline.after(AGENT_STOP);
        for (DemoNode node : nodes) {
            node.awaitEnd(Duration.ofNanos(Math.max(1_000_000, deadline.remaining().toNanos())));
        }
        stopDedicatedNodes();
        DemoFailure remaining = null;
        for (DemoNode node : nodes) {
            try {
                if (java.nio.file.Files.exists(directory.root().resolve(node.name() + ".yml"))) {
                    node.kill();
                }
            } catch (DemoFailure failure) {
                remaining = failure;
            }
        }
        end(etcd);
        if (remaining != null) {
            throw remaining;
        }
    }

    /// Stops the nodes of the dedicated clusters cleanly, so that they release their shared memory.
    private void stopDedicatedNodes() {
        String files = directory.root() + "/";
        List<ProcessHandle> supervisors =
                ProcessHandle.allProcesses()
                        .filter(process -> {
                            String line = process.info().commandLine().orElse("");
                            return line.contains("/tamada-init ")
                                    && line.contains(files)
                                    && line.contains(".clusters/");
                        })
                        .toList();
        supervisors.forEach(ProcessHandle::destroy);
        var _ =
                CompletableFuture.allOf(
                                supervisors.stream()
                                        .map(ProcessHandle::onExit)
                                        .toArray(CompletableFuture<?>[]::new))
                        .completeOnTimeout(null, AGENT_STOP.toSeconds(), TimeUnit.SECONDS)
                        .join();
    }

    private static void end(@Nullable DemoProcess child) {
        if (child != null) {
            child.terminate();
            child.endedWithin(STOP);
        }
    }

    private static DemoFailure unwritable(IOException failure) {
        return new DemoFailure("cannot write the demo's files: " + failure, failure);
    }
}
