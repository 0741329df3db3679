package io.tamada.features.pooler;

import io.tamada.core.postgres.Upstream;
import io.tamada.core.text.Quoting;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.runtime.Deadline;
import io.tamada.platform.supervision.DelayedSignal;
import io.tamada.platform.supervision.SupervisedProcess;
import io.tamada.platform.supervision.SupervisedProgram;
import io.tamada.platform.supervision.Supervisor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Manages one PgBouncer process: writes its files and sends commands to it.
final class PgBouncer implements SupervisedProgram, PoolerProcess {

    private static final Duration LOGINS_END = Duration.ofMillis(500);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(3);

    private final Path directory;
    private final Path ini;
    private final int port;
    private final PgBouncerConsole console;
    private final Supervisor supervisor;
    private volatile @Nullable PoolerConfig config;
    private volatile @Nullable Runnable expiry;
    private Deadline pauseEnd = Deadline.PASSED;
    private boolean reloadDue;
    private @Nullable PoolLimits limits;

    /// The values of the limits that the process with `appliedPid` is known to have.
    private final Map<String, String> applied = new HashMap<>();

    private long appliedPid;

    /// KILL also pauses a database. It stays in this set until RESUME has been sent for it.
    private final Set<String> killedDatabases = new LinkedHashSet<>();

    /// An earlier agent may have crashed after KILL, and SIGUSR2 does not resume single databases.
    private boolean mayHaveInheritedPauses;

    /// The process that [#closePort] has told to stop. It may be paused, and nothing resumes it.
    private @Nullable SupervisedProcess stopping;

    PgBouncer(Path directory, int port) {
        this.directory = directory;
        this.ini = directory.resolve("pgbouncer.ini");
        this.port = port;
        this.console = new PgBouncerConsole(directory.resolveSibling(".s.PGSQL." + port));
        this.supervisor = new Supervisor(this, directory.resolve("pgbouncer.log"));
    }

    /// Adopts the process of an earlier agent and resumes it, in case it was left paused.
    synchronized void adopt() throws IOException {
        supervisor.start();
        SupervisedProcess process = supervisor.process();
        if (process != null) {
            var _ = PosixKill.signal(process.pid(), PosixKill.SIGUSR2);
            mayHaveInheritedPauses = true;
        }
    }

    Supervisor supervisor() {
        return supervisor;
    }

    @Override
    public int port() {
        return port;
    }

    @Override
    public boolean isRunning() {
        return supervisor.isRunning();
    }

    @Override
    public @Nullable String startFailure() {
        return supervisor.lastError();
    }

    @Override
    public boolean pointsAt(Upstream server) throws IOException {
        String text = DurableFiles.readOrNull(ini);
        return text != null && text.contains(PoolerConfig.pointingAt(server));
    }

    @Override
    public synchronized void configure(PoolerConfig next, PoolRoute route) throws IOException {
        if (stopping != null && stopping.equals(supervisor.process())) {
            // The supervisor would forget a stop that it has not begun yet.
            throw new IOException("PgBouncer is restarting");
        }
        if (config == null || !config.settings().equals(next.settings())) {
            limits = PoolLimits.configured(next.settings());
        }
        config = next;
        writeFiles(next, route);
        if (reloadDue && supervisor.isRunning()) {
            if (expiry == null) {
                finishLogins();
            }
            applied.clear();
            var _ = console.query("RELOAD");
            applied.putAll(PoolLimits.configured(next.settings()).settings());
            applyLimits();
        }
        reloadDue = false;
        supervisor.keepRunning();
    }

    @Override
    public synchronized void closePort() {
        expireBy(null);
        supervisor.stop();
        stopping = supervisor.process();
    }

    private void writeFiles(PoolerConfig next, PoolRoute route) throws IOException {
        try {
            Files.createDirectories(directory);
            reloadDue |= PoolerFiles.write(directory.resolve("users.txt"), next.users());
            reloadDue |= PoolerFiles.write(directory.resolve("hba.conf"), next.hba(route));
            reloadDue |=
                    PoolerFiles.write(
                            ini,
                            next.ini(Objects.requireNonNull(directory.getParent()), port, route));
        } catch (IOException failure) {
            // PgBouncer would otherwise keep routing to a former server or apply outdated rules.
            supervisor.stop();
            throw new IOException(
                    "PgBouncer is stopped, because its configuration cannot be written: "
                            + FileFailure.text(failure),
                    failure);
        }
    }

