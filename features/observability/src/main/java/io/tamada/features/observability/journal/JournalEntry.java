package io.tamada.features.observability.journal;

import io.tamada.platform.runtime.IsoTimestamp;
import io.tamada.rest.api.ApiJson;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/// An entry of the journal that has no sequence number yet.
///
/// @param at the time by the wall clock of this node.
/// @param fields the texts and numbers that describe what happened, by name and in order.
public record JournalEntry(Instant at, EntryKind kind, Map<String, Object> fields) {

    /// The subject of an entry.
    public enum EntryKind {
        /// The effective rule, or the facts that made it match, have changed.
        DECISION,
        /// A long operation on the instance has ended.
        OPERATION,
        /// The cluster has another leader, or none.
        LEADER,
        /// A step of a plan has failed.
        FAILURE,
        /// The guard has fenced the server.
        GUARD,
        /// A problem has appeared that may explain later decisions.
        CAUSE,
        /// The agent has started or exited.
        AGENT,
        /// Entries are missing here, because they could not be written to the disk.
        LOST;

        String label() {
            return name().toLowerCase(java.util.Locale.ROOT);
        }
    }

    /// Entries quote the output of failed programs, which may contain a password.
    private static final Pattern SECRET =
            Pattern.compile("(?i)(pass(?:word|phrase)\\s*[=:]\\s*)('[^']*'|\\S+)");

    private static final Pattern SECRET_IN_URL = Pattern.compile("(://[^\\s:/@]*:)[^\\s@]+@");

    private static final int MAX_TEXT_LENGTH = 1_000;

    public JournalEntry {
        fields = new LinkedHashMap<>(fields);
    }

    /// Formats the entry as one line of JSON.
    String line(long number) {
        ObjectNode json = ApiJson.MAPPER.createObjectNode();
        json.put("seq", number);
        json.put("time", IsoTimestamp.utc(at));
        json.put("kind", kind.label());
        fields.forEach((name, value) -> {
            switch (value) {
                case Integer whole -> json.put(name, whole);
                case Long whole -> json.put(name, whole);
                default -> json.put(name, clean(value.toString()));
            }
        });
        return json.toString();
    }

    /// Shortens the text and masks the passwords in it.
    public static String clean(String text) {
        String bounded =
                text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) : text;
        String hidden = SECRET.matcher(bounded).replaceAll("$1***");
        return SECRET_IN_URL.matcher(hidden).replaceAll("$1***@");
    }
}
