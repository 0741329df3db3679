package io.tamada.dcs.codec;

import io.tamada.core.cluster.ConfigChange;
import io.tamada.core.cluster.ConfigChange.ChangedSetting;
import io.tamada.dcs.kv.Bytes;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Redacts the settings that an account below the role `admin` reads.
///
/// Like [ExportFilter], it omits the whole value of a command, because that can carry a credential
/// in any form. It keeps URLs and other text, with their passwords masked, because the commands of
/// a viewer need settings such as the location of the backup repository.
public final class ViewerFilter {

    /// These sections have no commands, but names that users choose, such as a slot `monkey`.
    private static final Pattern OWN_SECTIONS = Pattern.compile("(slots|tamada)\\.");

    private ViewerFilter() {}

    public static JsonNode configuration(JsonNode document) {
        return Secrets.hidden(filter("", document));
    }

    private static JsonNode filter(String path, JsonNode node) {
        return ExportFilter.filter(
                path,
                node,
                (setting, value) ->
                        !OWN_SECTIONS.matcher(setting).lookingAt()
                                && ExportFilter.mayHoldCredential(setting, value),
                _ -> {});
    }

    public static ConfigHistory history(ConfigHistory history) {
        return new ConfigHistory(
                history.changes().stream().map(ViewerFilter::change).toList(),
                history.digest(),
                null);
    }

    private static ConfigChange change(ConfigChange change) {
        return new ConfigChange(
                change.at(),
                change.by(),
                change.how(),
                change.settings().stream()
                        .map(it ->
                                new ChangedSetting(
                                        it.path(),
                                        value(it.path(), it.from()),
                                        value(it.path(), it.to())))
                        .toList());
    }

    /// A value that the history has truncated cannot be examined, and is omitted.
    private static @Nullable String value(String path, @Nullable String json) {
        if (json == null) {
            return null;
        }
        JsonNode parsed = DcsJson.parse(Bytes.utf8(json));
        return parsed == null ? '"' + Secrets.HIDDEN + '"' : DcsJson.text(filter(path, parsed));
    }

    /// Redacts the parameters of an operation. Its field `settings` has parameters of PostgreSQL.
    public static JsonNode operationParameters(JsonNode parameters) {
        return parameters instanceof ObjectNode object && object.has("settings")
                ? object.deepCopy()
                        .set(
                                "settings",
                                Secrets.hidden(
                                        filter("postgresql.parameters", object.get("settings"))))
                : parameters;
    }
}
