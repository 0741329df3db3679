package io.tamada.features.pooler;

import io.tamada.config.AgentSettings;
import io.tamada.config.Secret;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.tls.FileBackedValue;
import io.tamada.postgres.pooler.HbaReader;
import io.tamada.postgres.pooler.PgBouncerRelease;
import io.tamada.postgres.pooler.PooledServer;
import io.tamada.postgres.pooler.PoolerRole;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Determines the configuration of the poolers and, on the leader, creates their role. It queries
/// the local server on its own thread, so that the poolers keep working while that server is hung
/// or down.
final class PoolerSetup {

    static final SettingDefinition<String> PROGRAM =
            SettingDefinition.node("tamada.pooler.program", SettingType.NAME)
                    .needsRestart()
                    .describedAs(
                            """
                            Specifies the PgBouncer executable. By default, the agent searches
                            `PATH` and then `/usr/sbin`.
                            """);

    private static final Logger LOG = LoggerFactory.getLogger(PoolerSetup.class);
    static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);
    private static final String WAITING_FOR_SERVER =
            "the client authentication rules of the local server have not been read yet";

    /// The requests that are made to the local server.
    interface PooledInstance {

        /// See [PooledServer#access].
        PooledServer.@Nullable ServerAccess access() throws IOException;

        /// See [PoolerRole#provide].
        void provide(InstanceSettings.DatabaseRole role, boolean everywhere, boolean guardsDumps)
                throws IOException;
    }

    private record Postgres(PooledServer server, HbaReader hba, PoolerRole poolerRole)
            implements PooledInstance {

        @Override
        public PooledServer.@Nullable ServerAccess access() throws IOException {
            return server.access(hba);
        }

        @Override
        public void provide(
                InstanceSettings.DatabaseRole role, boolean everywhere, boolean guardsDumps)
                throws IOException {
            poolerRole.provide(role, everywhere, guardsDumps);
        }
    }

    private final Supplier<AgentSettings> settings;
    private final InstanceSettings postgres;
    private final PooledInstance server;
    private final PoolerCertificate certificate;
    private PooledServer.@Nullable ServerAccess access;
    private volatile List<String> warnings = List.of();
    private @Nullable PgBouncerRelease release;
    private volatile @Nullable PoolerConfig config;
    private volatile @Nullable String usedPassword;
    private volatile String problem = WAITING_FOR_SERVER;

    PoolerSetup(
            Supplier<AgentSettings> settings,
            InstanceSettings postgres,
            PooledInstance server,
            Path directory) {
        this.settings = settings;
        this.postgres = postgres;
        this.server = server;
        this.certificate = new PoolerCertificate(directory.resolve("server.pem"));
    }

    static PooledInstance localServer(PooledServer server) {
        return new Postgres(server, new HbaReader(), new PoolerRole(server));
    }

    /// Returns null until the setup has succeeded once; [#problem] gives the reason.
    @Nullable PoolerConfig config() {
        return config;
    }

    /// Whether the replication password, and with it that of the poolers, has changed since the
    /// last refresh.
    boolean hasNewPassword() {
        return config != null
                && !Objects.equals(postgres.roles().replication().password(), usedPassword);
    }

    String problem() {
        return problem;
    }

    /// Problems that do not stop the poolers.
    List<String> warnings() {
        return warnings;
    }

    /// Returns why no pooler could run on this node, or null.
    @Nullable String missingRequirement() {
        try {
            var _ = PgBouncerRelease.find(settings.get().values().find(PROGRAM));
            var _ = login();
            return null;
        } catch (IOException missing) {
            return FileFailure.text(missing);
        }
    }

    void refresh(Snapshot snapshot) {
        usedPassword = postgres.roles().replication().password();
        if (!snapshot.config().pooling().enabled()) {
            release = null;
            config = null;
            access = null;
            return;
        }
        try {
            if (release == null) {
                release = PgBouncerRelease.find(settings.get().values().find(PROGRAM));
            }
            PooledServer.ServerAccess read =
                    snapshot.postgres().status() == null ? null : server.access();
            // New settings also take effect while the local server is down.
            access = read != null ? read : access;
            if (access != null) {
                config = config(release, snapshot, access);
            }
            if (read != null
                    && snapshot.postgres().isPrimary()
                    && snapshot.lease() instanceof LeaderLease.Held) {
                server.provide(
                        login(),
                        !release.hasAuthDatabase(),
                        PoolerSettings.of(snapshot.config()).resetsAfterTransactions());
            }
            // Nothing has failed, so this is the only reason left for a missing configuration.
            problem = WAITING_FOR_SERVER;
        } catch (IOException failure) {
            String before = problem;
            problem = FileFailure.text(failure);
            if (!problem.equals(before)) {
                LOG.info("pooling: {}", problem);
            }
        } catch (RuntimeException bug) {
            LOG.error("the setup of the poolers has failed, which is a bug; continuing", bug);
        }
    }

    private PoolerConfig config(
            PgBouncerRelease installed, Snapshot snapshot, PooledServer.ServerAccess local)
            throws IOException {
        PooledServer.ServerTls tls = local.tls();
        String outdated = tls == null ? null : certificate.refresh(tls.certificate(), tls.key());
        if (outdated != null && !warnings.contains(outdated)) {
            LOG.warn("pooling: {}", outdated);
        }
        warnings = outdated == null ? List.of() : List.of(outdated);
        InstanceSettings.DatabaseRole login = login();
        Path copy = tls == null ? null : certificate.file();
        String serverAuthority = login.options().get("sslrootcert");
        return new PoolerConfig(
                installed,
                PoolerSettings.of(snapshot.config()),
                settings.get().postgresql().listen().hosts(),
                login,
                local,
                copy,
                FileBackedValue.stamps(
                        Arrays.asList(
                                copy,
                                tls == null ? null : tls.caFile(),
                                serverAuthority == null ? null : Path.of(serverAuthority))),
                snapshot.config().postgres().byRole().hasHba());
    }

    /// Derives the pooler's password from the replication password, so that all nodes get the same
    /// one. Anyone who knows the replication password can read all other passwords anyway. The
    /// pooler verifies the server's certificate in the same way as replication does.
    private InstanceSettings.DatabaseRole login() throws IOException {
        InstanceSettings.DatabaseRole replication = postgres.roles().replication();
        if (replication.password() == null || replication.password().isEmpty()) {
            throw new IOException(
                    "postgresql.authentication.replication needs a password, because the"
                            + " pooler's password is derived from it");
        }
        SortedMap<String, String> tls = new TreeMap<>(replication.options());
        tls.keySet().retainAll(Set.of("sslmode", "sslrootcert"));
        return new InstanceSettings.DatabaseRole(
                PoolerRole.NAME,
                new Secret(replication.password()).derived("pooler").reveal(),
                tls);
    }
}
