package io.tamada.node.etcd;

import io.tamada.platform.json.Json;
import java.util.List;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// Extracts the reason why etcd exited from its JSON log lines. The last line is often not the one
/// that gives the reason.
final class EtcdExitReason {

    private static final Set<String> SEVERE = Set.of("fatal", "panic", "error", "dpanic");

    /// A removed member exits with the first message, or with the second if it has received a
    /// request in the meantime.
    private static final List<String> REMOVAL =
            List.of(
                    "data-dir used by this member must be removed",
                    "failed to find local ID in cluster members");

    private EtcdExitReason() {}

    static boolean isRemoval(List<String> printed) {
        return printed.stream().anyMatch(line -> REMOVAL.stream().anyMatch(line::contains));
    }

    static String of(List<String> printed) {
        if (isRemoval(printed)) {
            return "its member has been removed from the etcd cluster";
        }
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
            JsonNode entry = line.startsWith("{") ? Json.MAPPER.readTree(line) : null;
            if (entry == null || !SEVERE.contains(entry.path("level").asString(""))) {
                return "";
            }
            String error = entry.path("error").asString("");
            return entry.path("msg").asString("") + (error.isEmpty() ? "" : ": " + error);
        } catch (JacksonException torn) {
            return "";
        }
    }
}
