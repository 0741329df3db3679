package io.tamada.config;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The settings that a command needs to find a cluster and its DCS. The other settings of the file
/// are not validated.
///
/// @param scope null if the file names no cluster.
/// @param authentication the credentials for the REST API: `ctl.authentication`, or else
///     `restapi.authentication`; null if there are none.
/// @param tls the certificates for requests to members whose API uses TLS.
/// @param remoteUrls the REST APIs through which the command reaches the cluster; empty if it has
///     access to etcd.
@RecordBuilder
public record DcsSettings(
        @Nullable String scope,
        String namespace,
        Etcd3Settings etcd3,
        RestSettings.@Nullable RestCredentials authentication,
        CtlTlsFiles tls,
        List<String> remoteUrls)
        implements DcsSettingsBuilder.With {

    /// Returns the settings for a cluster whose name is not known yet. They name no etcd.
    public static DcsSettings remote(
            List<String> urls, RestSettings.RestCredentials token, CtlTlsFiles tls) {
        var none =
                new Etcd3Settings(
                        List.of(),
                        Etcd3Settings.UrlScheme.HTTP,
                        null,
                        null,
                        null,
                        null,
                        null,
                        Etcd3Settings.SearchSettings.NONE,
                        false);
        return new DcsSettings(null, "", none, token, tls, urls);
    }

    public boolean isRemote() {
        return !remoteUrls.isEmpty();
    }

    /// @param caFile the PEM file with the CA certificates that verify the members; null for
    ///     the default ones.
    /// @param certificate the PEM file with the client certificate; null if there is none.
    /// @param key the client key; null if it is in the certificate's file.
    /// @param isInsecure whether verification of the members' certificates is disabled.
    public record CtlTlsFiles(
            @Nullable String caFile,
            @Nullable String certificate,
            @Nullable String key,
            @Nullable Secret keyPassword,
            boolean isInsecure) {}

    /// Returns these settings with the verification of certificates disabled.
    public DcsSettings insecure() {
        return withTls(
                new CtlTlsFiles(tls.caFile, tls.certificate, tls.key, tls.keyPassword, true));
    }

    private static final Pattern URL =
            Pattern.compile(
                    "((etcd3?:)?//)?(?<host>\\[[^\\]/]*\\]|[^:/]*)(?<port>:\\d{1,5})?(?<namespace>/.*)?");

    /// The settings, or the errors that prevented reading them.
    public sealed interface DcsSettingsResult {
        record Loaded(DcsSettings settings) implements DcsSettingsResult {}

        record Refused(List<String> errors) implements DcsSettingsResult {}
    }

    /// Reads a file. The environment overrides the file, and the given address overrides both.
    ///
    /// @param file null to read only the environment.
    /// @param store `HOST:PORT` or `etcd3://HOST:PORT/NAMESPACE`; null to use the configured
    ///     address.
    public static DcsSettingsResult read(
            @Nullable Path file, @Nullable String store, Map<String, String> environment) {
        Problems problems = new Problems();
        YamlValue.Mapping tree =
                file == null
                        ? new YamlValue.Mapping(new Origin("environment", 0), Map.of())
                        : new YamlReader(problems).file(file);
        if (tree == null) {
            return new DcsSettingsResult.Refused(problems.errors());
        }
        tree = NodeReader.completed(tree.overlaidWith(new Environment(problems).read(environment)));
        if (store != null) {
            tree = at(tree, store, problems);
            if (problems.hasErrors()) {
                // Other missing settings would be reported for the place that the option replaces.
                return new DcsSettingsResult.Refused(problems.errors());
            }
        }
        Section root = Section.root(problems, tree, NodeSchema.schema());
        DcsSettings settings =
                new DcsSettings(
                        root.find(NodeSchema.SCOPE),
                        SettingsReader.namespace(root),
                        EtcdReader.read(root),
                        rotated(credentials(root), tree),
                        tls(root),
                        List.of());
        return problems.hasErrors()
                ? new DcsSettingsResult.Refused(problems.errors())
                : new DcsSettingsResult.Loaded(settings);
    }

    /// On a node, a command uses the password that `tamada rotate api` has set.
    private static RestSettings.@Nullable RestCredentials rotated(
            RestSettings.@Nullable RestCredentials configured, YamlValue.Mapping tree) {
        if (configured == null
                || !(NodeReader.at(tree, PostgresqlSchema.DATA_DIR.key())
                        instanceof YamlValue.Scalar data)) {
            return configured;
        }
        RotatedPasswords.RotatedPassword rotated;
        try {
            rotated = RotatedPasswords.read(Path.of(data.text())).of(RotatedAccount.API);
        } catch (IllegalArgumentException _) {
            // A command does not depend on a valid data directory.
            return configured;
        }
        return rotated != null && rotated.overrides(configured.password())
                ? new RestSettings.RestCredentials(configured.username(), rotated.password())
                : configured;
    }

    private static RestSettings.@Nullable RestCredentials credentials(Section root) {
        for (String name : new String[] {"ctl", "restapi"}) {
            if (root.has(name) && root.section(name).has("authentication")) {
                // Both sections have the same keys for credentials.
                Section inner = root.section(name).section("authentication");
                Secret password = inner.secret(RestSchema.PASSWORD);
                return new RestSettings.RestCredentials(
                        inner.required(RestSchema.USERNAME, "a user name"),
                        password == null ? new Secret("") : password);
            }
        }
        return null;
    }

    /// The client certificate is that of `ctl`, or else that of `restapi` if this user can read it.
    private static CtlTlsFiles tls(Section root) {
        Section ctl = root.section("ctl");
        Section rest = root.section("restapi");
        // Both sections have the same keys for a certificate.
        Section own = ctl.has(NodeSchema.CTL_CERTFILE) ? ctl : rest;
        String caFile = ctl.find(NodeSchema.CTL_CACERT);
        String certificate = own.find(RestSchema.CERTFILE);
        String key = own.find(RestSchema.KEYFILE);
        if (!ctl.has(NodeSchema.CTL_CERTFILE) && !(isReadable(certificate) && isReadable(key))) {
            certificate = null;
            key = null;
        }
        return new CtlTlsFiles(
                caFile == null ? rest.find(RestSchema.CAFILE) : caFile,
                certificate,
                key,
                own.secret(RestSchema.KEYFILE_PASSWORD),
                ctl.get(NodeSchema.CTL_INSECURE));
    }

    private static boolean isReadable(@Nullable String file) {
        return file == null || Files.isReadable(Path.of(file));
    }

    /// Replaces the address of etcd, and the namespace if one is given. The certificates and the
    /// user remain those of the file.
    private static YamlValue.Mapping at(YamlValue.Mapping tree, String store, Problems problems) {
        Origin origin = new Origin("option -d (--dcs-url)", 0);
        Matcher url = URL.matcher(store);
        if (!url.matches()) {
            problems.error(
                    origin, "", SafeText.text(store), "HOST:PORT or etcd3://HOST:PORT/NAMESPACE");
            return tree;
        }
        String host = url.group("host").isEmpty() ? "localhost" : url.group("host");
        String address = host + (url.group("port") == null ? ":2379" : url.group("port"));
        Map<String, YamlValue> etcd3 = new LinkedHashMap<>();
        if (tree.entries().get("etcd3") instanceof YamlValue.Mapping given) {
            etcd3.putAll(given.entries());
        }
        for (String other : new String[] {"host", "url", "proxy"}) {
            etcd3.remove(other);
        }
        etcd3.put("hosts", new YamlValue.Scalar(origin, address, address));
        Map<String, YamlValue> all = new LinkedHashMap<>(tree.entries());
        all.put("etcd3", new YamlValue.Mapping(origin, etcd3));
        String namespace = url.group("namespace");
        if (namespace != null && namespace.length() > 1) {
            all.put("namespace", new YamlValue.Scalar(origin, namespace, namespace));
        }
        return new YamlValue.Mapping(tree.origin(), all);
    }
}
