package io.tamada.dcs.codec;

import io.tamada.core.cluster.ConfigChange;
import io.tamada.dcs.kv.Bytes;
import io.tamada.platform.log.PasswordMask;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingsSchema;
import java.net.URL;
import java.util.Locale;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// Redacts what leaves the cluster: report archives, events and webhooks.
///
/// [Secrets] looks for known words, which is not enough here, because a command or a URL can carry
/// a credential in any form. This filter omits the whole value of commands, callbacks, URLs,
/// connection strings, and settings whose meaning Tamada does not know.
public final class ExportFilter {

    /// Settings that hold a command or a connection string.
    private static final Pattern COMMAND = Pattern.compile("(command|cmd|conninfo|script)(\\.|$)");

    /// Hooks, and settings that hold a credential. Everything below them is omitted too.
    private static final Pattern SENSITIVE_SETTING =
            Pattern.compile(
                    "(^|\\.)(callbacks|before_stop|pre_promote|post_bootstrap|post_init|webhooks"
                            + "|auth|https?_extra_headers|static_fields)(\\.|$)"
                            + "|(key|pwd|[._-]pass)(\\.|$)");

    /// The optional suffix of `parameters`, `pg_hba` and `pg_ident`.
    private static final String ROLE = "(_primary|_replica|_standby_leader)?";

    /// A subsection of `postgresql` or `bootstrap` that is not listed here belongs to a user's
    /// script, and its values are passed to that script as options.
    private static final Pattern SCRIPT_OPTION =
            Pattern.compile(
                    "(^|\\.)postgresql\\.(?!(parameters"
                            + ROLE
                            + "|recovery_conf|authentication|basebackup"
                            + "|bin_name)\\.)[^.]+\\."
                            + "|^bootstrap\\.(?!(dcs|initdb|users)\\.)[^.]+\\.");

    /// The parameters of PostgreSQL itself have no dot in their names.
    private static final Pattern SERVER_PARAMETER =
            Pattern.compile("\\.parameters" + ROLE + "\\.[^.]+$");

    private static final Pattern EXTENSION_PARAMETER =
            Pattern.compile("\\.parameters" + ROLE + "\\.[^.]+\\.");

    /// A short number with an optional unit, or a Boolean value.
    private static final Pattern MEASURE =
            Pattern.compile("(?i)-?[0-9.]{1,5} ?(|[kmgt]?b|[mu]?s|min|h|d)|on|off|true|false");

    private static final Pattern ACCESS_RULES =
            Pattern.compile("(^|\\.)pg_(hba|ident)" + ROLE + "$");
    private static final Pattern AUTHENTICATION_OPTIONS = Pattern.compile("(?s)=.*");
    private static final Pattern FREE_TEXT = Pattern.compile("[\\s=]");

    /// The places where PostgreSQL, and the events of earlier releases, quote a command.
    private static final Pattern QUOTED_COMMAND =
            Pattern.compile(
                    "(?i)(command was: |(?:_command|conninfo)\"? ?(?:changed to|from|=|:)? "
                            + "(?=[\"']|unset to))[^\\n]*+");

    private static final Pattern URL = Pattern.compile("://([^\\s\"'<>]++)");

    /// The addresses that members publish, which a report needs.
    private static final Pattern MEMBER_URL =
            Pattern.compile("[\\w.:\\[\\]-]+:[0-9]+(/(patroni|postgres)?)?[),.;:]*");

    private ExportFilter() {}

    /// A node's configuration, or the dynamic configuration, with sensitive values omitted.
    ///
    /// @param omitted receives each value that was omitted.
    public static JsonNode configuration(JsonNode document, Consumer<String> omitted) {
        return Secrets.hidden(filter("", document, ExportFilter::isSensitive, omitted));
    }

    /// A message or a part of a log, without quoted commands, URLs and passwords.
    public static String text(String text) {
        String withoutCommands = QUOTED_COMMAND.matcher(text).replaceAll("$1" + Secrets.HIDDEN);
        return PasswordMask.forExport(
                URL.matcher(withoutCommands)
                        .replaceAll(url ->
                                MEMBER_URL.matcher(url.group(1)).matches()
                                        ? "$0"
                                        : "://" + Secrets.HIDDEN));
    }

