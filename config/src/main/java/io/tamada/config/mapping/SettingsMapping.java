package io.tamada.config.mapping;

import io.tamada.config.AgentSettings;
import io.tamada.config.BootstrapSettings;
import io.tamada.config.Etcd3Settings;
import io.tamada.config.PostgresqlSettings;
import io.tamada.config.PostgresqlSettings.Login;
import io.tamada.config.Secret;
import io.tamada.core.member.MemberProfile;
import io.tamada.dcs.EtcdSettings;
import io.tamada.platform.http.PeerTls;
import io.tamada.postgres.hooks.Scripts;
import io.tamada.postgres.settings.PostgresSettings;
import io.tamada.rest.RestSettings;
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
    static final String PATRONI_VERSION = "4.1.0";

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
                settings.bootstrap().isThere() && !settings.tamada().joins());
    }

    /// Returns the TLS settings for requests to other members. As in Patroni, the REST API's own
    /// certificate is presented if client certificates are verified and `ctl` configures none. This
    /// includes `verify_client: optional`, with which Patroni requires a certificate for every
    /// change.
    public static PeerTls peers(AgentSettings settings) {
        var ctl = settings.ctl();
        var rest = settings.rest().tls();
        Path authorities = path(ctl.cacert());
        if (authorities == null && rest != null) {
            authorities = path(rest.cafile());
        }
        var verify = settings.rest().verifyClient();
        if (ctl.certfile() == null
                && rest != null
                && verify != io.tamada.config.RestSettings.VerifyClient.NONE) {
            boolean isOnlyShown = verify == io.tamada.config.RestSettings.VerifyClient.OPTIONAL;
            return new PeerTls(
                    isOnlyShown ? path(rest.cafile()) : authorities,
                    path(rest.certfile()),
                    path(rest.keyfile()),
                    reveal(rest.keyfilePassword()),
                    isOnlyShown);
        }
        return new PeerTls(
                authorities,
                path(ctl.certfile()),
                path(ctl.keyfile()),
                reveal(ctl.keyfilePassword()));
    }

    public static EtcdSettings etcd(Etcd3Settings etcd) {
        return new EtcdSettings(
                etcd.hosts(),
                switch (etcd.protocol()) {
                    case HTTP -> EtcdSettings.Protocol.HTTP;
                    case HTTPS -> EtcdSettings.Protocol.HTTPS;
                },
                etcd.username(),
                reveal(etcd.password()),
                path(etcd.cacert()),
                path(etcd.cert()),
                path(etcd.key() == null ? etcd.cert() : etcd.key()),
                new EtcdSettings.Search(
                        etcd.search().domain(), etcd.search().suffix(), etcd.search().members()));
    }

    public static RestSettings rest(AgentSettings settings, String productVersion) {
        var rest = settings.rest();
        LinkedHashMap<String, String> headers = new LinkedHashMap<>(rest.httpExtraHeaders());
        if (rest.tls() != null) {
            headers.putAll(rest.httpsExtraHeaders());
        }
        String host = rest.listen().host();
        boolean everywhere = host.equals("*") || host.isEmpty();
        return new RestSettings(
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
                                    case NONE -> RestTls.VerifyClient.NONE;
                                    case OPTIONAL -> RestTls.VerifyClient.OPTIONAL;
                                    case REQUIRED -> RestTls.VerifyClient.REQUIRED;
                                },
                                settings.tamada().node() != null
                                        && rest.verifyClient()
                                                != io.tamada.config.RestSettings.VerifyClient
                                                        .REQUIRED),
                headers,
                rest.authentication() == null
                        ? null
                        : new RestSettings.Login(
                                rest.authentication().username(),
                                rest.authentication().password().reveal()),
                rest.allowlist(),
                rest.allowlistIncludesMembers(),
                settings.scope(),
                settings.name(),
                settings.tags(),
                productVersion,
                PATRONI_VERSION);
    }

    /// @param live supplies the current settings.
    /// @param binaryDirectory the directory in which the PostgreSQL binaries were found.
    public static PostgresSettings postgres(Supplier<AgentSettings> live, Path binaryDirectory) {
        AgentSettings settings = live.get();
        PostgresqlSettings postgresql = settings.postgresql();
        Path data = postgresql.dataDirectory();
        BootstrapSettings bootstrap = settings.bootstrap();
        List<PostgresSettings.BootstrapUser> users = new ArrayList<>();
        for (BootstrapSettings.User user : bootstrap.users()) {
            users.add(
                    new PostgresSettings.BootstrapUser(
                            user.name(), reveal(user.password()), user.options()));
        }
        // The file's parameters and pg_hba lines are omitted here, where they would keep their
        // startup values. The HA loop merges them into the dynamic ones in every cycle, so that a
        // reload takes effect.
        PostgresSettings mapped =
                PostgresSettings.of(
                                settings.scope(),
                                settings.name(),
                                new PostgresSettings.Listen(
                                        String.join(",", postgresql.listen().hosts()),
                                        postgresql.listen().port()),
                                new PostgresSettings.ConnectAddress(
                                        postgresql.connectAddress().host(),
                                        postgresql.connectAddress().port()),
                                data,
                                new PostgresSettings.Binaries(
                                        binaryDirectory, postgresql.binaryNames()),
                                () -> reloaded(live.get().postgresql()))
                        // Users who connect through a Unix socket also replicate through it, and
                        // often have no pg_hba line for local replication over TCP.
                        .withLocalAccess(
                                new PostgresSettings.LocalAccess(
                                        postgresql.useUnixSocket(),
                                        postgresql.useUnixSocket()
                                                || postgresql.useUnixSocketForReplication(),
                                        postgresql.database()))
                        .withInitdbOptions(bootstrap.initdbOptions())
                        .withBootstrap(
                                new PostgresSettings.Bootstrap(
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

    private static PostgresSettings.Reloaded reloaded(PostgresqlSettings postgresql) {
        return new PostgresSettings.Reloaded(
                new PostgresSettings.Roles(
                        role(postgresql.superuser(), System.getProperty("user.name")),
                        role(postgresql.replication(), "replicator"),
                        postgresql.rewind() == null
                                ? null
                                : role(postgresql.rewind(), "rewind_user")),
                postgresql.baseBackupOptions());
    }

    private static PostgresSettings.Role role(Login login, String absentName) {
        SortedMap<String, String> options = new TreeMap<>(login.tls());
        if (login.sslPassword() != null) {
            options.put("sslpassword", login.sslPassword().reveal());
        }
        return new PostgresSettings.Role(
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
