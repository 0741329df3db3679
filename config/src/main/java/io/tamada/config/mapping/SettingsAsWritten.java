package io.tamada.config.mapping;

import io.tamada.config.UnsupportedCheck;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.codec.Warnings;
import io.tamada.dcs.kv.Bytes;
import io.tamada.platform.json.BoundedJson;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A parsed dynamic configuration, with errors for the settings that no agent would use as written.
///
/// @param config null if the text is not a JSON object, or is too large.
/// @param errors a message for each of those settings.
public record SettingsAsWritten(@Nullable ClusterConfig config, List<String> errors) {

    private record Wrong(List<String> errors) implements Warnings {

        @Override
        public void warn(String message) {
            errors.add(message);
        }

        @Override
        public void wrong(
                String document, String setting, String found, String expected, String instead) {
            errors.add("%s is %s, expected %s".formatted(setting, found, expected));
        }
    }

    public static SettingsAsWritten of(String json) {
        int limit = BoundedJson.MAX_TOKENS;
        if (BoundedJson.countTokens(new StringReader(json), limit) > limit) {
            return new SettingsAsWritten(
                    null,
                    List.of(
                            "the configuration has more than %d JSON tokens, so the agents could not read it"
                                    .formatted(limit)));
        }
        List<String> errors = new ArrayList<>();
        ClusterConfig config = ClusterConfigCodec.decode(Bytes.utf8(json), new Wrong(errors));
        if (config == null) {
            errors.add("the configuration is not a JSON object");
        }
        errors.addAll(UnsupportedCheck.in(json));
        return new SettingsAsWritten(config, List.copyOf(errors));
    }
}
