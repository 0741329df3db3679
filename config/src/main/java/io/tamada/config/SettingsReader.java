package io.tamada.config;

import io.tamada.core.fencing.FencingStatus.Mode;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The way from a Patroni YAML file and the environment to [AgentSettings].
public final class SettingsReader {

    /// The whole configuration as YAML in one variable; counts only when no file is named, and
    /// then instead of every other variable.
    private static final String WHOLE_CONFIGURATION = "PATRONI_CONFIGURATION";

    private static final List<String> KNOWN_TAGS =
            List.of(
                    "nofailover",
                    "noloadbalance",
                    "clonefrom",
                    "nosync",
                    "nostream",
                    "failover_priority",
                    "sync_priority",
                    "replicatefrom");

    private final Problems problems = new Problems();

    private SettingsReader() {}

    /// Reads a file, or a directory of files, with the environment laid over it.
    public static SettingsResult read(Path file, Map<String, String> environment) {
        SettingsReader reader = new SettingsReader();
        YamlValue.Mapping tree = new YamlReader(reader.problems).file(file);
        YamlValue.Mapping over = new Environment(reader.problems).read(environment);
        return reader.result(tree == null ? null : tree.overlaidWith(over));
    }

    /// Reads the environment alone, as Patroni does when it is started without a file.
    public static SettingsResult read(Map<String, String> environment) {
        SettingsReader reader = new SettingsReader();
        String whole = environment.getOrDefault(WHOLE_CONFIGURATION, "");
        YamlValue.Mapping tree =
                whole.isEmpty()
                        ? new Environment(reader.problems).read(environment)
                        : new YamlReader(reader.problems).text(whole, WHOLE_CONFIGURATION);
        return reader.result(tree);
    }

    private SettingsResult result(YamlValue.@Nullable Mapping tree) {
        AgentSettings settings = null;
        if (tree != null) {
            YamlValue.Mapping given = OlderForms.moved(tree);
            settings =
                    settings(
                            new Section(problems, "", NodeReader.completed(given)),
                            NodeReader.runsEtcd(given));
        }
        return settings == null || problems.hasErrors()
                ? new SettingsResult.Refused(problems.errors(), problems.warnings())
                : new SettingsResult.Loaded(settings, problems.warnings());
    }

    /// @param nodesEtcd whether etcd is the nodes' own.
    private AgentSettings settings(Section root, boolean nodesEtcd) {
        String scope = keyPart(root, "scope", "the name of the cluster");
        String name = keyPart(root, "name", "the name of this member, unique in the cluster");
        if (!name.matches("[ -~]{1,63}")) {
            root.warn(
                    "name",
                    "this member cannot be a synchronous standby: PostgreSQL changes names of more than"
                            + " 63 bytes or of other characters than those of ASCII");
        }
        if (root.value("etcd3") == null && root.value(EtcdReader.OLDER_NAME) == null) {
            for (String other : EtcdReader.OTHER_STORES) {
                root.refuse(other, "the only store is etcd with its v3 API, see etcd3");
            }
        } else {
            root.ignore(EtcdReader.OTHER_STORES.toArray(String[]::new));
        }
        // The number of threads is no setting here.
        root.ignore("thread_pool_size", "thread_stack_size");
        root.refuse("citus", "remove it, or keep this cluster on Patroni");
        PostgresqlSettings postgresql = PostgresqlReader.read(root.section("postgresql"));
        Section tamada = root.section("tamada");
        NodeValues features = NodeValues.read(tamada);
        AgentSettings settings =
                new AgentSettings(
                        scope,
                        namespace(root),
                        // A wrong one was reported, and no agent starts with it.
                        new MemberName(problems.hasError("name") ? "-" : name),
                        RestReader.read(root.section("restapi")),
                        EtcdReader.read(root),
                        BootstrapReader.read(root),
                        postgresql,
                        tags(root.section("tags")),
                        watchdog(root.section("watchdog")),
                        tamada(tamada, nodesEtcd, postgresql.dataDirectory()),
                        CtlSettings.read(root.section("ctl")),
                        LogReader.read(root.section("log")),
                        features);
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
        return settings;
    }

    /// A text that becomes one part of a key in the store.
    private static String keyPart(Section root, String key, String expected) {
        String text = root.requiredText(key, expected);
        YamlValue value = root.value(key);
        if (value != null && text.indexOf('/') >= 0) {
            root.wrong(key, value, expected + ", without a slash");
        }
        return text;
    }

    /// `/service` by default; repeated slashes collapse.
    static String namespace(Section root) {
        String text = root.word("namespace", "service");
        return text.replaceAll("/+", "/").replaceAll("^/|/$", "");
    }

