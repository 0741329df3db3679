package io.tamada.node.etcd;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Set;

/// Extracts the reason why etcd exited from its JSON log lines. The last line is often not the one
/// that gives the reason.
final class EtcdExitReason {

    private static final Set<String> SEVERE = Set.of("fatal", "panic", "error", "dpanic");
    private static final ObjectMapper JSON = new ObjectMapper();

    private EtcdExitReason() {}

    static String of(List<String> printed) {
        for (String line : printed.reversed()) {
            String reason = reason(line);
            if (!reason.isEmpty()) {
                return reason;
            }
        }
        String last = printed.getLast().strip();
        return last.startsWith("{") && last.endsWith("}")
                ? "it has logged no error, so it was probably killed"
                : last;
    }

    private static String reason(String line) {
        try {
            JsonNode entry = line.startsWith("{") ? JSON.readTree(line) : null;
            if (entry == null || !SEVERE.contains(entry.path("level").asText())) {
                return "";
            }
            String error = entry.path("error").asText();
            return entry.path("msg").asText() + (error.isEmpty() ? "" : ": " + error);
        } catch (JsonProcessingException torn) {
            return "";
        }
    }
}
