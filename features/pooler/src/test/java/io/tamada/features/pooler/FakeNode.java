package io.tamada.features.pooler;

import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterPoolingSettings;
import io.tamada.core.member.CollationVersions;
import io.tamada.core.member.PendingRestart;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.MemberClient;
import io.tamada.features.api.PlainThreads;
import io.tamada.platform.http.WebRequests;
import io.tamada.postgres.pooler.PooledServer;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.health.FeatureHealthChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// The surroundings of a node's poolers: its settings, its server and the PgBouncer executable.
final class FakeNode implements PoolerSetup.PooledInstance {

    final ClusterScene scene = new ClusterScene();
    final FeatureHealthChecks healthChecks = new FeatureHealthChecks();

    /// For each time that the role was provided, whether that was in all databases.
    final List<Boolean> provisions = new CopyOnWriteArrayList<>();

    volatile PooledServer.@Nullable ServerTls tls;
    volatile @Nullable String failure;
    private final Path directory;
    private final int poolerPort;
    private volatile AgentSettings settings;

    FakeNode(Path directory, int poolerPort) {
        this.directory = directory;
        this.poolerPort = poolerPort;
        this.settings = read(AgentFixtures.SETTINGS);
    }

    private AgentSettings read(String yaml) {
        return AgentFixtures.settings(
                yaml
                        + "tamada: {pooler: {port: %d, program: '%s'}}\n"
                                .formatted(poolerPort, program()),
                directory);
    }

    AgentSettings settings() {
        return settings;
    }

    /// Reloads the default settings with one piece of their text replaced.
    void reload(String text, String replacement) {
        settings = read(AgentFixtures.SETTINGS.replace(text, replacement));
    }

    PooledServer server() {
        return AgentFixtures.pooledServer(this::settings);
    }

    NodePoolers poolers() {
        return new NodePoolers(
                this::settings, server(), this, scene, new PlainThreads(), healthChecks);
    }

    PoolerPeers peers() {
        return new PoolerPeers(this::members);
    }

    private MemberClient members() {
        var login = SettingsMapping.rest(settings, "test").login();
        return new MemberClient(
                new WebRequests()::send, login == null ? null : "Basic " + login.encoded());
    }

    Path program() {
        return directory.resolve("pgbouncer");
    }

    /// Installs an executable that only prints its version.
    void install(String version) throws IOException {
        Files.writeString(program(), "#!/bin/sh\necho PgBouncer " + version + "\n");
        Files.setPosixFilePermissions(program(), PosixFilePermissions.fromString("rwx------"));
    }

    void pooling(ClusterPoolingSettings pooling) {
        scene.view = scene.view.withConfig(ClusterConfig.DEFAULTS.withPooling(pooling));
    }

    void startServer(boolean inRecovery) {
        process(
                new ServerProcess.Answering(
                        new ServerStatus(
                                scene.now(),
                                inRecovery,
                                Timeline.FIRST,
                                null,
                                null,
                                null,
                                false,
                                null,
                                false,
                                TimelineHistory.EMPTY,
                                true,
                                null,
                                List.of(),
                                List.of(),
                                PendingRestart.NONE,
                                150_000,
                                "",
                                ServerStatus.SyncStatus.NONE,
                                false,
                                ServerStatus.Replay.UNDER_WAY,
                                ServerStatus.ReplayWait.NONE,
                                CollationVersions.UNKNOWN)));
    }

    void stopServer() {
        process(new ServerProcess.Down());
    }

    private void process(ServerProcess process) {
        scene.postgres =
                new LocalPostgres(scene.postgres.directory(), process, new ServerTask.None());
    }

    @Override
    public PooledServer.ServerAccess access() throws IOException {
        if (failure != null) {
            throw new IOException(failure);
        }
        return new PooledServer.ServerAccess(
                Fixtures.accepting("all"), "postgres", tls, Fixtures.SLOTS);
    }

    @Override
    public void provide(
            InstanceSettings.DatabaseRole role, boolean everywhere, boolean guardsDumps) {
        provisions.add(everywhere);
    }
}
