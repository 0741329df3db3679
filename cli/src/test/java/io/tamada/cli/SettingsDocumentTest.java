package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.NodeSchema;
import io.tamada.features.api.ReferencePages;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingsSchema;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Generates `docs/reference/settings.md` from the settings schema. The test is in this module
/// because all features are on its class path. To update the page, run:
///
///     ./tamada test SettingsDocumentTest -Dtamada.settings.write=true
class SettingsDocumentTest {

    private static final String WRITE = "tamada.settings.write";

    private static final String INTRODUCTION =
            """
            # Settings

            This page lists every setting of [a node's file](#a-nodes-file) and of
            [the dynamic configuration](#the-dynamic-configuration). [Configuration](../how-to/configure.md) explains how to check
            and change them. [Environment variables](variables.md) lists the variables by name.

            A key is a path through nested mappings: `restapi.listen` is the key `listen` in the mapping `restapi`. An asterisk
            stands for a name that you choose, or for an item of a list.

            | type | accepted values |
            |---|---|
            | Boolean | `true`, `false`, `on`, `off`, `yes`, `no`, `1` or `0` |
            | duration | a number of seconds, or a value with units, such as `500ms`, `1min`, `1h30m` or `2d` |
            | size | a number of bytes, or a value with one of the units `B`, `kB`, `MB`, `GB` and `TB` |
            | secret text | text that Tamada never shows in a message, a log or a report |

            This page is generated from the settings schema by `SettingsDocumentTest`. Do not edit it by hand.
            """;

    private static final String NODE_FILE =
            """

            ## A node's file

            An environment variable overrides the file. An empty variable is ignored. The column "takes effect" has these values:

            - **reload**: after `tamada config reload` or SIGHUP.
            - **restart**: after a restart of the agent. A reload logs that the change is pending.
            - **bootstrap**: when a new cluster is created.
            - **next command**: when a `tamada` command next reads the file.
            - **never**: Tamada knows the key only because Patroni has it.
            """;

    private static final String DYNAMIC_CONFIGURATION =
            """

            ## The dynamic configuration

            These settings are stored in etcd and apply to all members. Change them with `tamada config edit` or `PATCH /config`.
            A change takes effect without a reload or a restart of the agents.

            A **protected** setting can be changed over the REST API only with a password or a client certificate. Every mapping
            directly under `postgresql` is also protected, except `parameters`. `GET /config` shows all values without
            authentication, so do not store credentials here.
            """;

    @Test
    void theReferencePageIsUpToDate() throws IOException {
        String wanted =
                INTRODUCTION
                        + NODE_FILE
                        + tables(NodeSchema.schema())
                        + DYNAMIC_CONFIGURATION
                        + tables(ClusterSettings.schema());
        ReferencePages.check(
                ReferencePages.root().resolve("docs/reference/settings.md"), wanted, WRITE);
    }

    @Test
    void everyDescriptionConsistsOfSentences() {
        for (SettingsSchema schema : List.of(NodeSchema.schema(), ClusterSettings.schema())) {
            assertThat(schema.settings())
                    .allSatisfy(setting ->
                            assertThat(setting.description())
                                    .as(setting.key())
                                    .matches("[A-Z][^|]+\\."));
        }
    }

    /// Returns one table for each top-level section, with its settings in alphabetical order.
    private static String tables(SettingsSchema schema) {
        Map<String, List<SettingDefinition<?>>> sections = new TreeMap<>();
        for (SettingDefinition<?> setting : schema.settings()) {
            String first = setting.key().split("\\.", -1)[0];
            sections.computeIfAbsent(
                            schema.settingsAt(first).size() > 1 ? first : "",
                            _ -> new ArrayList<>())
                    .add(setting);
        }
        StringBuilder text = new StringBuilder();
        sections.forEach((section, settings) -> {
            boolean inFile = settings.getFirst().scope() == SettingScope.NODE;
            text.append("\n### ").append(section.isEmpty() ? "Top level" : code(section));
            text.append(inFile ? " in the file" : " in the dynamic configuration");
            text.append("\n\n| key | type | default | ");
            text.append(inFile ? "variable | takes effect" : "takes effect | protected");
            text.append(" | description |\n|---|---|---|---|---|---|\n");
            settings.sort(Comparator.comparing(SettingDefinition::key));
            settings.forEach(setting -> text.append(row(schema, setting)));
        });
        return text.toString();
    }

    private static String row(SettingsSchema schema, SettingDefinition<?> setting) {
        boolean inFile = setting.scope() == SettingScope.NODE;
        SettingDefinition<?> parent = schema.setting(setting.section());
        boolean isProtected = setting.isProtected() || (parent != null && parent.isProtected());
        String effect =
                switch (setting.effect()) {
                    case RELOAD -> inFile ? "reload" : "immediately";
                    case RESTART -> "restart";
                    case BOOTSTRAP -> "bootstrap";
                    case COMMAND -> "next command";
                    case NONE -> "never";
                };
        return "| %s | %s | %s | %s | %s | %s |\n"
                .formatted(
                        code(setting.key()),
                        setting.isSecret() ? "secret text" : type(setting.type()),
                        defaultValue(setting),
                        inFile ? codes(setting.variables()) : effect,
                        inFile ? effect : isProtected ? "yes" : "",
                        setting.description());
    }

    private static String type(SettingType<?> type) {
        return switch (type) {
            case SettingType.BooleanType _ -> "Boolean";
            case SettingType.TextType _, SettingType.NameType _ -> "text";
            case SettingType.CheckedTextType text -> text.label();
            case SettingType.TextListType _ -> "list of strings";
            case SettingType.JsonListType list -> list.label();
            case SettingType.CheckedNamesType names -> names.label();
            case SettingType.DurationType(boolean zero) -> zero ? "duration" : "duration above 0";
            case SettingType.SizeType _ -> "size";
            case SettingType.IntegerType(int minimum, int maximum) ->
                    maximum < Integer.MAX_VALUE
                            ? "integer, " + minimum + " to " + maximum
                            : minimum > Integer.MIN_VALUE
                                    ? "integer, at least " + minimum
                                    : "integer";
            case SettingType.ChoiceType<?> choice -> codes(choice.words().keySet());
            case SettingType.CustomType<?> custom -> custom.label();
        };
    }

    private static String defaultValue(SettingDefinition<?> setting) {
        return switch (setting.defaultValue()) {
            case null -> setting.defaultText() == null ? "" : setting.defaultText();
            case Object value when setting.type() instanceof SettingType.ChoiceType<?> choice ->
                    code(choice.label(value));
            case Duration time ->
                    code(
                            time.toMillisPart() == 0
                                    ? time.toSeconds() + "s"
                                    : time.toMillis() + "ms");
            case Enum<?> constant -> code(constant.name().toLowerCase(Locale.ROOT));
            case Object value -> code(value.toString());
        };
    }

    private static String codes(Collection<String> words) {
        return words.stream().map(SettingsDocumentTest::code).collect(Collectors.joining(", "));
    }

    private static String code(String text) {
        return "`" + text + "`";
    }
}
