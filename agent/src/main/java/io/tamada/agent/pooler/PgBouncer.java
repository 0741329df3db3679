package io.tamada.agent.pooler;

import io.tamada.agent.companion.Companion;
import io.tamada.agent.companion.CompanionProcess;
import io.tamada.agent.companion.CompanionProgram;
import io.tamada.agent.companion.LaterSignal;
import io.tamada.core.postgres.Upstream;
import io.tamada.postgres.files.DurableFiles;
import io.tamada.postgres.os.PosixKill;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One PgBouncer process: its files, and the commands that it is given.
final class PgBouncer implements CompanionProgram {

    private static final Duration LOGINS_END = Duration.ofMillis(500);
    private static final Duration STOPS_WITHIN = Duration.ofSeconds(5);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(3);

    private final Path directory;
    private final Path ini;
    private final int port;
    private final Console console;
    private final Companion companion;
    private volatile @Nullable PoolerConfig config;
    private @Nullable Runnable expiry;
    private long expiryNanos;
    private boolean reloadDue;

    PgBouncer(Path directory, int port) {
        this.directory = directory;
        this.ini = directory.resolve("pgbouncer.ini");
        this.port = port;
        this.console = new Console(directory.resolveSibling(".s.PGSQL." + port));
        this.companion = new Companion(this, directory.resolve("pgbouncer.log"));
    }

    /// Takes up the process of an earlier agent, which may have left it paused.
    void adopt() throws IOException {
        companion.start();
        CompanionProcess process = companion.process();
        if (process != null) {
            var _ = PosixKill.signal(process.pid(), PosixKill.SIGUSR2);
        }
    }

    Companion companion() {
        return companion;
    }

    int port() {
        return port;
    }

    boolean pointsAt(Upstream server) throws IOException {
        String text = DurableFiles.readOrNull(ini);
        return text != null && text.contains(PoolerConfig.pointingAt(server));
    }

    /// Starts it, or lets it read what has changed.
    void configure(PoolerConfig config, Upstream server, String guard) throws IOException {
        Files.createDirectories(directory);
        this.config = config;
        reloadDue |= DurableFiles.replace(directory.resolve("users.txt"), config.users());
        reloadDue |= DurableFiles.replace(directory.resolve("hba.conf"), config.hba());
        reloadDue |=
                DurableFiles.replace(
                        ini,
                        config.ini(
                                Objects.requireNonNull(directory.getParent()),
                                port,
                                server,
                                guard));
        if (reloadDue && companion.isRunning()) {
            if (expiry == null) {
                finishLogins();
            }
            var _ = console.ask("RELOAD");
        }
        reloadDue = false;
        companion.keepRunning();
    }

    /// New transactions wait, for this time at most, whatever becomes of the agent.
    ///
    /// @param serverLives whether logins that are under way can still succeed.
    void pause(Duration limit, boolean serverLives) throws IOException {
        CompanionProcess process = companion.process();
        if (process == null || config == null) {
            return;
        }
        boolean paused = expiry != null && System.nanoTime() - expiryNanos < 0;
        // Every moment counts after a death: the clients that come meanwhile fail.
        if (!paused && !serverLives) {
            console.tell("PAUSE");
        }
        expiryNanos = System.nanoTime() + limit.toNanos();
        // SIGHUP takes back what was SET, and SIGUSR2 resumes.
        expireBy(LaterSignal.arm(process.pid(), "HUP USR2", limit));
        if (paused || !serverLives) {
            return;
        }
        try {
            finishLogins();
            console.tell("PAUSE");
        } finally {
            console.tell("SET default_pool_size = " + config.settings().poolSize());
        }
    }

    void resume() throws IOException {
        if (expiry != null && companion.isRunning()) {
            console.tell("RESUME");
        }
        expireBy(null);
    }

    private void expireBy(@Nullable Runnable next) {
        if (expiry != null) {
            expiry.run();
        }
        expiry = next;
    }

    /// PgBouncer takes a login that a pause or a reload breaks off for a failed one, and turns
    /// clients away until the next succeeds.
    /// So pools that have a connection begin no further one.
    private void finishLogins() throws IOException {
        var _ = console.ask("SET default_pool_size = 1");
        var _ = awaitNoServer(server -> "new".equals(server.get("state")), LOGINS_END);
    }

    /// @return whether all transactions have ended in time.
    boolean drainsWithin(Duration time) throws IOException {
        return awaitNoServer(_ -> true, time);
    }

    private boolean awaitNoServer(Predicate<Map<String, String>> which, Duration time)
            throws IOException {
        long end = System.nanoTime() + time.toNanos();
        while (show("SERVERS").stream().anyMatch(which)) {
            if (System.nanoTime() - end > 0) {
                return false;
            }
            LockSupport.parkNanos(LOOK_AGAIN.toNanos());
        }
        return true;
    }

    /// Ends the transactions that still wait for a former server: a dead machine closes no
    /// connection. Releases before 1.24 can only end all clients of a database. It must not be
    /// paused.
    void dropFormerServer() throws IOException {
        Set<@Nullable String> stuck = new HashSet<>();
        show("SERVERS").stream()
                .filter(server -> "1".equals(server.get("close_needed")))
                .forEach(server -> stuck.add(server.get("ptr")));
        Set<String> commands = new LinkedHashSet<>();
        for (Map<String, String> client :
                stuck.isEmpty() ? List.<Map<String, String>>of() : show("CLIENTS")) {
            if (stuck.contains(client.get("link"))) {
                String database =
                        '"' + client.getOrDefault("database", "").replace("\"", "\"\"") + '"';
                commands.addAll(
                        config != null && config.release().killsSingleClients()
                                ? List.of("KILL_CLIENT " + client.get("id"))
                                : List.of("KILL " + database, "RESUME " + database));
            }
        }
        for (String command : commands) {
            console.tell(command);
        }
    }

    /// Without the console's own rows; none while it does not run.
    List<Map<String, String>> show(String what) throws IOException {
        return companion.isRunning()
                ? console.ask("SHOW " + what).stream()
                        .filter(row -> !"pgbouncer".equals(row.get("database")))
                        .toList()
                : List.of();
    }

    void stop() throws InterruptedException {
        expireBy(null);
        var _ = companion.stopWithin(STOPS_WITHIN);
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

    /// PgBouncer would make do with those of its addresses that are free.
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
        return List.of(config.release().program().toString(), ini.toString());
    }

    @Override
    public @Nullable String look(@Nullable CompanionProcess running) {
        return null;
    }

    /// From 1.23 on SIGTERM waits until all clients have left.
    @Override
    public void beforeStop(CompanionProcess running) {
        try {
            console.tell("PAUSE");
            var _ = drainsWithin(Duration.ofSeconds(1));
            var _ = console.ask("SHUTDOWN");
        } catch (IOException ended) {
            // It does not answer SHUTDOWN; signals follow in any case.
        }
    }
}
