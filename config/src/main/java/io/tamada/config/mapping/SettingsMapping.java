package io.tamada.config.mapping;

import io.tamada.config.AgentSettings;
import io.tamada.config.BootstrapSettings;
import io.tamada.config.Etcd3Settings;
import io.tamada.config.PostgresqlSettings;
import io.tamada.config.PostgresqlSettings.DatabaseLogin;
import io.tamada.config.RestSettings;
import io.tamada.config.RotatedAccount;
import io.tamada.config.Secret;
import io.tamada.core.member.MemberProfile;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.platform.http.PeerTls;
import io.tamada.postgres.hooks.Scripts;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.settings.PostgresBinDirectory;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.RestTls;
import io.tamada.rest.tls.CipherList;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Converts the settings of a Patroni YAML file to the types that the agent's components use. The
/// functions are pure, except that the operating system user is the default superuser.
public final class SettingsMapping {

    /// The Patroni version whose documents and rules this agent implements.
    public static final String PATRONI_VERSION = "4.1.0";

    private SettingsMapping() {}

    public static MemberProfile profile(AgentSettings settings, String identity) {
        String scheme = settings.rest().tls() == null ? "http" : "https";
        return new MemberProfile(
                settings.name(),
                "postgres://"
                        + settings.postgresql().connectAddress()
                        + "/"
                        + settings.postgresql().database(),
                scheme + "://" + settings.rest().connectAddress() + "/patroni",
                identity,
                PATRONI_VERSION,
                settings.tags(),
                null,
                settings.postgresql().proxyAddress() == null
                        ? null
                        : "postgres://"
                                + settings.postgresql().proxyAddress()
                                + "/"
                                + settings.postgresql().database(),
                "postgres://%s/%s"
                        .formatted(
                                new HostPort(
                                        settings.postgresql().connectAddress().host(),
                                        settings.tamada().pooler().port()),
                                settings.postgresql().database()),
                settings.bootstrap().isThere() && !settings.tamada().joins(),
                settings.site(),
                settings.tamada().witness());
    }

    /// Returns the TLS settings for requests to other members. As in Patroni, the REST API's own
    /// certificate is presented if client certificates are verified and `ctl` configures none. This
    /// includes `verify_client: optional`, with which Patroni requires a certificate for every
    /// change.
    public static PeerTls peers(AgentSettings settings) {
        var ctl = settings.ctl();
        var rest = settings.rest().tls();
        Path caFile = path(ctl.cacert());
        if (caFile == null && rest != null) {
            caFile = path(rest.cafile());
        }
        var verify = settings.rest().verifyClient();
        if (ctl.certfile() == null && rest != null && verify != RestSettings.VerifyClient.NONE) {
            boolean isOnlyShown = verify == RestSettings.VerifyClient.OPTIONAL;
            return new PeerTls(
                    isOnlyShown ? path(rest.cafile()) : caFile,
                    path(rest.certfile()),
                    path(rest.keyfile()),
                    reveal(rest.keyfilePassword()),
                    isOnlyShown);
        }
        return new PeerTls(
                caFile, path(ctl.certfile()), path(ctl.keyfile()), reveal(ctl.keyfilePassword()));
    }

    public static EtcdClientSettings etcd(Etcd3Settings etcd) {
        return new EtcdClientSettings(
                etcd.hosts(),
                switch (etcd.protocol()) {
                    case HTTP -> EtcdClientSettings.EtcdProtocol.HTTP;
                    case HTTPS -> EtcdClientSettings.EtcdProtocol.HTTPS;
                },
                etcd.username(),
                reveal(etcd.password()),
                path(etcd.cacert()),
                path(etcd.cert()),
                path(etcd.key() == null ? etcd.cert() : etcd.key()),
                new EtcdClientSettings.EndpointDiscovery(
                        etcd.search().domain(), etcd.search().suffix(), etcd.search().members()));
    }

    public static RestServerSettings rest(AgentSettings settings, String productVersion) {
        var rest = settings.rest();
        LinkedHashMap<String, String> headers = new LinkedHashMap<>(rest.httpExtraHeaders());
        if (rest.tls() != null) {
            headers.putAll(rest.httpsExtraHeaders());
        }
        String host = rest.listen().host();
        boolean everywhere = host.equals("*") || host.isEmpty();
        return new RestServerSettings(
                everywhere ? List.of() : List.of(host),
                rest.listen().port(),
                rest.tls() == null
                        ? null
                        : new RestTls(
                                Path.of(rest.tls().certfile()),
                                path(rest.tls().keyfile()),
                                reveal(rest.tls().keyfilePassword()),
                                path(rest.tls().cafile()),
                                rest.tls().ciphers() == null
                                        ? List.of()
                                        : CipherList.of(rest.tls().ciphers()).suites(),
                                switch (rest.verifyClient()) {
                                    case NONE -> RestTls.ClientVerification.NONE;
                                    case OPTIONAL -> RestTls.ClientVerification.OPTIONAL;
                                    case REQUIRED -> RestTls.ClientVerification.REQUIRED;
                                },
                                settings.tamada().plainHealthChecks()
                                        && rest.verifyClient()
                                                != RestSettings.VerifyClient.REQUIRED),
                headers,
                rest.authentication() == null
                        ? null
                        : new RestServerSettings.BasicAuth(
                                rest.authentication().username(),
                                rest.authentication().password().reveal(),
                                reveal(settings.rotated().other(RotatedAccount.API))),
                rest.allowlist(),
                rest.allowlistIncludesMembers(),
                settings.scope(),
                settings.name(),
                settings.site(),
                settings.tags(),
                productVersion,
                PATRONI_VERSION);
    }

