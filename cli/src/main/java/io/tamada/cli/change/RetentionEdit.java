package io.tamada.cli.change;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.platform.settings.RetentionSetting;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// What `tamada config edit` adds to a change of a retention period. An operator who applies a
/// short period with an unambiguous unit confirms it.
///
/// @param document the new configuration, with the confirmations.
/// @param messages say how the changed periods were read.
/// @param warnings do the same for periods below one hour.
record RetentionEdit(ObjectNode document, List<String> messages, List<String> warnings) {

    static RetentionEdit of(ObjectNode before, ObjectNode after) {
        ObjectNode document = after.deepCopy();
        List<String> messages = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        for (RetentionSetting setting : RetentionSetting.installed()) {
            SettingDefinition<Duration> confirmation = setting.confirmation();
            JsonNode written = node(after, setting.period());
            Duration time = values(after).find(setting.period());
            if (node(before, confirmation).equals(node(after, confirmation))) {
                if (written.equals(node(before, setting.period()))) {
                    continue;
                }
                if (document.at(pointer(confirmation.section())) instanceof ObjectNode section) {
                    section.remove(confirmation.name());
                    if (time != null
                            && RetentionSetting.needsConfirmation(time)
                            && !RetentionSetting.isAmbiguous(written.asString(""))) {
                        section.set(confirmation.name(), written);
                    }
                }
            }
            if (time == null) {
                continue;
            }
            String reading =
                    "%s is read as %s."
                            .formatted(setting.period().key(), RetentionSetting.inWords(time));
            if (RetentionSetting.needsConfirmation(time)) {
                warnings.add(
                        Objects.requireNonNullElse(
                                setting.problem(values(document)),
                                reading + " Backups will be deleted after that time."));
            } else {
                messages.add(reading);
            }
        }
        return new RetentionEdit(document, messages, warnings);
    }

    private static SettingValues values(ObjectNode document) {
        return ClusterConfigCodec.values(ClusterConfig.DEFAULTS.withJson(document.toString()));
    }

    private static JsonNode node(ObjectNode document, SettingDefinition<?> setting) {
        return document.at(pointer(setting.key()));
    }

    private static String pointer(String key) {
        return "/" + key.replace('.', '/');
    }
}
