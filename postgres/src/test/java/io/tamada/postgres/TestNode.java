package io.tamada.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterConfig.PostgresPart;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.PostgresControl.Begun;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.Operation;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ProbeBoard;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.postgres.Upstream;
import io.tamada.platform.os.PosixClock;
import io.tamada.postgres.hooks.Scripts;
import io.tamada.postgres.settings.PostgresSettings;
import io.tamada.postgres.settings.PostgresSettings.Bootstrap;
import io.tamada.postgres.settings.PostgresSettings.ConnectAddress;
import io.tamada.postgres.settings.PostgresSettings.Listen;
import io.tamada.postgres.settings.PostgresSettings.LocalAccess;
import io.tamada.postgres.settings.PostgresSettings.Role;
import io.tamada.postgres.settings.PostgresSettings.Roles;
import io.tamada.postgres.settings.PostgresSettings.ServerOutput;
import io.tamada.postgres.settings.PostgresSettingsBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// One real node below a temporary directory.
public final class TestNode implements AutoCloseable {

    public static final Path BIN = bin();
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    public final Path root;
    public final MemberName name;
    public final PostgresSettings settings;
    public final ProbeBoard board = new ProbeBoard();
    public final LinuxPostgresControl control;
    private boolean isOpen = true;
    public volatile Scripts scripts = Scripts.NONE;
    public final AtomicBoolean restarting = new AtomicBoolean();
    public final AtomicBoolean covered = new AtomicBoolean(true);

    private static Path bin() {
        Path base = Path.of("/usr/lib/postgresql");
        try (var versions = Files.newDirectoryStream(base)) {
            Path newest = null;
            for (Path version : versions) {
                if (Files.isExecutable(version.resolve("bin/postgres"))
                        && (newest == null || version.compareTo(newest) > 0)) {
                    newest = version;
                }
            }
            return Objects.requireNonNull(newest, "no PostgreSQL server below " + base)
                    .resolve("bin");
        } catch (IOException failure) {
            throw new IllegalStateException(failure);
        }
    }

    public TestNode(Path root, String name) throws IOException {
        this(root, name, UnaryOperator.identity());
    }

    public TestNode(Path root, String name, UnaryOperator<PostgresSettings> change)
            throws IOException {
        this.root = root;
        this.name = new MemberName(name);
        this.settings = change.apply(settings(root, name, FreePorts.next()));
        this.control = open();
    }

    /// Another agent over the same files, as after the death of the first one.
    private TestNode(TestNode former, UnaryOperator<PostgresSettings> change) throws IOException {
        this.root = former.root;
        this.name = former.name;
        this.settings = change.apply(former.settings);
        this.control = open();
    }

    private LinuxPostgresControl open() throws IOException {
        LinuxPostgresControl opened =
                new LinuxPostgresControl(
                        settings,
                        new PosixClock(),
                        board,
                        () -> {},
                        () -> scripts,
                        restarting::get,
                        covered::get);
        opened.configure(config(new TreeMap<>()));
        assertThat(opened.start()).isNull();
        return opened;
    }

    public TestNode successor(UnaryOperator<PostgresSettings> change) throws IOException {
        control.close();
        isOpen = false;
        return new TestNode(this, change);
    }

    public static ClusterConfig config(SortedMap<String, String> parameters) {
        return ClusterConfig.DEFAULTS.withPostgres(
                PostgresPart.DEFAULTS.withUsePgRewind(true).withParameters(parameters));
    }

    public static ClusterConfig config(
            Map<String, String> recoveryConf, @Nullable String customConf) {
        return ClusterConfig.DEFAULTS.withPostgres(
                PostgresPart.DEFAULTS
                        .with()
                        .usePgRewind(true)
                        .recoveryConf(new TreeMap<>(recoveryConf))
                        .customConf(customConf)
                        .build());
    }

    public static PostgresSettings settings(Path root, String name, int port) {
        Path data = root.resolve(name);
        SortedMap<String, String> parameters = new TreeMap<>();
        parameters.put("unix_socket_directories", root.toString());
        parameters.put("fsync", "off");
        parameters.put("shared_buffers", "16MB");
        return PostgresSettingsBuilder.builder()
                .scope("test-cluster")
                .memberName(new MemberName(name))
                .listen(new Listen("127.0.0.1", port))
                .connectAddress(new ConnectAddress("127.0.0.1", port))
                .localAccess(LocalAccess.TCP)
                .dataDirectory(data)
                .binaries(PostgresSettings.Binaries.in(BIN))
                .stateDirectory(PostgresSettings.beside(data))
                .pgpass(root.resolve(name + ".pgpass"))
                .reloaded(
                        reloaded(
                                new Roles(
                                        Role.of("postgres", "super secret"),
                                        Role.of("replicator", "rep:secret"),
                                        Role.of("rewinder", "rewind'secret")),
                                List.of("--no-sync")))
                .initdbOptions(List.of("--no-sync", "--locale=C", "--encoding=UTF8"))
                .parameters(parameters)
                .hba(List.of())
                .ident(List.of())
                .bootstrap(Bootstrap.NOTHING)
                .output(ServerOutput.FILE)
                .build();
    }

