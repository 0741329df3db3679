package io.tamada.demo;

import io.tamada.command.cluster.ReportedCluster;
import io.tamada.command.cluster.ReportedCluster.ReportedMember;
import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs one demo on a single thread: starts the cluster, monitors it, kills and restarts nodes,
/// verifies the writes and cleans up.
final class DemoRun {

    static final int HEALTHY = 0;
    static final int BROKEN = 1;

    private static final Duration START = Duration.ofMinutes(2);
    private static final Duration SETTLE = Duration.ofMinutes(1);
    private static final Duration PREPARE = Duration.ofSeconds(20);
    private static final Duration VERIFY = Duration.ofSeconds(20);
    private static final Duration REDRAW = Duration.ofMillis(250);
    private static final Duration REMARK = Duration.ofSeconds(10);

    /// No leader is killed within this time before the end, so that the demo does not end during a
    /// failover.
    private static final Duration LAST_KILL = Duration.ofSeconds(15);

    /// How long a stop by signal waits for the cleanup.
    private static final Duration CLEAN_UP = Duration.ofMinutes(2);

    private final DemoSettings settings;
    private final Screen screen;
    private final Keyboard keyboard;
    private final DemoPorts ports;
    private final DemoDirectory directory;
    private final DemoCluster cluster;
    private final DemoDatabase database;
    private final DemoWriter writer;
    private final DemoBackups backups;
    private final TableRescue rescue;
    private final DemoProvisioner provisioner;
    private final CountDownLatch done = new CountDownLatch(1);
    private volatile boolean stopping;

    private @Nullable ClusterPoll poll;
    private boolean writing;
    private String leader = "";
    private long leaderLostNanos;
    private long interruptionSeenMillis = -1;
    private long remarkedNanos;
    private int wanted;
    private final ResizeRequest resizeRequest;

    private DemoRun(
            DemoSettings settings,
            Screen screen,
            Keyboard keyboard,
            DemoPorts ports,
            DemoDirectory directory,
            DemoCluster cluster) {
        this.settings = settings;
        this.screen = screen;
        this.keyboard = keyboard;
        this.ports = ports;
        this.directory = directory;
        this.cluster = cluster;
        this.wanted = settings.nodes();
        this.resizeRequest = new ResizeRequest(directory);
        this.database = new DemoDatabase(ports.write(), cluster.secrets());
        this.writer =
                new DemoWriter(writerPorts(settings, ports), cluster.secrets(), settings.pooling());
        this.backups = new DemoBackups(ports.rest());
        this.rescue = new TableRescue(settings, directory, database, backups, screen);
        this.provisioner = new DemoProvisioner(cluster.requests(), cluster, screen);
    }

    /// HAProxy retries a refused connection after a second, which is longer than a takeover.
    private static List<Integer> writerPorts(DemoSettings settings, DemoPorts ports) {
        if (settings.fastFailover()) {
            return settings.pooling() ? ports.poolers() : ports.postgres();
        }
        return List.of(settings.pooling() ? ports.pooled() : ports.write());
    }

    static DemoRun prepare(DemoSettings settings, Screen screen, Keyboard keyboard)
            throws DemoFailure {
        DemoAccount account = DemoAccount.current();
        // Check for the binaries before creating anything that would have to be removed again.
        DemoBinaries.etcd();
        DemoBinaries.haproxy();
        DemoPorts ports = DemoPorts.choose(settings.nodes());
        DemoDirectory directory = DemoDirectory.create(account, System.getenv("TMPDIR"));
        var cluster = new DemoCluster(settings, account, directory, ports);
        return new DemoRun(settings, screen, keyboard, ports, directory, cluster);
    }

