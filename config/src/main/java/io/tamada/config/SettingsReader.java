package io.tamada.config;

import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingDefinition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads [AgentSettings] from a YAML file in the format of Patroni and from the environment.
public final class SettingsReader {

    /// This variable holds the whole configuration as YAML. It is used only if no file is given,
    /// and it then replaces all other variables.
    private static final String WHOLE_CONFIGURATION = "PATRONI_CONFIGURATION";

    private final Problems problems = new Problems();

    private SettingsReader() {}

    /// Reads a file, or a directory of files, and lets the environment override it.
    public static SettingsResult read(Path file, Map<String, String> environment) {
        SettingsReader reader = new SettingsReader();
        return reader.result(reader.tree(file, environment));
    }

    /// Reads the environment alone, as Patroni does when it is started without a file.
    public static SettingsResult read(Map<String, String> environment) {
        SettingsReader reader = new SettingsReader();
        return reader.result(reader.tree(null, environment));
    }

    /// Returns the values that `read` would interpret, including the passwords.
    public static Map<String, Object> document(
            @Nullable Path file, Map<String, String> environment) {
        YamlValue.Mapping tree = new SettingsReader().tree(file, environment);
        return tree == null ? Map.of() : YamlValue.plainMap(tree);
    }

    private YamlValue.@Nullable Mapping tree(@Nullable Path file, Map<String, String> environment) {
        if (file != null) {
            YamlValue.Mapping tree = new YamlReader(problems).file(file);
            YamlValue.Mapping over = new Environment(problems).read(environment);
            return tree == null ? null : tree.overlaidWith(over);
        }
        String whole = environment.getOrDefault(WHOLE_CONFIGURATION, "");
        return whole.isEmpty()
                ? new Environment(problems).read(environment)
                : new YamlReader(problems).text(whole, WHOLE_CONFIGURATION);
    }

    private SettingsResult result(YamlValue.@Nullable Mapping tree) {
        AgentSettings settings = null;
        if (tree != null) {
            YamlValue.Mapping given = LegacyKeys.moved(tree);
            settings =
                    settings(
                            Section.root(
                                    problems, NodeReader.completed(given), NodeSchema.schema()),
                            NodeReader.runsEtcd(given));
        }
        return settings == null || problems.hasErrors()
                ? new SettingsResult.Refused(problems.errors(), problems.warnings())
                : new SettingsResult.Loaded(settings, problems.warnings());
    }

    /// @param nodesEtcd whether the node has a managed etcd.
    private AgentSettings settings(Section root, boolean nodesEtcd) {
        String scope = keyPart(root, NodeSchema.SCOPE, "the name of the cluster");
        String name =
                keyPart(root, NodeSchema.NAME, "the name of this member, unique in the cluster");
        if (!name.matches("[ -~]{1,63}")) {
            root.warn(
                    NodeSchema.NAME,
                    "this member cannot be a synchronous standby, because PostgreSQL alters"
                            + " names that are longer than 63 bytes or contain non-ASCII characters");
        }
        if (!root.has(EtcdSchema.SECTION) && !root.has(EtcdSchema.OLDER_SECTION)) {
            for (String other : EtcdSchema.OTHER_STORES) {
                root.refuse(
                        other, "the only supported DCS is etcd with its v3 API; configure etcd3");
            }
        }
        root.refuse(NodeSchema.CITUS.name(), "remove the setting, or keep this cluster on Patroni");
        PostgresqlSettings postgresql = PostgresqlReader.read(root.section("postgresql"));
        String namespace = namespace(root);
        // An invalid name has been reported, so no agent starts with this placeholder.
        MemberName member = new MemberName(problems.hasError(NodeSchema.NAME.key()) ? "-" : name);
        RestSettings rest = RestReader.read(root.section("restapi"));
        Etcd3Settings etcd = EtcdReader.read(root);
        BootstrapSettings bootstrap = BootstrapReader.read(root);
        MemberTags tags = TagReader.read(root.section("tags"));
        WatchdogSettings watchdog = watchdog(root.section("watchdog"));
        Section own = root.section("tamada");
        TamadaSettings tamada = tamada(own, nodesEtcd, postgresql.dataDirectory());
        NodeValues features = NodeValues.read(own);
        own.warnAboutTheRest();
        AgentSettings settings =
                new AgentSettings(
                        scope,
                        namespace,
                        member,
                        site(root),
                        rest,
                        etcd,
                        bootstrap,
                        postgresql,
                        tags,
                        watchdog,
                        tamada,
                        CtlSettings.read(root.section("ctl")),
                        LogReader.read(root.section("log")),
                        features,
                        RotatedPasswords.NONE);
        if (settings.tamada().node() != null) {
            NodeReader.needsAddress(root.section("restapi"), settings.rest().connectAddress());
        }
        Addresses.warnAboutUnreachable(
                root.section("restapi"),
                settings.rest().listen().host(),
                settings.rest().connectAddress(),
                settings.etcd3().hosts());
        List<String> listensOn = settings.postgresql().listen().hosts();
        Addresses.warnAboutUnreachable(
                root.section("postgresql"),
                listensOn.isEmpty() ? "" : listensOn.getFirst(),
                settings.postgresql().connectAddress(),
                settings.etcd3().hosts());
        root.warnAboutTheRest();
        return RotatedPasswords.read(postgresql.dataDirectory()).applyTo(settings);
    }

    private static @Nullable String site(Section root) {
        String site = root.find(NodeSchema.SITE);
        return site == null || site.isBlank() ? null : site.strip();
    }

    /// Reads a name that becomes one part of a key in etcd.
    private static String keyPart(
            Section root, SettingDefinition<String> setting, String expected) {
        String text = root.required(setting, expected);
        YamlValue value = root.value(setting);
        if (value != null && text.indexOf('/') >= 0) {
            root.wrong(setting.name(), value, expected + ", without a slash");
        }
        return text;
    }

    /// Returns the namespace without repeated slashes and without slashes at its ends.
    static String namespace(Section root) {
        String text = root.get(NodeSchema.NAMESPACE);
        return text.replaceAll("/+", "/").replaceAll("^/|/$", "");
    }

    private static WatchdogSettings watchdog(Section section) {
        WatchdogSettings watchdog =
                new WatchdogSettings(
                        section.get(NodeSchema.WATCHDOG_MODE),
                        section.get(NodeSchema.WATCHDOG_DRIVER),
                        section.get(NodeSchema.WATCHDOG_DEVICE),
                        section.get(NodeSchema.WATCHDOG_SAFETY_MARGIN));
        section.warnAboutTheRest();
        return watchdog;
    }

    private static TamadaSettings tamada(Section section, boolean nodesEtcd, Path data) {
        var guard = section.get(TamadaSchema.GUARD);
        TamadaSettings.Node node = NodeReader.read(section, nodesEtcd);
        Section tuning = section.section("tuning");
        long memoryMb = ClusterSettings.megabytes(tuning.find(TamadaSchema.TUNING_MEMORY));
        tuning.warnAboutTheRest();
        return new TamadaSettings(
                guard,
                node,
                nodesEtcd && !Files.exists(NodeDirectory.of(data).begin()),
                NodePoolerSettings.read(section.section("pooler")),
                Objects.requireNonNullElse(
                        section.find(TamadaSchema.PLAIN_HEALTH_CHECKS), node != null),
                memoryMb,
                section.get(TamadaSchema.WITNESS));
    }
}
