package io.tamada.dcs.codec;

import io.tamada.core.cluster.ConfigChange;
import io.tamada.core.cluster.ConfigChange.Author;
import io.tamada.core.cluster.ConfigChange.ChangedSetting;
import io.tamada.dcs.kv.Bytes;
import io.tamada.platform.log.PasswordMask;
import io.tamada.platform.runtime.IsoTimestamp;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/// The value of the key `tamada/config_history`: the last changes of the dynamic configuration, and
/// what it was after the last of them. So a change that somebody has made past this tool is
/// noticed, and its content known, whoever looks next.
///
/// Everything in it is without secrets; a digest of the whole tells when only a secret has
/// changed.
///
/// @param changes the newest last.
/// @param digest of the configuration after the last change.
/// @param last that configuration without its secrets; null when it is too long to be kept.
public record ConfigHistory(List<ConfigChange> changes, String digest, @Nullable String last) {

    public static final int KEPT = 50;

    static final int MAX_SETTINGS = 20;
    static final int MAX_VALUE_LENGTH = 200;
    static final int MAX_CONFIGURATION_LENGTH = 16_384;
    private static final int MAX_AUTHOR_LENGTH = 120;

    public ConfigHistory {
        changes = List.copyOf(changes);
    }

    /// Whether the configuration is the one after the last change that is known.
    public boolean covers(String configuration) {
        return digest.equals(digestOf(configuration));
    }

    /// A history that begins with this configuration.
    public static ConfigHistory from(String configuration) {
        return new ConfigHistory(List.of(), digestOf(configuration), shown(configuration));
    }

    /// With one change more.
    ///
    /// @param before what it was; null for what this history says.
    /// @return this history, when nothing has changed.
    public ConfigHistory with(@Nullable String before, String after, Author author) {
        if (covers(after)) {
            return this;
        }
        ConfigChange change =
                new ConfigChange(
                        IsoTimestamp.utc(Instant.ofEpochMilli(author.atEpochMillis())),
                        words(author.by()),
                        words(author.how()),
                        settings(before == null ? last : before, after));
        List<ConfigChange> all = new ArrayList<>(changes);
        all.add(change);
        return new ConfigHistory(
                all.subList(Math.max(0, all.size() - KEPT), all.size()),
                digestOf(after),
                shown(after));
    }

    @SuppressWarnings("MixedMutabilityReturnType")
    private static List<ChangedSetting> settings(@Nullable String before, String after) {
        JsonNode old = before == null ? null : hidden(before);
        JsonNode fresh = hidden(after);
        if (old == null || fresh == null) {
            return List.of(new ChangedSetting("", null, null));
        }
        List<ChangedSetting> found = new ArrayList<>();
        ConfigDifferences.forEach(
                old,
                fresh,
                (path, from, to) ->
                        found.add(new ChangedSetting(shortened(path), value(from), value(to))));
        if (found.size() <= MAX_SETTINGS) {
            return found;
        }
        List<ChangedSetting> some = new ArrayList<>(found.subList(0, MAX_SETTINGS));
        some.add(new ChangedSetting("and " + (found.size() - MAX_SETTINGS) + " more", null, null));
        return some;
    }

    private static @Nullable String value(@Nullable JsonNode node) {
        if (node == null) {
            return null;
        }
        return shortened(DcsJson.text(node));
    }

    private static String shortened(String text) {
        return text.length() > MAX_VALUE_LENGTH ? text.substring(0, MAX_VALUE_LENGTH) + "…" : text;
    }

    private static String words(String text) {
        String printable = PasswordMask.forExport(text).replaceAll("\\p{Cntrl}", " ").strip();
        return printable.length() > MAX_AUTHOR_LENGTH
                ? printable.substring(0, MAX_AUTHOR_LENGTH)
                : printable;
    }

    private static @Nullable JsonNode hidden(String configuration) {
        JsonNode document = DcsJson.parse(Bytes.utf8(configuration));
        return document == null ? null : Secrets.hidden(document);
    }

    private static @Nullable String shown(String configuration) {
        JsonNode document = hidden(configuration);
        String text = document == null ? null : DcsJson.text(document);
        return text == null || text.length() > MAX_CONFIGURATION_LENGTH ? null : text;
    }

    /// The order of the settings does not count.
    private static String digestOf(String configuration) {
        JsonNode document = DcsJson.parse(Bytes.utf8(configuration));
        String text = document == null ? configuration : DcsJson.text(ordered(document));
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256")
                            .digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JVM has SHA-256", impossible);
        }
    }

    private static JsonNode ordered(JsonNode node) {
        return switch (node) {
            case ObjectNode object -> {
                ObjectNode copy = DcsJson.object();
                Secrets.sorted(object).forEach((name, value) -> copy.set(name, ordered(value)));
                yield copy;
            }
            case ArrayNode list -> {
                ArrayNode copy = DcsJson.array();
                list.forEach(item -> copy.add(ordered(item)));
                yield copy;
            }
            default -> node;
        };
    }

    public Bytes encode() {
        ObjectNode json = DcsJson.object();
        ArrayNode list = json.putArray("changes");
        for (ConfigChange change : changes) {
            ObjectNode one = list.addObject();
            one.put("at", change.at());
            one.put("by", change.by());
            one.put("how", change.how());
            ArrayNode settings = one.putArray("settings");
            for (ChangedSetting setting : change.settings()) {
                ArrayNode triple = settings.addArray();
                triple.add(setting.path());
                triple.add(setting.from());
                triple.add(setting.to());
            }
        }
        json.put("digest", digest);
        if (last != null) {
            json.put("last", last);
        }
        return DcsJson.write(json);
    }

    /// Null when the value is no history; a change that cannot be read is left out.
    public static @Nullable ConfigHistory decode(Bytes value) {
        ObjectNode json = DcsJson.parseObject(value);
        String digest = json == null ? null : DcsJson.scalar(json, "digest");
        if (json == null || (digest == null && !json.path("changes").isArray())) {
            return null;
        }
        List<ConfigChange> changes = new ArrayList<>();
        for (JsonNode one : json.path("changes")) {
            if (one instanceof ObjectNode object) {
                List<ChangedSetting> settings = new ArrayList<>();
                for (JsonNode triple : object.path("settings")) {
                    settings.add(
                            new ChangedSetting(
                                    triple.path(0).asString(""), text(triple, 1), text(triple, 2)));
                }
                changes.add(
                        new ConfigChange(
                                object.path("at").asString(""),
                                object.path("by").asString(""),
                                object.path("how").asString(""),
                                settings));
            }
        }
        return new ConfigHistory(
                changes, digest == null ? "" : digest, DcsJson.scalar(json, "last"));
    }

    private static @Nullable String text(JsonNode triple, int index) {
        JsonNode node = triple.path(index);
        return node.isMissingNode() || node instanceof NullNode ? null : node.asString("");
    }
}
