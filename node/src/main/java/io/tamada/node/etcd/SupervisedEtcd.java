package io.tamada.node.etcd;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.LocalEtcd;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.supervision.SupervisedProcess;
import io.tamada.platform.supervision.SupervisedProgram;
import io.tamada.platform.supervision.Supervisor;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's member of etcd: what is wanted of it, and how it is started on the data that are
/// there. A [Supervisor] keeps its process running.
public final class SupervisedEtcd implements LocalEtcd, SupervisedProgram, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SupervisedEtcd.class);

    private final LocalEtcdSettings settings;
    private final @Nullable NodeCertificates certificates;
    private final EtcdArguments arguments;
    private final MemberData data;
    private final DataVersion version;
    private final Handover handover;
    private final Supervisor companion;

    /// Where others reach the member; null until somebody has said it.
    private @Nullable NodeAddress self;

    /// Arguments that count only while there are no data.
    private List<String> initial = List.of();

    private Disk disk;

    /// The next start makes the member the only one of its cluster.
    private boolean alone;

    /// The member is a learner, and has to be promoted before that start.
    private boolean promote;

    private @Nullable EtcdProgram program;

    /// @param certificates null for an etcd without any, on a network that nobody else is in.
    /// @param cluster the etcd cluster, by whom leadership is handed over before a stop.
    public SupervisedEtcd(
            LocalEtcdSettings settings,
            @Nullable NodeCertificates certificates,
            EtcdCluster cluster) {
        this.settings = settings;
        this.certificates = certificates;
        this.arguments = new EtcdArguments(settings, certificates);
        this.data = new MemberData(settings.directory(), arguments.data());
        this.version = new DataVersion(settings.directory(), arguments.data());
        this.handover = new Handover(cluster);
        this.disk = data.look();
        this.companion = new Supervisor(this, settings.directory().resolve("etcd.log"));
    }

    /// Adopts the process that an agent before this one has left, and begins to look after it.
    ///
    /// @throws IOException when the processes of this machine cannot be seen.
    public SupervisedEtcd start() throws IOException {
        companion.start();
        return this;
    }

    @Override
    public synchronized Observed observe() {
        boolean isRunning = companion.isRunning();
        return new Observed(disk, isRunning, isRunning ? null : companion.complaint());
    }

    @Override
    public void found(NodeAddress self) {
        // A token of its own makes a cluster id of its own: nobody takes this cluster for one that
        // was founded here before.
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
        boolean isOurs = companion.isWanted() || companion.isRunning();
        if (!isOurs && disk != Disk.EMPTY) {
            companion.complain(
                    "not begun: there are data of a member already, or the disk is unusable");
            return;
        }
        run(address, first);
    }

    @Override
    public void goOn(NodeAddress self) {
        run(self, List.of());
    }

    private synchronized void run(NodeAddress address, List<String> first) {
        self = address;
        initial = first;
        companion.keepRunning();
    }

    @Override
    public void stop() {
        companion.stop();
    }

    /// As [#stop], and waits for the end.
    ///
    /// @return whether no process is left.
    public boolean stopWithin(Duration timeout) throws InterruptedException {
        return companion.stopWithin(timeout);
    }

    /// Makes our member the only one of its cluster, on the data that it has, whatever the others
    /// may say: for a person who knows that a majority is lost. It is started anew for that.
    ///
    /// @param learner whether the member has no vote yet.
    /// @return false when no member is meant to run here.
    public synchronized boolean standAlone(boolean learner) {
        if (!companion.isWanted() || disk != Disk.DATA) {
            return false;
        }
        alone = true;
        promote = learner;
        companion.hurry();
        return true;
    }

    @Override
    public synchronized boolean setAside(String proof) {
        if (!companion.hasStopped()) {
            return false;
        }
        try {
            data.setAside(proof);
            disk = data.look();
            companion.clearComplaint();
            LOG.warn("etcd's data were set aside: {}", proof);
            return disk == Disk.EMPTY;
        } catch (IOException failure) {
            companion.complain("its data cannot be set aside: " + FileFailure.text(failure));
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
    public @Nullable String look(@Nullable SupervisedProcess running) {
        Disk seen = data.look();
        NodeAddress address;
        synchronized (this) {
            disk = seen;
            address = self;
            if (running != null && alone) {
                return "it is to be the only member";
            }
        }
        return running == null || address == null ? null : whyRestart(running, address);
    }

    /// Null when the process is as it should be. New addresses of the machine are no reason:
    /// bridges for containers come and go.
    private @Nullable String whyRestart(SupervisedProcess running, NodeAddress address) {
        if (!arguments.clientUrl(address).equals(running.argument("advertise-client-urls"))) {
            return "the node's address has changed";
        }
        if (certificates == null || EtcdArguments.isLoopback(address.host())) {
            return null;
        }
        List<String> possible =
                arguments.clientListeners(address, OwnAddresses.all(address.host()));
        String listens = running.argument("listen-client-urls");
        return listens != null && !possible.containsAll(Arrays.asList(listens.split(",", -1)))
                ? "an address that it listens on has gone"
                : null;
    }

    @Override
    public @Nullable List<String> prepare() throws IOException, InterruptedException {
        NodeAddress address;
        List<String> first;
        Disk seen;
        synchronized (this) {
            address = self;
            first = initial;
            seen = disk;
        }
        if (address == null) {
            return null;
        }
        if (seen == Disk.UNUSABLE) {
            throw new IOException(settings.directory() + " cannot be used");
        }
        if (seen == Disk.EMPTY && first.isEmpty()) {
            throw new IOException("there are no data to go on with in " + arguments.data());
        }
        if (program == null) {
            program = EtcdProgram.find(System.getenv("PATH"));
        }
        String tooNew = seen == Disk.DATA ? version.whyNot(program) : null;
        if (tooNew != null) {
            throw new IOException("it is not started: " + tooNew);
        }
        if (certificates != null) {
            boolean _ = certificates.renewFor(address.host());
        }
        data.clearBeginnings();
        List<String> line = new ArrayList<>();
        line.add(program.path().toString());
        line.addAll(arguments.all(address, program.minor(), OwnAddresses.all(address.host())));
        if (seen == Disk.EMPTY) {
            line.addAll(first);
        }
        synchronized (this) {
            if (alone) {
                // Once: a second time it would cut away those who have joined since.
                alone = false;
                if (promote) {
                    LearnerPromotion.promote(arguments.data());
                }
                line.add("--force-new-cluster");
            }
        }
        version.ranBy(program);
        return line;
    }

    @Override
    public void beforeStop(SupervisedProcess running) {
        handover.before(running);
    }

    @Override
    public String reason(List<String> printed) {
        return EtcdReason.of(printed);
    }

    /// Ends the supervision; etcd runs on.
    @Override
    public void close() {
        companion.close();
    }
}