    /// A JSON document other than a configuration, without commands and secrets. A field that is
    /// named just `command` is one of Tamada's own, and is treated as ordinary text.
    ///
    /// @param mask is applied to each remaining string, after [#text].
    public static JsonNode document(JsonNode document, UnaryOperator<String> mask) {
        return Secrets.hidden(
                document,
                name -> Secrets.isSecretName(name) || (isCommand(name) && !name.equals("command")),
                value -> mask.apply(text(value)));
    }

    private static boolean isCommand(String setting) {
        return COMMAND.matcher(setting).find();
    }

    /// Describes the change of one setting for an event.
    public static String change(ConfigChange.ChangedSetting setting) {
        String from = value(setting.path(), setting.from());
        String to = value(setting.path(), setting.to());
        if (!from.equals(Secrets.HIDDEN) && !to.equals(Secrets.HIDDEN)) {
            return "%s from %s to %s".formatted(setting.path(), from, to);
        }
        if (setting.to() == null) {
            return setting.path() + " was removed";
        }
        return setting.path() + (setting.from() == null ? " was set" : " was changed");
    }

    /// The history truncates long values. Such a value is not valid JSON, and is omitted.
    private static String value(String path, @Nullable String json) {
        if (json == null) {
            return "unset";
        }
        JsonNode parsed = DcsJson.parse(Bytes.utf8(json));
        JsonNode shown =
                parsed == null ? null : filter(path, parsed, ExportFilter::isSensitive, _ -> {});
        return shown == null || Secrets.HIDDEN.equals(shown.stringValue(null))
                ? Secrets.HIDDEN
                : DcsJson.text(shown);
    }

    /// @param isOmitted receives the name of a setting in lower case, and its value.
    static JsonNode filter(
            String path,
            JsonNode node,
            BiPredicate<String, String> isOmitted,
            Consumer<String> omitted) {
        if (node instanceof ObjectNode object) {
            ObjectNode copy = DcsJson.object();
            for (var entry : object.properties()) {
                String below = path.isEmpty() ? entry.getKey() : path + "." + entry.getKey();
                copy.set(entry.getKey(), filter(below, entry.getValue(), isOmitted, omitted));
            }
            return copy;
        }
        if (node instanceof ArrayNode list) {
            ArrayNode copy = DcsJson.array();
            list.forEach(item -> copy.add(filter(path, item, isOmitted, omitted)));
            return copy;
        }
        if (node.isNull() || node.isBoolean()) {
            return node;
        }
        String setting = path.toLowerCase(Locale.ROOT);
        if (ACCESS_RULES.matcher(setting).find()) {
            Matcher options = AUTHENTICATION_OPTIONS.matcher(node.asString(""));
            return new StringNode(options.replaceFirst("=" + Secrets.HIDDEN));
        }
        if (isOmitted.test(setting, node.asString(""))) {
            omitted.accept(node.asString(""));
            return new StringNode(Secrets.HIDDEN);
        }
        return node;
    }

    private static boolean isDeclaredSecret(String key) {
        SettingDefinition<?> setting = SettingsSchema.ofFeatures(SettingScope.NODE).setting(key);
        return setting != null && setting.isSecret();
    }

    static boolean mayHoldCredential(String setting, String value) {
        return isCommand(setting)
                || isDeclaredSecret(setting)
                || SENSITIVE_SETTING.matcher(setting).find()
                || SCRIPT_OPTION.matcher(setting).find()
                || Secrets.isSecretName(setting.substring(setting.lastIndexOf('.') + 1))
                || (EXTENSION_PARAMETER.matcher(setting).find()
                        && !MEASURE.matcher(value).matches());
    }

    private static boolean isSensitive(String setting, String value) {
        boolean isParameter =
                EXTENSION_PARAMETER.matcher(setting).find()
                        || SERVER_PARAMETER.matcher(setting).find();
        return mayHoldCredential(setting, value)
                || value.contains("://")
                || (!isParameter && FREE_TEXT.matcher(value).find());
    }
}
