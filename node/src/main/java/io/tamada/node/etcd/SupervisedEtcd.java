package io.tamada.node.etcd;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.LocalEtcd;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.runtime.Deadline;
import io.tamada.platform.supervision.SupervisedProcess;
import io.tamada.platform.supervision.SupervisedProgram;
import io.tamada.platform.supervision.Supervisor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds the desired state of this node's etcd member, and decides how to start the member on the
/// existing data. A [Supervisor] keeps the process running.
public final class SupervisedEtcd implements LocalEtcd, SupervisedProgram, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SupervisedEtcd.class);

    /// The number of Raft entries after which etcd takes a snapshot, and shortens the log that it
    /// keeps in memory for lagging members. It is the default from etcd 3.6 on.
    public static final int SNAPSHOT_COUNT = 10_000;

    /// Listing the addresses of the machine is by far the most expensive part of a check.
    private static final Duration LISTENER_CHECK_INTERVAL = Duration.ofSeconds(5);

    private final LocalEtcdSettings settings;
    private final @Nullable NodeCertificates certificates;
    private final EtcdArguments arguments;
    private final MemberData data;
    private final DataVersion version;
    private final EtcdLeaderTransfer handover;
    private final Supervisor supervisor;
    private final PeerPortListener listener = new PeerPortListener();

    /// The address at which other nodes reach the member. It is null until a start is requested.
    private @Nullable NodeAddress self;

    /// The arguments that apply only while the member has no data.
    private List<String> initial = List.of();

    private DataState disk;

    /// @param learner whether the member is a learner that must be promoted first.
    /// @param raftTerm the lowest Raft term that the member has afterwards.
    private record PendingRecovery(boolean learner, long raftTerm) {}

    /// While this is set, each start makes the member the only member of its cluster. That may be
    /// repeated, because no member can join through the private listener.
    private @Nullable PendingRecovery recovery;

    /// The only client URL of the process that was last started for the recovery.
    private @Nullable String privateListener;

    /// Whether a restart has been requested, so that the member loads the CA file again.
    private boolean reloadsCa;

    private Deadline nextListenerCheck = Deadline.PASSED;

    private @Nullable EtcdBinary binary;

    /// @param certificates null if etcd runs without TLS, which is safe only on a private network.
    /// @param cluster the client that transfers the etcd leadership before a stop.
    public SupervisedEtcd(
            LocalEtcdSettings settings,
            @Nullable NodeCertificates certificates,
            EtcdCluster cluster) {
        this.settings = settings;
        this.certificates = certificates;
        this.arguments = new EtcdArguments(settings, certificates);
        this.data = new MemberData(settings.directory(), arguments.data());
        this.version = new DataVersion(settings.directory(), arguments.data());
        this.handover = new EtcdLeaderTransfer(cluster);
        this.disk = data.inspect();
        this.supervisor = new Supervisor(this, settings.directory().resolve("etcd.log"));
    }

    /// Adopts a process that a previous agent left running, and starts the supervision.
    ///
    /// @throws IOException if the processes of this machine cannot be listed.
    public SupervisedEtcd start() throws IOException {
        supervisor.start();
        return this;
    }

    @Override
    public synchronized Observed observe() {
        boolean isRunning = supervisor.isRunning();
        String error = isRunning ? null : supervisor.lastError();
        if (error != null) {
            // An operator may have moved damaged data away a moment ago.
            disk = data.inspect();
        }
        return new Observed(disk, isRunning, error);
    }

    @Override
    public synchronized List<String> peerClients(NodeAddress self) {
        return supervisor.isWanted() || supervisor.isRunning()
                ? List.of()
                : listener.poll(EtcdArguments.peerListenHost(self), self.etcdPeerPort());
    }

    @Override
    public void createCluster(NodeAddress self) {
        // A random token yields a unique cluster ID, so that this cluster cannot be mistaken for
        // one that was bootstrapped here earlier.
        byte[] random = new byte[8];
        ThreadLocalRandom.current().nextBytes(random);
        begin(
                self,
                arguments.founding(
                        self, settings.cluster() + "-" + HexFormat.of().formatHex(random)));
    }

    @Override
    public void join(NodeAddress self, List<EtcdMember> members) {
        begin(self, arguments.joining(self, members));
    }

    private synchronized void begin(NodeAddress address, List<String> first) {
        boolean isOurs = supervisor.isWanted() || supervisor.isRunning();
        if (!isOurs && disk != DataState.EMPTY) {
            supervisor.recordError(
                    "etcd was not started: its directory already contains the data of a"
                            + " member, or is unusable");
            return;
        }
        run(address, first);
    }

    @Override
    public void resume(NodeAddress self) {
        run(self, List.of());
    }

    private synchronized void run(NodeAddress address, List<String> first) {
        self = address;
        initial = first;
        endRecovery();
        listener.close();
        supervisor.keepRunning();
    }

    @Override
    public void stop() {
        endRecovery();
        stopListening();
        supervisor.stop();
    }

    private synchronized void endRecovery() {
        recovery = null;
        privateListener = null;
    }

    private synchronized void stopListening() {
        listener.close();
    }

    /// Works like [#stop], and waits for the process to exit.
    ///
    /// @return whether the process has exited.
    public boolean stopWithTimeout(Duration timeout) throws InterruptedException {
        return supervisor.stopWithTimeout(timeout);
    }

    /// Restarts the local member on its existing data as the only member of its cluster, regardless
    /// of the other members. Until [#resume] is called, it accepts clients only at
    /// [#privateListener].
    ///
    /// @param learner whether the member is a learner.
    /// @param raftTerm the lowest Raft term that the member has afterwards.
    public synchronized void standAlone(NodeAddress address, boolean learner, long raftTerm) {
        PendingRecovery wanted = new PendingRecovery(learner, raftTerm);
        if (!wanted.equals(recovery)) {
            run(address, List.of());
            recovery = wanted;
            supervisor.hurry();
        }
    }

    /// Returns null until the member has been restarted for a recovery.
    public synchronized @Nullable String privateListener() {
        return privateListener;
    }

    /// Whether the CA file has changed since the member was started. etcd reads it only then.
    public boolean isCaFileChanged() throws IOException {
        return certificates != null
                && !trustedKeys(certificates).equals(DurableFiles.readOrNull(trustedKeysFile()));
    }

    /// Restarts the member once, if the CA file has changed since it was started.
    public synchronized void restartIfCaFileChanged() throws IOException {
        reloadsCa = isCaFileChanged();
    }

    private Path trustedKeysFile() {
        return settings.directory().resolve("trusted-ca-keys");
    }

    private static String trustedKeys(NodeCertificates certificates) {
        return String.join(
                "\n", new TreeSet<>(NodeCertificates.caKeysIn(certificates.caCertificate())));
    }

    @Override
    public synchronized boolean setAside(String proof) {
        if (!supervisor.hasStopped()) {
            return false;
        }
        try {
            data.setAside(proof);
            disk = data.inspect();
            supervisor.clearLastError();
            LOG.warn("the etcd data was moved aside: {}", proof);
            return disk == DataState.EMPTY;
        } catch (IOException failure) {
            supervisor.recordError(
                    "the etcd data cannot be moved aside: " + FileFailure.text(failure));
            return false;
        }
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public String executable() {
        return "etcd";
    }

    @Override
    public String ownArgument() {
        return "--data-dir=" + arguments.data();
    }

    @Override
    public @Nullable String check(@Nullable SupervisedProcess running) {
        DataState seen = data.inspect();
        NodeAddress address;
        synchronized (this) {
            disk = seen;
            address = self;
            if (running != null && recovery != null) {
                return privateListener != null
                                && privateListener.equals(running.argument("listen-client-urls"))
                        ? null
                        : "recover-etcd makes it the only member";
            }
            if (running != null && reloadsCa) {
                return "the cluster secret is being rotated";
            }
        }
        return running == null || address == null ? null : whyRestart(running, address);
    }

    /// Returns the reason to restart the process, or null if there is none.
    private @Nullable String whyRestart(SupervisedProcess running, NodeAddress address) {
        if (!arguments.clientUrl(address).equals(running.argument("advertise-client-urls"))) {
            return "the node's address has changed";
        }
        String listens = running.argument("listen-client-urls");
        if (listens != null && !listens.endsWith(":" + address.etcdClientPort())) {
            return "it has been recovered, and can now accept clients";
        }
        if (certificates == null || EtcdArguments.isLoopback(address.host())) {
            return null;
        }
        if (listens == null || !nextListenerCheck.hasPassed()) {
            return null;
        }
        nextListenerCheck = Deadline.after(LISTENER_CHECK_INTERVAL);
        return ListenerChange.of(
                Arrays.asList(listens.split(",", -1)),
                arguments.clientListeners(address, OwnAddresses.all(address.host())),
                arguments.clientUrl(address));
    }

    @Override
    public @Nullable List<String> prepare() throws IOException, InterruptedException {
        NodeAddress address;
        List<String> first;
        DataState seen;
        PendingRecovery alone;
        synchronized (this) {
            alone = recovery;
            address = self;
            first = initial;
            seen = disk;
        }
        if (address == null) {
            return null;
        }
        if (seen == DataState.UNUSABLE) {
            throw new IOException(settings.directory() + " cannot be used");
        }
        if (seen == DataState.EMPTY && first.isEmpty()) {
            throw new IOException(
                    "cannot resume the etcd member, because there is no data in "
                            + arguments.data());
        }
        if (binary == null) {
            binary = EtcdBinary.find(System.getenv("PATH"));
        }
        String tooNew = seen == DataState.DATA ? version.whyNot(binary) : null;
        if (tooNew != null) {
            throw new IOException("etcd was not started: " + tooNew);
        }
        if (certificates != null) {
            boolean _ = certificates.renewFor(address.host());
            recordTrustedKeys(certificates);
        }
        data.clearIncomplete();
        List<String> line = new ArrayList<>();
        line.add(binary.path().toString());
        List<String> listeners =
                alone == null
                        ? arguments.clientListeners(address, OwnAddresses.all(address.host()))
                        : List.of(prepareRecovery(alone));
        line.addAll(arguments.all(address, binary.minor(), listeners));
        if (seen == DataState.EMPTY) {
            line.addAll(first);
        }
        if (alone != null) {
            line.addAll(EtcdArguments.RECOVERING);
        }
        version.ranBy(binary);
        return line;
    }

    /// @return the private listener.
    private String prepareRecovery(PendingRecovery wanted) throws IOException {
        try {
            RaftLogEditor.prepareRecovery(arguments.data(), wanted.learner(), wanted.raftTerm());
        } catch (IOException failure) {
            if (wanted.learner()) {
                throw failure;
            }
            LOG.warn(
                    "cannot raise the Raft term of etcd, so the other nodes may not notice the recovery; start them only while they can reach this node: {}",
                    FileFailure.text(failure));
        }
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String url = arguments.privateListener(free.getLocalPort());
            synchronized (this) {
                privateListener = wanted.equals(recovery) ? url : null;
            }
            return url;
        }
    }

    private synchronized void recordTrustedKeys(NodeCertificates used) throws IOException {
        reloadsCa = false;
        boolean _ = DurableFiles.replace(trustedKeysFile(), trustedKeys(used));
    }

    @Override
    public void beforeStop(SupervisedProcess running) {
        handover.before(running);
    }

    @Override
    public String reason(List<String> printed) {
        return EtcdExitReason.of(printed);
    }

    @Override
    public boolean isExpectedExit(List<String> printed) {
        return EtcdExitReason.isRemoval(printed);
    }

    /// Stops the supervision and leaves etcd running.
    @Override
    public void close() {
        stopListening();
        supervisor.close();
    }
}