    @Override
    public synchronized void pause(Duration limit, boolean serverLives) throws IOException {
        SupervisedProcess process = supervisor.process();
        if (process == null || limits == null) {
            return;
        }
        boolean paused = expiry != null && !pauseEnd.hasPassed();
        // After a server failure, pause first, because clients that arrive until then get errors.
        if (!paused && !serverLives) {
            console.executeAtOnce("PAUSE");
        }
        limitPause(process, limit);
        try {
            if (!paused && serverLives) {
                finishLogins();
                console.execute("PAUSE");
            }
        } finally {
            applyLimits();
        }
    }

    private void limitPause(SupervisedProcess process, Duration limit) throws IOException {
        pauseEnd = Deadline.after(limit);
        // SIGHUP reverts the values that were changed with SET, and SIGUSR2 resumes.
        expireBy(DelayedSignal.arm(process.pid(), "HUP USR2", limit));
        limits = Objects.requireNonNull(limits).withWaitTimeout(PoolLimits.WAIT_TIMEOUT);
    }

    @Override
    public boolean isPaused() {
        return expiry != null;
    }

    @Override
    public synchronized void resume() throws IOException {
        if (expiry != null && supervisor.isRunning()) {
            if (!pauseEnd.hasPassed()) {
                // A new client then waits for a real login. Otherwise it would get the cached error
                // of a client whose password has changed. The pause has closed the connections.
                console.execute("RECONNECT");
            } else {
                applied.clear();
            }
            console.execute("RESUME");
        }
        expireBy(null);
    }

    @Override
    public synchronized void limit(PoolLimits next) throws IOException {
        if (!isPaused()) {
            limits = next;
            applyLimits();
        }
    }

    @Override
    public synchronized void resumeLeftoverDatabases() throws IOException {
        if (!isPaused()) {
            resumeKilledDatabases();
        }
    }

    private void applyLimits() throws IOException {
        SupervisedProcess process = supervisor.process();
        if (process == null || limits == null) {
            return;
        }
        if (process.pid() != appliedPid) {
            applied.clear();
            appliedPid = process.pid();
        }
        for (Map.Entry<String, String> setting : limits.settings().entrySet()) {
            set(setting.getKey(), setting.getValue());
        }
    }

    private void set(String name, String value) throws IOException {
        if (!value.equals(applied.remove(name))) {
            var _ = console.query("SET %s = '%s'".formatted(name, value));
        }
        applied.put(name, value);
    }

    @Override
    public synchronized void reconnect(String database) throws IOException {
        if (!isPaused()) {
            try {
                finishLogins();
                var _ = console.query("RECONNECT " + Quoting.identifier(database));
            } finally {
                applyLimits();
            }
        }
    }

    @Override
    public synchronized void disconnect(String database) throws IOException {
        if (!isPaused()) {
            try {
                killDatabase(database);
            } finally {
                resumeKilledDatabases();
            }
        }
    }

    @Override
    public List<PoolUsage> pools() throws IOException {
        return show("POOLS").stream().map(PoolUsage::of).toList();
    }

    private synchronized void expireBy(@Nullable Runnable next) {
        Runnable before = expiry;
        if (before != null) {
            before.run();
        }
        expiry = next;
    }

    /// PgBouncer treats a login that a pause or a reload interrupts as failed, and rejects clients
    /// until the next login succeeds. This method therefore keeps pools that have a connection from
    /// opening more, and waits for the logins in progress.
    private void finishLogins() throws IOException {
        set("default_pool_size", "1");
        var _ = awaitNoServer(server -> "new".equals(server.get("state")), LOGINS_END);
    }

    @Override
    public boolean drainsWithin(Duration time) throws IOException {
        return awaitNoServer(_ -> true, time);
    }