    private MemberTags tags(Section section) {
        SortedMap<String, Object> tags = new TreeMap<>();
        for (String name : List.of("nofailover", "noloadbalance", "clonefrom", "nosync")) {
            tagFlag(section, name, tags);
        }
        tagFlag(section, "nostream", tags);
        for (String name : List.of("failover_priority", "sync_priority")) {
            // Checked only: it is published as it is written, a text where it is quoted.
            long _ = section.number(name, 1, Integer.MIN_VALUE, Integer.MAX_VALUE);
        }
        String source = section.word("replicatefrom");
        if (source != null) {
            tags.put("replicatefrom", source);
        }
        for (Map.Entry<String, YamlValue> entry : section.tree().entries().entrySet()) {
            Object plain = YamlValue.plain(entry.getValue());
            if (!(entry.getValue() instanceof YamlValue.Scalar)) {
                section.wrong(entry.getKey(), entry.getValue(), "a single value");
            } else if (plain != null) {
                tags.putIfAbsent(entry.getKey(), plain);
                warnAboutTag(section, entry.getKey());
            }
        }
        conflict(
                section,
                tags,
                "nofailover",
                "failover_priority",
                new MemberTags(tags).failoverPriority() <= 0);
        conflict(
                section, tags, "nosync", "sync_priority", new MemberTags(tags).syncPriority() <= 0);
        for (String name : List.of("clonefrom", "noloadbalance", "nostream")) {
            // Patroni publishes only what is set.
            tags.remove(name, false);
        }
        return new MemberTags(tags);
    }

    /// Tags of the user's own are welcome; one that is nearly a known one restricts nothing.
    private static void warnAboutTag(Section section, String name) {
        for (String known : KNOWN_TAGS) {
            if (!KNOWN_TAGS.contains(name) && NearestKey.isAlike(name, known)) {
                section.warn(
                        name,
                        "a tag of your own, which restricts nothing; nearest known tag: "
                                + section.key(known));
                return;
            }
        }
    }

    /// A flag that forbids and a priority that says the same by zero: where both are given the flag
    /// decides, and is published even if it is off.
    private static void conflict(
            Section section,
            SortedMap<String, Object> tags,
            String flag,
            String priority,
            boolean neverByPriority) {
        YamlValue value = section.value(priority);
        if (value == null) {
            tags.remove(flag, false);
        } else if (tags.get(flag) instanceof Boolean never && never != neverByPriority) {
            section.warn(
                    priority,
                    "Conflicting configuration between %s: %s and %s: %s. Defaulting to %s: %s"
                            .formatted(
                                    flag,
                                    python(never),
                                    priority,
                                    tags.get(priority),
                                    flag,
                                    python(never)));
        }
    }

    /// As Patroni's log has it, for those who look for the line.
    private static String python(boolean flag) {
        return flag ? "True" : "False";
    }

    private static void tagFlag(Section section, String name, SortedMap<String, Object> tags) {
        Boolean flag = section.flag(name);
        if (flag != null) {
            tags.put(name, flag);
        }
    }

    private static WatchdogSettings watchdog(Section section) {
        WatchdogSettings watchdog =
                new WatchdogSettings(
                        watchdogMode(section),
                        section.choice("driver", "default", "default", "testing").equals("testing")
                                ? WatchdogSettings.Driver.TESTING
                                : WatchdogSettings.Driver.DEFAULT,
                        section.word("device", "/dev/watchdog"),
                        section.integer("safety_margin", 5, -1, Integer.MAX_VALUE));
        section.warnAboutTheRest();
        return watchdog;
    }

    /// Patroni takes other words for it, too.
    private static Mode watchdogMode(Section section) {
        return switch (section.choice(
                "mode",
                "automatic",
                "off",
                "automatic",
                "required",
                "auto",
                "require",
                "disable",
                "disabled")) {
            case "off", "disable", "disabled" -> Mode.OFF;
            case "required", "require" -> Mode.REQUIRED;
            default -> Mode.AUTOMATIC;
        };
    }

    private static TamadaSettings tamada(Section section, boolean nodesEtcd, Path data) {
        TamadaSettings tamada =
                new TamadaSettings(
                        guardMode(section),
                        NodeReader.read(section, nodesEtcd),
                        nodesEtcd && !Files.exists(NodeDirectory.of(data).begin()),
                        Webhook.read(section.section("webhooks")),
                        PoolerSettings.read(section.section("pooler")));
        section.warnAboutTheRest();
        return tamada;
    }

    private static Mode guardMode(Section section) {
        return switch (section.choice("guard", "automatic", "off", "automatic", "required")) {
            case "off" -> Mode.OFF;
            case "required" -> Mode.REQUIRED;
            default -> Mode.AUTOMATIC;
        };
    }
}
