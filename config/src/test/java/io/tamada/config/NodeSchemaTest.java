package io.tamada.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.codec.ExportFilter;
import io.tamada.platform.json.Json;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingEffect;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingsSchema;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.node.ObjectNode;

/// Checks that the readers and [SettingsChange] do what the schema says about each setting.
class NodeSchemaTest {

    /// A file in which no setting is without effect because another setting is missing.
    private static final String FILE =
            """
            {"scope": "shop", "name": "a",
             "restapi": {"listen": "127.0.0.1:8008", "certfile": "c", "cafile": "ca",
                         "authentication": {"username": "u", "password": "p"}},
             "etcd3": {"host": "127.0.0.1", "username": "u", "cert": "c"},
             "postgresql": {"listen": "127.0.0.1", "data_dir": "d", "own": {"command": "c"},
                            "authentication": {"replication": {"username": "r"}}},
             "tamada": {"node": {"secret": "0123456789abcdef"}}}
            """;

    private static final String TEXT = Base64.getEncoder().encodeToString(new byte[24]);

    /// Values for the settings that do not accept every value of their type.
    private static final Map<String, Object> SAMPLES =
            Map.ofEntries(
                    Map.entry("etcd3.url", "http://127.0.0.2"),
                    Map.entry("etcd3.proxy", "http://127.0.0.2"),
                    Map.entry("etcd3.hosts", "127.0.0.2"),
                    Map.entry("postgresql.basebackup", List.of("verbose")),
                    Map.entry("postgresql.callbacks", Map.of("on_start", "c")),
                    Map.entry("log.format", "%(message)s"),
                    Map.entry("log.mode", "0600"),
                    Map.entry("tamada.plain_health_checks", false),
                    Map.entry("tamada.tuning.memory", "4GB"),
                    Map.entry("log.file_size", 7));

    /// These are overridden by other settings of the file, or accept only their default.
    private static final List<String> WITHOUT_EFFECT =
            List.of("etcd", "restapi.auth", "postgresql.bin_name.postgres");

    @Test
    void aReloadNoticesEveryChangeAndKnowsWhetherItNeedsARestart() throws JacksonException {
        AgentSettings running = SettingsText.loaded(FILE);
        for (SettingDefinition<?> setting : NodeSchema.schema().settings()) {
            boolean needsRestart = setting.effect() == SettingEffect.RESTART;
            if ((needsRestart || setting.effect() == SettingEffect.RELOAD)
                    && !WITHOUT_EFFECT.contains(setting.key())) {
                String file = fileWith(setting, sample(setting)).toString();
                SettingsChange change = running.reload(SettingsText.loaded(file));

                assertThat(change.changed()).as(setting.key()).isNotEmpty();
                assertThat(!change.needRestart().isEmpty())
                        .as(setting.key())
                        .isEqualTo(needsRestart);
            }
        }
    }

    @Test
    void aReportOmitsEverySecret() throws JacksonException {
        for (SettingDefinition<?> setting : NodeSchema.schema().settings()) {
            if (setting.isSecret()) {
                assertThat(ExportFilter.configuration(fileWith(setting, TEXT), _ -> {}).toString())
                        .as(setting.key())
                        .doesNotContain(TEXT);
            }
        }
    }

    private static ObjectNode fileWith(SettingDefinition<?> setting, Object value)
            throws JacksonException {
        ObjectNode file = (ObjectNode) Json.MAPPER.readTree(FILE);
        List<String> path =
                List.of(setting.key().replace(SettingsSchema.ANY_NAME, "own").split("\\.", -1));
        ObjectNode section = file;
        for (String name : path.subList(0, path.size() - 1)) {
            section = section.withObjectProperty(name);
        }
        section.set(path.getLast(), Json.MAPPER.valueToTree(value));
        return file;
    }

    /// Returns a valid value that differs from the default.
    private static Object sample(SettingDefinition<?> setting) {
        Object special = SAMPLES.get(setting.key());
        if (special != null) {
            return special;
        }
        return switch (setting.type()) {
            case SettingType.BooleanType _ -> !Boolean.TRUE.equals(setting.defaultValue());
            case SettingType.TextType _, SettingType.NameType _, SettingType.CheckedTextType _ ->
                    TEXT;
            case SettingType.TextListType _,
                    SettingType.CheckedNamesType _,
                    SettingType.JsonListType _ ->
                    List.of("other");
            case SettingType.IntegerType _, SettingType.DurationType _, SettingType.SizeType _ -> 7;
            case SettingType.ChoiceType<?> choice ->
                    choice.words().entrySet().stream()
                            .filter(word -> !word.getValue().equals(setting.defaultValue()))
                            .findFirst()
                            .orElseThrow()
                            .getKey();
            case SettingType.CustomType<?> custom ->
                    custom.equals(SettingType.MAPPING) ? Map.of("other", "ERROR") : "127.0.0.2:7";
        };
    }
}
