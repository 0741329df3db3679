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

/// From the words of a Patroni YAML file to what each part of the agent wants to know. Pure, but
/// for the user's name that stands in for an absent superuser.
public final class SettingsMapping {

    /// The Patroni version whose documents and rules this agent speaks.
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

    /// As Patroni's agents do: where certificates are asked for and `ctl` names none, the API's own
    /// is shown. With `verify_client: optional` too, where Patroni lets nobody change anything
    /// without.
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

    /// @param live the settings as they are now.
    /// @param binaryDirectory where the PostgreSQL programs were found.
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
        // The loop lays the file's own parameters and lines over the dynamic ones at every turn, so
        // that a reload counts; in these settings they would be those of the start for ever.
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
                        // Users who have clients come by socket have replication come by it, too,
                        // and often no line in pg_hba for replication over TCP from this machine.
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

    /// The user's commands, as they are in the file now.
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