    private static Supplier<PostgresSettings.Reloaded> reloaded(
            Roles roles, List<String> basebackup) {
        PostgresSettings.Reloaded all = new PostgresSettings.Reloaded(roles, basebackup);
        return () -> all;
    }

    /// The same settings with other options for pg_basebackup.
    public static UnaryOperator<PostgresSettings> basebackup(String... options) {
        return s -> s.withReloaded(reloaded(s.roles(), List.of(options)));
    }

    public static UnaryOperator<PostgresSettings> roles(Roles roles) {
        return s -> s.withReloaded(reloaded(roles, s.basebackupOptions()));
    }

    public static UnaryOperator<PostgresSettings> parameters(Map<String, String> more) {
        return s -> {
            SortedMap<String, String> all = new TreeMap<>(s.parameters());
            all.putAll(more);
            return s.withParameters(all);
        };
    }

    public Upstream upstream() {
        return new Upstream("127.0.0.1", settings.listen().port());
    }

    /// Runs a long command to its end.
    public Operation run(PostgresCommand command) throws InterruptedException {
        begin(command);
        return ended();
    }

    public void begin(PostgresCommand command) {
        assertThat(control.begin(command)).isEqualTo(new Begun.Accepted());
    }

    public Operation ended() throws InterruptedException {
        return await(p -> !(p.operation() instanceof Operation.Running)).operation();
    }

    public void succeed(PostgresCommand command) throws InterruptedException {
        assertThat(run(command)).isInstanceOf(Operation.Succeeded.class);
    }

    public String fail(PostgresCommand command) throws InterruptedException {
        Operation operation = run(command);
        assertThat(operation).isInstanceOf(Operation.Failed.class);
        return ((Operation.Failed) operation).reason();
    }

    public LocalPostgres await(Predicate<LocalPostgres> condition) throws InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        LocalPostgres seen = control.observe();
        while (!condition.test(seen)) {
            assertThat(System.nanoTime() - end).as("still waiting, at %s", seen).isNegative();
            TimeUnit.MILLISECONDS.sleep(2);
            seen = control.observe();
        }
        return seen;
    }

    public ServerStatus awaitStatus(Predicate<ServerStatus> condition) throws InterruptedException {
        LocalPostgres seen =
                await(
                        p -> {
                            ServerStatus status = p.status();
                            return status != null && condition.test(status);
                        });
        return Objects.requireNonNull(seen.status());
    }

    /// A new cluster with this node as its primary.
    public void bootstrap() throws Exception {
        if (settings.bootstrap().equals(Bootstrap.NOTHING)) {
            InitdbTemplate.copyInto(settings);
        } else {
            succeed(new PostgresCommand.Initdb());
        }
        succeed(new PostgresCommand.StartAsPrimary());
        succeed(new PostgresCommand.Provision());
    }

    /// A standby of that primary, streaming.
    public void join(TestNode primary) throws InterruptedException {
        succeed(new PostgresCommand.Clone(primary.name, primary.upstream()));
        succeed(new PostgresCommand.StartAsStandby(primary.upstream()));
        awaitStatus(ServerStatus::streaming);
    }

    public Connection connect() throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + settings.listen().port() + "/postgres",
                "postgres",
                "super secret");
    }

    public String query(String sql) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) {
                return "";
            }
            try (ResultSet rows = statement.getResultSet()) {
                return rows.next() ? String.valueOf(rows.getString(1)) : "";
            }
        }
    }

    /// For what a reload brings about: no event tells of it.
    public void awaitAnswer(String sql, String expected) throws Exception {
        long end = System.nanoTime() + PATIENCE.toNanos();
        String answer = query(sql);
        while (!answer.equals(expected) && System.nanoTime() - end < 0) {
            TimeUnit.MILLISECONDS.sleep(20);
            answer = query(sql);
        }
        assertThat(answer).isEqualTo(expected);
    }

    public String file(String path) throws IOException {
        return Files.readString(settings.dataDirectory().resolve(path));
    }

    @Override
    public void close() {
        if (isOpen) {
            // A callback of this stop would write where the test's directory goes.
            scripts = Scripts.NONE;
            control.begin(new PostgresCommand.Stop(StopMode.IMMEDIATE));
            long end = System.nanoTime() + PATIENCE.toNanos();
            while (!control.observe().isDown() && System.nanoTime() - end < 0) {
                LockSupport.parkNanos(2_000_000);
            }
            control.close();
        }
    }
}