    /// Returns the directory of the binaries for this member's data, or null if there is none.
    public static @Nullable Path binDirectory(AgentSettings settings) {
        return PostgresBinDirectory.forData(
                settings.postgresql().binaryDirectory(),
                System.getenv("PATH"),
                settings.postgresql().dataDirectory());
    }

    /// @param live supplies the current settings.
    /// @param binaryDirectory the directory in which the PostgreSQL binaries were found.
    public static InstanceSettings postgres(Supplier<AgentSettings> live, Path binaryDirectory) {
        AgentSettings settings = live.get();
        PostgresqlSettings postgresql = settings.postgresql();
        Path data = postgresql.dataDirectory();
        BootstrapSettings bootstrap = settings.bootstrap();
        List<InstanceSettings.BootstrapUser> users = new ArrayList<>();
        for (BootstrapSettings.User user : bootstrap.users()) {
            users.add(
                    new InstanceSettings.BootstrapUser(
                            user.name(), reveal(user.password()), user.options()));
        }
        // The file's parameters and pg_hba lines are omitted here, where they would keep their
        // startup values. The HA loop merges them into the dynamic ones in every cycle, so that a
        // reload takes effect.
        InstanceSettings mapped =
                InstanceSettings.of(
                                settings.scope(),
                                settings.name(),
                                new InstanceSettings.InstanceListen(
                                        String.join(",", postgresql.listen().hosts()),
                                        postgresql.listen().port()),
                                new InstanceSettings.ConnectAddress(
                                        postgresql.connectAddress().host(),
                                        postgresql.connectAddress().port()),
                                data,
                                new InstanceSettings.PostgresBinaries(
                                        binaryDirectory,
                                        () -> binDirectory(settings),
                                        postgresql.binaryNames()),
                                () -> reloaded(live.get()))
                        // Users who connect through a Unix socket also replicate through it, and
                        // often have no pg_hba line for local replication over TCP.
                        .withLocalAccess(
                                new InstanceSettings.LocalAccess(
                                        postgresql.useUnixSocket(),
                                        postgresql.useUnixSocket()
                                                || postgresql.useUnixSocketForReplication(),
                                        postgresql.database()))
                        .withInitdbOptions(bootstrap.initdbOptions())
                        .withBootstrap(
                                new InstanceSettings.Bootstrap(
                                        bootstrap.hba(), users, bootstrap.postBootstrap()));
        if (!postgresql.configDirectory().equals(data)) {
            mapped = mapped.withConfigDirectory(postgresql.configDirectory());
        }
        return postgresql.passfile() == null ? mapped : mapped.withPgpass(postgresql.passfile());
    }

    /// Returns the user's commands from the current settings.
    public static Scripts scripts(AgentSettings settings) {
        return settings.postgresql().scripts().with(settings.bootstrap().custom());
    }

    private static InstanceSettings.Reloaded reloaded(AgentSettings settings) {
        PostgresqlSettings postgresql = settings.postgresql();
        return new InstanceSettings.Reloaded(
                new InstanceSettings.DatabaseRoles(
                        role(postgresql.superuser(), System.getProperty("user.name"))
                                .withFallback(
                                        reveal(settings.rotated().other(RotatedAccount.SUPERUSER))),
                        role(postgresql.replication(), "replicator"),
                        postgresql.rewind() == null
                                ? null
                                : role(postgresql.rewind(), "rewind_user")),
                postgresql.baseBackupOptions());
    }

    private static InstanceSettings.DatabaseRole role(DatabaseLogin login, String absentName) {
        SortedMap<String, String> options = new TreeMap<>(login.tls());
        if (login.sslPassword() != null) {
            options.put("sslpassword", login.sslPassword().reveal());
        }
        return new InstanceSettings.DatabaseRole(
                login.username() == null ? absentName : login.username(),
                reveal(login.password()),
                options);
    }

    private static @Nullable String reveal(@Nullable Secret secret) {
        return secret == null ? null : secret.reveal();
    }

    private static @Nullable Path path(@Nullable String text) {
        return text == null ? null : Path.of(text);
    }
}