    /// Stops the demo from another thread and waits until the cleanup is complete.
    void stop() {
        stopping = true;
        try {
            if (!done.await(CLEAN_UP.toMillis(), TimeUnit.MILLISECONDS)) {
                System.err.println("tamada demo: timed out while cleaning up " + directory.root());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Runs to the end and returns the exit code.
    int run() {
        int exitCode = BROKEN;
        try {
            exitCode = narrate();
        } catch (DemoFailure failure) {
            screen.end();
            screen.print("tamada demo: " + failure.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            try {
                exitCode = Math.max(exitCode, cleanUp(exitCode));
            } finally {
                done.countDown();
            }
        }
        return exitCode;
    }

    private int narrate() throws DemoFailure, InterruptedException {
        long started = System.nanoTime();
        screen.print("Dashboard: " + dashboard());
        ports.notices().forEach(screen::print);
        screen.print(
                "Starting etcd, HAProxy and %d node(s) in %s"
                        .formatted(settings.nodes(), directory.root()));
        resizeRequest.open();
        cluster.startEtcd();
        cluster.startHaproxy();
        cluster.startNodes();
        poll = ClusterPoll.start(ports.rest());
        if (!awaitHealthy(START)) {
            if (stopping) {
                return HEALTHY;
            }
            throw new DemoFailure(
                    "the cluster is not healthy after %d s; the nodes' logs are in %s"
                            .formatted(START.toSeconds(), directory.root().resolve("log")));
        }
        prepareDatabase();
        introduce(Duration.ofNanos(System.nanoTime() - started));
        writer.start();
        writing = true;
        if (settings.backups()) {
            backups.start();
            if (!keyboard.isThere()) {
                rescue.start(leader);
            }
        }
        return watch();
    }

    private int watch() throws DemoFailure, InterruptedException {
        Duration runFor = settings.runFor();
        Duration killEvery = settings.killEvery();
        long start = System.nanoTime();
        long lastKill = start;
        while (!stopping && !screen.isClosed()) {
            long now = System.nanoTime();
            if (runFor != null && now - start >= runFor.toNanos() && !rescue.isRunning()) {
                return finish();
            }
            Keyboard.DemoKey key = keyboard.next(REDRAW);
            if (key == Keyboard.DemoKey.QUIT) {
                break;
            }
            if (key == Keyboard.DemoKey.KILL) {
                killLeader();
            }
            if (key == Keyboard.DemoKey.DROP && settings.backups()) {
                rescue.start(leader);
            }
            boolean early = runFor == null || now - start < runFor.minus(LAST_KILL).toNanos();
            if (killEvery != null && early && now - lastKill >= killEvery.toNanos()) {
                if (appearsHealthy()
                        && (notArmedBecause().isEmpty() || cluster.nodes().size() == 1)) {
                    killLeader();
                    lastKill = now;
                }
            }
            resize(
                    switch (key) {
                        case MORE -> wanted + 1;
                        case FEWER -> wanted - 1;
                        case null, default -> resizeRequest.given(wanted);
                    });
            revive(key == Keyboard.DemoKey.REVIVE ? Duration.ZERO : settings.reviveAfter());
            observe();
        }
        screen.end();
        writer.close();
        return report() ? HEALTHY : BROKEN;
    }

    /// Ends a run with `--for`. The exit code reports a failure unless all nodes have rejoined and
    /// the writes are verified.
    private int finish() throws DemoFailure, InterruptedException {
        revive(Duration.ZERO);
        boolean whole = awaitHealthy(SETTLE);
        writer.close();
        boolean sound = report();
        boolean streaming = whole && isHealthy();
        screen.print(
                streaming
                        ? "The cluster is healthy: one primary, %d streaming standby(s)."
                                .formatted(cluster.nodes().size() - 1)
                        : ("The cluster is NOT healthy: expected one primary and %d streaming"
                                        + " standby(s).")
                                .formatted(cluster.nodes().size() - 1));
        if (settings.backups()) {
            screen.print(backups.describe());
        }
        return streaming && sound && !rescue.hasFailed() ? HEALTHY : BROKEN;
    }

    private void resize(int count) throws DemoFailure {
        int next = Math.clamp(count, 1, Demo.MAX_NODES);
        if (next != wanted) {
            screen.print(
                    "%s  resizing from %d node(s) to %d"
                            .formatted(DemoClock.now(), cluster.nodes().size(), next));
            wanted = next;
        }
        if (cluster.nodes().size() != wanted) {
            cluster.resize(wanted);
        }
    }

    /// Follows the changes that `tamada expand`, `tamada shrink` and `tamada node remove` make.
    private void followTopology() throws DemoFailure {
        int before = cluster.nodes().size();
        for (String message : cluster.supervise()) {
            screen.print(DemoClock.now() + "  " + message);
        }
        provisioner.serve();
        wanted = Math.clamp(wanted + cluster.nodes().size() - before, 1, Demo.MAX_NODES);
    }

    private boolean awaitHealthy(Duration timeout) throws DemoFailure, InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        while (!stopping && !deadline.hasPassed()) {
            observe();
            if (appearsHealthy() && isHealthy()) {
                return true;
            }
            if (keyboard.next(REDRAW) == Keyboard.DemoKey.QUIT) {
                stopping = true;
            }
        }
        return false;
    }

    /// Whether the cluster is healthy according to the last poll. This check needs no I/O.
    private boolean appearsHealthy() {
        ReportedCluster seen = lastSeen();
        if (seen == null || cluster.nodes().stream().anyMatch(DemoNode::isDown)) {
            return false;
        }
        long leaders = seen.members().stream().filter(ReportedMember::leads).count();
        long followers = seen.members().stream().filter(ReportedMember::follows).count();
        return leaders == 1 && followers == cluster.nodes().size() - 1;
    }

    /// Whether PostgreSQL confirms that exactly one server accepts writes and streams to all
    /// others.
    private boolean isHealthy() {
        try {
            int primaries = 0;
            for (DemoNode node : cluster.nodes()) {
                if (database.isPrimary(node.postgresPort())) {
                    primaries++;
                }
            }
            return primaries == 1 && database.streamingStandbys() == cluster.nodes().size() - 1;
        } catch (SQLException _) {
            return false;
        }
    }

    private void prepareDatabase() throws DemoFailure, InterruptedException {
        Deadline deadline = Deadline.after(PREPARE);
        while (!stopping) {
            try {
                database.prepare();
                return;
            } catch (SQLException notYet) {
                // HAProxy detects a new primary slightly later than the cluster does.
                if (deadline.hasPassed()) {
                    throw new DemoFailure(
                            "cannot write through HAProxy on port %d: %s"
                                    .formatted(ports.write(), notYet.getMessage()),
                            notYet);
                }
                observe();
                Thread.sleep(REDRAW);
            }
        }
    }

    private void killLeader() throws DemoFailure {
        for (DemoNode node : cluster.nodes()) {
            if (node.name().equals(leader) && !node.isDown()) {
                String reason = notArmedBecause();
                node.kill();
                nodeDown(node);
                if (!reason.isEmpty()) {
                    screen.print(
                            DemoClock.now()
                                    + "  this failover waits for the lease, because "
                                    + reason);
                }
                return;
            }
        }
        screen.print(DemoClock.now() + "  there is no leader to kill at the moment");
    }

    private void nodeDown(DemoNode node) {
        boolean led = node.name().equals(leader);
        if (led) {
            leaderLostNanos = System.nanoTime();
        }
        screen.print(
                "%s  %s is down%s"
                        .formatted(DemoClock.now(), node.name(), led ? "; it was the leader" : ""));
    }

    private void revive(Duration after) throws DemoFailure {
        for (DemoNode node : cluster.nodes()) {
            if (node.isDownFor(after)) {
                // If only the agent was killed, its remaining processes would obstruct the restart.
                node.kill();
                node.start();
                screen.print(DemoClock.now() + "  " + node.name() + " was restarted");
            }
        }
    }

    private void observe() throws DemoFailure {
        cluster.requireServices();
        followTopology();
        for (DemoNode node : cluster.nodes()) {
            if (node.markDown()) {
                nodeDown(node);
            }
        }
        noteLeader();
        noteInterruption();
        var rows = new ArrayList<MembersTable.MemberLine>();
        for (DemoNode node : cluster.nodes()) {
            rows.add(node.row(lastSeen(), settings.reviveAfter()));
        }
        var block = new ArrayList<String>();
        block.add("");
        block.addAll(MembersTable.render(rows));
        if (writing) {
            String status = writer.status().describe();
            block.add(status);
            if (settings.fastFailover()) {
                String reason = notArmedBecause();
                block.add(
                        "  fast failover: "
                                + (reason.isEmpty() ? "armed" : "not armed, because " + reason));
            }
            if (settings.backups()) {
                block.add(backups.describe());
            }
            if (keyboard.isThere()) {
                block.add(
                        "  k kill the leader   r restart killed nodes   + add a node   -"
                                + " remove a node   q quit");
                if (settings.backups()) {
                    block.add("  d drop a table, and restore it from the backups");
                }
            }
            if (System.nanoTime() - remarkedNanos >= REMARK.toNanos()) {
                remarkedNanos = System.nanoTime();
                screen.remark(DemoClock.now() + status);
            }
        }
        screen.show(block, MembersTable.summary(rows));
    }

    private void noteLeader() throws DemoFailure {
        ReportedCluster seen = lastSeen();
        if (seen == null) {
            return;
        }
        for (ReportedMember member : seen.members()) {
            if (member.leads() && !member.name().equals(leader)) {
                leader = member.name();
                cluster.noteLeader(leader);
                String after =
                        leaderLostNanos == 0
                                ? ""
                                : ", %d ms after the previous leader failed"
                                        .formatted(
                                                (System.nanoTime() - leaderLostNanos) / 1_000_000);
                leaderLostNanos = 0;
                screen.print("%s  %s is the leader%s".formatted(DemoClock.now(), leader, after));
            }
        }
    }

    private void noteInterruption() {
        long millis = writer.status().lastInterruptionMillis();
        if (millis != interruptionSeenMillis) {
            interruptionSeenMillis = millis;
            screen.print(DemoClock.now() + "  writes resumed after " + millis + " ms");
        }
    }

    private @Nullable ReportedCluster lastSeen() {
        return poll == null ? null : poll.last();
    }

    /// Returns an empty string if fast failover is armed, or if the demo does not use it.
    private String notArmedBecause() {
        ReportedCluster seen = lastSeen();
        if (!settings.fastFailover()) {
            return "";
        }
        return seen == null ? "no node responds" : seen.notArmedBecause();
    }

    private String dashboard() {
        return "http://127.0.0.1:%d/ui".formatted(ports.rest().get(settings.nodes() - 1));
    }

    private void introduce(Duration took) {
        String user =
                "postgresql://%s:%s@127.0.0.1:"
                        .formatted(DemoDatabase.APPLICATION, cluster.secrets().application());
        for (String line :
                List.of(
                        "",
                        "Ready after %.1f s.".formatted(took.toMillis() / 1_000.0),
                        "  dashboard   " + dashboard() + "; every node serves it on its REST port",
                        "  write       psql %s%d/demo".formatted(user, ports.write()),
                        "  read        psql %s%d/demo".formatted(user, ports.read()),
                        "  statistics  http://127.0.0.1:%d/".formatted(ports.statistics()),
                        "  status      http://127.0.0.1:%d/cluster"
                                .formatted(ports.rest().getFirst()),
                        "  etcd        127.0.0.1:%d, keys under /service/%s/"
                                .formatted(ports.etcdClient(), DemoCluster.SCOPE),
                        "  files       %s: node1.yml, haproxy.cfg, log/"
                                .formatted(directory.root()),
                        "To watch a failover, kill the leader from another shell:",
                        "  " + cluster.killUsage(),
                        "To change the number of nodes: tamada demo --resize 5",
                        "Ctrl-C stops the demo"
                                + (settings.disk() == DemoSettings.DirectoryPolicy.KEPT
                                        ? " and keeps its files."
                                        : " and removes its files."),
                        "")) {
            screen.print(line);
        }
        if (settings.nodes() == 1) {
            screen.print("To grow to high availability and back, run these in another shell:");
            for (String change :
                    List.of("expand pooling", "expand replicas 1", "expand ha", "shrink")) {
                screen.print("  tamada -c %s %s".formatted(cluster.configFile(), change));
            }
            screen.print("The dashboard offers the same changes at " + dashboard() + "#scale");
        }
        if (settings.backups()) {
            screen.print(
                    "The backups are in %s. To see them: tamada -c %s backup status"
                            .formatted(
                                    directory.root().resolve(DemoCluster.REPOSITORY),
                                    cluster.configFile()));
        }
        if (settings.clusters()) {
            screen.print(
                    "To create another cluster on these nodes: tamada -c %s cluster create shop"
                            .formatted(cluster.configFile()));
        }
        if (settings.fastFailover()) {
            screen.print(
                    "The writer lists all nodes in its connection string, and does not use HAProxy.");
        }
        if (settings.hasApiPassword()) {
            screen.print(
                    "The login of the dashboard is tamada, with the password "
                            + cluster.secrets().api());
        }
        if (settings.pooling()) {
            screen.print(
                    "The writer connects through PgBouncer: psql %s%d/demo; read-only port %d"
                            .formatted(user, ports.pooled(), ports.pooled() + 1));
            screen.print(
                    "A switchover does not interrupt it: tamada -c %s cluster drill switchover"
                            .formatted(cluster.configFile()));
        }
    }

    /// Reports whether the acknowledged writes are present. Returns false if a failover does not
    /// explain the missing ones, or if they cannot be counted.
    private boolean report() throws InterruptedException {
        if (writer.ledger().runs().isEmpty()) {
            return settings.runFor() == null;
        }
        Deadline deadline = Deadline.after(VERIFY);
        while (true) {
            try {
                DemoLedger.LedgerResult verdict = database.verify(writer.ledger());
                if (settings.fastFailover()) {
                    verdict = verdict.synchronous();
                }
                screen.print("Result: " + verdict.describe() + ".");
                return verdict.isSound();
            } catch (SQLException notNow) {
                if (deadline.hasPassed()) {
                    screen.print("The writes could not be counted: " + notNow.getMessage());
                    return false;
                }
                Thread.sleep(REDRAW);
            }
        }
    }

    /// Stops the processes before it removes files, because they must stop whatever else fails.
    private int cleanUp(int exitCode) {
        boolean stopped = false;
        screen.end();
        screen.print("Stopping everything.");
        try {
            writer.close();
            backups.close();
            rescue.close();
            if (poll != null) {
                poll.close();
            }
        } finally {
            stopped = stopCluster();
            keyboard.close();
        }
        if (!stopped) {
            screen.print(
                    "Some processes could not be stopped. Their working directories are"
                            + " under "
                            + directory.root()
                            + ", which is kept.");
            return BROKEN;
        }
        return Math.max(exitCode, removeFiles(exitCode));
    }

    private boolean stopCluster() {
        try {
            cluster.stop();
            return true;
        } catch (DemoFailure remaining) {
            screen.print("tamada demo: " + remaining.getMessage());
            return false;
        }
    }

    private int removeFiles(int result) {
        try {
            if (settings.disk() == DemoSettings.DirectoryPolicy.KEPT) {
                screen.print("Everything is stopped; the files are in " + directory.root());
            } else if (result == HEALTHY) {
                directory.delete();
                screen.print("Everything is stopped and removed.");
            } else {
                directory.deleteAllButLogs();
                screen.print(
                        "Everything is stopped; the logs are in "
                                + directory.root().resolve("log"));
            }
            return HEALTHY;
        } catch (IOException undeletable) {
            screen.print("tamada demo: cannot remove " + directory.root() + ": " + undeletable);
            return BROKEN;
        }
    }
}
