package io.tamada.node.discovery;

import io.tamada.core.membership.DiscoveryResult.Location;
import io.tamada.platform.json.BoundedJson;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Parses the response to `GET /apps/location/NAME`. A single invalid row makes the whole response
/// unusable, because a node that is missing from the list is considered absent.
final class LocationDocument {

    /// This is ten times the number of instances that the hosting platform allows.
    private static final int MAX_ROWS = 1000;

    private static final int SHOWN = 80;

    /// Matches a host, optionally followed by the port of the hosting platform's own API.
    private static final Pattern ADDRESS =
            Pattern.compile(
                    "\\[([0-9A-Fa-f:.]{2,45})](?::[0-9]{1,5})?"
                            + "|([0-9A-Za-z][0-9A-Za-z.-]{0,252})(?::[0-9]{1,5})?"
                            + "|([0-9A-Fa-f:.]{2,45})");

    private static final ObjectMapper JSON =
            BoundedJson.mapper()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .build();

    private LocationDocument() {}

    /// Reports why a response cannot be used. The message is meant for the operator.
    static final class UnusableResponseException extends Exception {
        private static final long serialVersionUID = 1;

        UnusableResponseException(String reason) {
            super(reason);
        }
    }

    /// Returns each host once, with its latest expiry time, because several nodes may share an
    /// address.
    static List<Location> parse(String text, String application) throws UnusableResponseException {
        JsonNode root;
        try {
            root = JSON.readTree(text);
        } catch (JacksonException other) {
            throw new UnusableResponseException("not JSON: '" + shown(text) + "'");
        }
        String status = root.path("status").asString("");
        JsonNode data = root.path("data");
        if (!status.equals("success")) {
            String message = data.path("message").asString("");
            throw new UnusableResponseException(
                    "status '"
                            + shown(status)
                            + "'"
                            + (message.isEmpty() ? "" : ": " + shown(message)));
        }
        if (!data.isArray()) {
            throw new UnusableResponseException("the field data is not a list");
        }
        if (data.size() > MAX_ROWS) {
            throw new UnusableResponseException(data.size() + " rows, more than " + MAX_ROWS);
        }
        Map<String, Long> expiries = new LinkedHashMap<>();
        for (JsonNode row : data) {
            String name = row.path("name").asString("");
            if (!name.equals(application)) {
                throw new UnusableResponseException(
                        "a row belongs to the application '"
                                + shown(name)
                                + "', expected '"
                                + application
                                + "'");
            }
            expiries.merge(host(row.path("ip")), expiry(row.path("expireAt")), Math::max);
        }
        List<Location> locations = new ArrayList<>(expiries.size());
        expiries.forEach((host, expiry) -> locations.add(new Location(host, expiry)));
        return locations;
    }

    private static String host(JsonNode ip) throws UnusableResponseException {
        Matcher address = ADDRESS.matcher(ip.isString() ? ip.asString("") : "");
        if (address.matches()) {
            for (int group = 1; group <= address.groupCount(); group++) {
                if (address.group(group) != null) {
                    return address.group(group);
                }
            }
        }
        throw new UnusableResponseException(
                "a row has the invalid address '" + shown(ip.asString("")) + "'");
    }

    private static long expiry(JsonNode moment) throws UnusableResponseException {
        if (moment.isMissingNode() || moment.isNull()) {
            return 0;
        }
        try {
            return Instant.parse(moment.asString("")).toEpochMilli();
        } catch (DateTimeParseException | ArithmeticException other) {
            throw new UnusableResponseException(
                    "a row has the invalid expiry time '" + shown(moment.asString("")) + "'");
        }
    }

    /// Makes untrusted text safe for a message by replacing unprintable characters and truncating
    /// it.
    static String shown(String text) {
        String clean = text.replaceAll("[^ -~]+", " ").strip();
        return clean.length() <= SHOWN ? clean : clean.substring(0, SHOWN) + "...";
    }
}
