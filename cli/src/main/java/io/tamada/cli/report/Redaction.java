package io.tamada.cli.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.agent.settings.YamlDocument;
import io.tamada.dcs.codec.Secrets;
import java.util.List;
import java.util.Map;

/// Takes secrets out of what goes into a report.
final class Redaction {

    private Redaction() {}

    /// A node's file as JSON. Comments go, as do webhooks, whose URLs are secrets, and extra
    /// headers.
    static String configuration(String yaml) {
        if (!(YamlDocument.parse(yaml, "the file")
                instanceof YamlDocument.Result.Read(Map<?, ?> value))) {
            return "It is not valid YAML.\n";
        }
        JsonNode tree = new ObjectMapper().valueToTree(value);
        // Patroni's older form of restapi.authentication is `auth: USER:PASSWORD`.
        for (String name :
                List.of("webhooks", "auth", "http_extra_headers", "https_extra_headers")) {
            tree.findParents(name).forEach(parent -> ((ObjectNode) parent).put(name, "***"));
        }
        return Secrets.hidden(tree).toPrettyString();
    }

    /// JSON stays JSON.
    static String text(String text) {
        try {
            JsonNode tree =
                    new ObjectMapper()
                            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                            .readTree(text);
            return Secrets.hidden(tree).toPrettyString();
        } catch (JsonProcessingException plain) {
            return Secrets.hidden(text);
        }
    }
}