    private boolean awaitNoServer(Predicate<Map<String, String>> which, Duration time)
            throws IOException {
        Deadline deadline = Deadline.after(time);
        while (show("SERVERS").stream().anyMatch(which)) {
            if (deadline.hasPassed()) {
                return false;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        return true;
    }

    @Override
    public synchronized void abortAndPause(Duration limit) throws IOException {
        SupervisedProcess process = supervisor.process();
        if (process == null || limits == null) {
            return;
        }
        if (killsSingleClients()) {
            // Until the pause, another client could get a connection to the former server. It would
            // also be refused once the pool has lost its last connection.
            pause(limit, /* serverLives= */ false);
            killClientsOf(_ -> true);
            return;
        }
        try {
            // PgBouncer refuses KILL during a pause.
            killClientsOf(_ -> true);
            // Resuming the databases first would let their clients reach the former server again.
            console.execute("PAUSE");
        } finally {
            resumeKilledDatabases();
        }
        limitPause(process, limit);
        applyLimits();
    }

    @Override
    public synchronized void dropFormerServer() throws IOException {
        try {
            killClientsOf(server -> "1".equals(server.get("close_needed")));
        } finally {
            resumeKilledDatabases();
        }
    }

    /// Releases before 1.24 can only disconnect all clients of a database.
    private void killClientsOf(Predicate<Map<String, String>> servers) throws IOException {
        Set<@Nullable String> stuck = new HashSet<>();
        show("SERVERS").stream().filter(servers).forEach(server -> stuck.add(server.get("ptr")));

        for (Map<String, String> client :
                stuck.isEmpty() ? List.<Map<String, String>>of() : show("CLIENTS")) {
            if (!stuck.contains(client.get("link"))) {
                continue;
            }
            String database = client.getOrDefault("database", "");
            if (killsSingleClients()) {
                console.execute("KILL_CLIENT " + client.get("id"));
            } else if (!killedDatabases.contains(database)) {
                killDatabase(database);
            }
        }
    }

    private boolean killsSingleClients() {
        return config != null && config.release().killsSingleClients();
    }

    private void killDatabase(String database) throws IOException {
        killedDatabases.add(database);
        console.execute("KILL " + Quoting.identifier(database));
    }

    private void resumeKilledDatabases() throws IOException {
        if (mayHaveInheritedPauses) {
            show("DATABASES").stream()
                    .filter(row -> "1".equals(row.get("paused")))
                    .forEach(row -> killedDatabases.add(row.getOrDefault("name", "")));
            mayHaveInheritedPauses = false;
        }
        for (String database : List.copyOf(killedDatabases)) {
            console.execute("RESUME " + Quoting.identifier(database));
            killedDatabases.remove(database);
        }
    }

    /// Runs a SHOW command and omits the console's own rows. The result is empty while PgBouncer is
    /// not running.
    List<Map<String, String>> show(String what) throws IOException {
        return supervisor.isRunning()
                ? console.query("SHOW " + what).stream()
                        .filter(row -> !"pgbouncer".equals(row.get("database")))
                        .toList()
                : List.of();
    }

    void stop() throws InterruptedException {
        expireBy(null);
        var _ = supervisor.stopWithTimeout(STOP_TIMEOUT);
        console.close();
    }

    @Override
    public String name() {
        return "PgBouncer on " + port;
    }

    @Override
    public String executable() {
        return "pgbouncer";
    }

    @Override
    public String ownArgument() {
        return ini.toString();
    }

    /// Checks every listen address first, because PgBouncer would start with only those that are
    /// free.
    @Override
    public @Nullable List<String> prepare() throws IOException {
        if (config == null) {
            return null;
        }
        for (String host : config.listen()) {
            try (ServerSocket probe = new ServerSocket()) {
                probe.bind(
                        host.equals("*")
                                ? new InetSocketAddress(port)
                                : new InetSocketAddress(host, port));
            } catch (IOException taken) {
                throw new IOException(
                        "port %d is not free: stop what listens there (systemctl disable --now pgbouncer), or set tamada.pooler.port"
                                .formatted(port),
                        taken);
            }
        }
        return List.of(config.release().binary().toString(), ini.toString());
    }

    @Override
    public @Nullable String check(@Nullable SupervisedProcess running) {
        return null;
    }

    /// Uses SHUTDOWN, because from release 1.23 SIGTERM waits until all clients have disconnected.
    @Override
    public void beforeStop(SupervisedProcess running) {
        try {
            console.execute("PAUSE");
            var _ = drainsWithin(Duration.ofSeconds(1));
            var _ = console.query("SHUTDOWN");
        } catch (IOException ended) {
            // PgBouncer does not respond to SHUTDOWN. Signals follow in any case.
        }
    }
}
