package io.tamada.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.PostgresControl.SubmitResult;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ProbeResultHolder;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.postgres.Upstream;
import io.tamada.platform.os.FreePorts;
import io.tamada.platform.os.PosixClock;
import io.tamada.postgres.hooks.Scripts;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.settings.InstanceSettings.Bootstrap;
import io.tamada.postgres.settings.InstanceSettings.ConnectAddress;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRoles;
import io.tamada.postgres.settings.InstanceSettings.InstanceListen;
import io.tamada.postgres.settings.InstanceSettings.LocalAccess;
import io.tamada.postgres.settings.InstanceSettings.ServerOutput;
import io.tamada.postgres.settings.InstanceSettingsBuilder;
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
public final class TestInstance implements AutoCloseable {

    public static final Path BIN = bin();
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    public final Path root;
    public final MemberName name;
    public final InstanceSettings settings;
    public final ProbeResultHolder probeResults = new ProbeResultHolder();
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

    public TestInstance(Path root, String name) throws IOException {
        this(root, name, UnaryOperator.identity());
    }

    public TestInstance(Path root, String name, UnaryOperator<InstanceSettings> change)
            throws IOException {
        this.root = root;
        this.name = new MemberName(name);
        this.settings = change.apply(settings(root, name, FreePorts.next()));
        this.control = open();
    }

    /// Another agent over the same files, as after the death of the first one.
    private TestInstance(TestInstance former, UnaryOperator<InstanceSettings> change)
            throws IOException {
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
                        probeResults,
                        () -> {},
                        () -> scripts,
                        restarting::get,
                        covered::get);
        opened.configure(config(new TreeMap<>()));
        assertThat(opened.start()).isNull();
        return opened;
    }

    public TestInstance successor(UnaryOperator<InstanceSettings> change) throws IOException {
        control.close();
        isOpen = false;
        return new TestInstance(this, change);
    }

    public static ClusterConfig config(SortedMap<String, String> parameters) {
        return ClusterConfig.DEFAULTS.withPostgres(
                PostgresSection.DEFAULTS.withUsePgRewind(true).withParameters(parameters));
    }

    public static ClusterConfig config(
            Map<String, String> recoveryConf, @Nullable String customConf) {
        return ClusterConfig.DEFAULTS.withPostgres(
                PostgresSection.DEFAULTS
                        .with()
                        .usePgRewind(true)
                        .recoveryConf(new TreeMap<>(recoveryConf))
                        .customConf(customConf)
                        .build());
    }

    public static InstanceSettings settings(Path root, String name, int port) {
        Path data = root.resolve(name);
        SortedMap<String, String> parameters = new TreeMap<>();
        parameters.put("unix_socket_directories", root.toString());
        parameters.put("fsync", "off");
        parameters.put("shared_buffers", "16MB");
        return InstanceSettingsBuilder.builder()
                .scope("test-cluster")
                .memberName(new MemberName(name))
                .listen(new InstanceListen("127.0.0.1", port))
                .connectAddress(new ConnectAddress("127.0.0.1", port))
                .localAccess(LocalAccess.TCP)
                .dataDirectory(data)
                .binaries(InstanceSettings.PostgresBinaries.in(BIN))
                .stateDirectory(InstanceSettings.stateDirectoryOf(data))
                .pgpass(root.resolve(name + ".pgpass"))
                .reloaded(
                        reloaded(
                                new DatabaseRoles(
                                        DatabaseRole.of("postgres", "super secret"),
                                        DatabaseRole.of("replicator", "rep:secret"),
                                        DatabaseRole.of("rewinder", "rewind'secret")),
                                List.of("--no-sync")))
                .initdbOptions(List.of("--no-sync", "--locale=C", "--encoding=UTF8"))
                .parameters(parameters)
                .hba(List.of())
                .ident(List.of())
                .bootstrap(Bootstrap.NOTHING)
                .output(ServerOutput.FILE)
                .build();
    }

    private static Supplier<InstanceSettings.Reloaded> reloaded(
            DatabaseRoles roles, List<String> basebackup) {
        InstanceSettings.Reloaded all = new InstanceSettings.Reloaded(roles, basebackup);
        return () -> all;
    }

    /// The same settings with other options for pg_basebackup.
    public static UnaryOperator<InstanceSettings> basebackup(String... options) {
        return s -> s.withReloaded(reloaded(s.roles(), List.of(options)));
    }

    public static UnaryOperator<InstanceSettings> roles(DatabaseRoles roles) {
        return s -> s.withReloaded(reloaded(roles, s.basebackupOptions()));
    }

    public static UnaryOperator<InstanceSettings> parameters(Map<String, String> more) {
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
    public ServerTask run(PostgresCommand command) throws InterruptedException {
        begin(command);
        return ended();
    }

    public void begin(PostgresCommand command) {
        assertThat(control.begin(command)).isEqualTo(new SubmitResult.Accepted());
    }

    public ServerTask ended() throws InterruptedException {
        return await(p -> !(p.task() instanceof ServerTask.Running)).task();
    }

    public void succeed(PostgresCommand command) throws InterruptedException {
        assertThat(run(command)).isInstanceOf(ServerTask.Succeeded.class);
    }

    public String fail(PostgresCommand command) throws InterruptedException {
        ServerTask task = run(command);
        assertThat(task).isInstanceOf(ServerTask.Failed.class);
        return ((ServerTask.Failed) task).reason();
    }

    public LocalPostgres await(Predicate<LocalPostgres> condition) throws InterruptedException {
        long end = System.nanoTime() + TIMEOUT.toNanos();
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
                await(p -> {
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
    public void join(TestInstance primary) throws InterruptedException {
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
        long end = System.nanoTime() + TIMEOUT.toNanos();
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
            long end = System.nanoTime() + TIMEOUT.toNanos();
            while (!control.observe().isDown() && System.nanoTime() - end < 0) {
                LockSupport.parkNanos(2_000_000);
            }
            control.close();
        }
    }
}
