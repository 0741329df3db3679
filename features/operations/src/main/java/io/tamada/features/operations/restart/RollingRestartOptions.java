package io.tamada.features.operations.restart;

import io.tamada.core.cluster.StopOptions;
import io.tamada.core.time.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The parameters of a rolling restart. They correspond to the options of `tamada restart`.
///
/// @param members the members to restart; empty for all.
/// @param pending whether only members with a pending restart are restarted.
/// @param postgresVersion servers of this version or a later one are not restarted.
/// @param timeout how long a leader that is restarted in place may take to start.
/// @param waitTime how long the stop of the leader may wait for long pooled transactions.
public record RollingRestartOptions(
        List<String> members,
        boolean pending,
        @Nullable String postgresVersion,
        @Nullable String timeout,
        @Nullable String waitTime,
        boolean abortTransactions,
        boolean skipStartCheck) {

    private static final String MEMBERS = "members";
    private static final String PENDING = "pending";
    private static final String POSTGRES_VERSION = "postgres_version";
    private static final String TIMEOUT = "timeout";
    private static final String WAIT = "wait";
    private static final String ABORT_TRANSACTIONS = "abort_transactions";
    private static final String SKIP_START_CHECK = "skip_start_check";

    private static final int MAX_ERRORS = 10;

    private static final List<String> FIELDS =
            List.of(
                    MEMBERS,
                    PENDING,
                    POSTGRES_VERSION,
                    TIMEOUT,
                    WAIT,
                    ABORT_TRANSACTIONS,
                    SKIP_START_CHECK);

    public RollingRestartOptions {
        members = List.copyOf(members);
    }

    /// Reads parameters that [#errors] has accepted.
    static RollingRestartOptions of(JsonNode json) {
        return new RollingRestartOptions(
                json.path(MEMBERS).valueStream().map(item -> item.asString("")).toList(),
                json.path(PENDING).booleanValue(false),
                json.path(POSTGRES_VERSION).asString(null),
                json.path(TIMEOUT).asString(null),
                json.path(WAIT).asString(null),
                json.path(ABORT_TRANSACTIONS).booleanValue(false),
                json.path(SKIP_START_CHECK).booleanValue(false));
    }

    /// Returns one message for each invalid parameter, up to a limit.
    static List<String> errors(JsonNode json) {
        List<String> errors = new ArrayList<>();
        for (Map.Entry<String, JsonNode> field : json.properties()) {
            String expected = expected(field.getKey(), field.getValue());
            if (!FIELDS.contains(field.getKey())) {
                errors.add(
                        "%s: unknown parameter, expected one of %s"
                                .formatted(abbreviated(field.getKey()), String.join(", ", FIELDS)));
            } else if (expected != null && !field.getValue().isNull()) {
                errors.add(
                        "%s: found %s, expected %s"
                                .formatted(
                                        field.getKey(),
                                        abbreviated(field.getValue().toString()),
                                        expected));
            }
        }
        return errors.stream().limit(MAX_ERRORS).toList();
    }

    /// Describes what the field requires; null if the value is valid.
    private static @Nullable String expected(String field, JsonNode value) {
        Duration time = Durations.parse(abbreviated(value.asString("")));
        return switch (field) {
            case MEMBERS ->
                    value.isArray()
                                    && !value.isEmpty()
                                    && value.valueStream().allMatch(JsonNode::isString)
                            ? null
                            : "a list of one or more member names";
            case POSTGRES_VERSION ->
                    value.isString() && value.asString("").matches("[0-9]{2}(\\.[0-9]{1,3})?")
                            ? null
                            : "a version such as \"17.4\"";
            case TIMEOUT ->
                    time != null && time.isPositive() ? null : "a positive time such as \"60s\"";
            case WAIT ->
                    time != null && time.compareTo(StopOptions.MAX_WAIT) <= 0
                            ? null
                            : "a time of at most %d minutes, such as \"60s\""
                                    .formatted(StopOptions.MAX_WAIT.toMinutes());
            default -> value.isBoolean() ? null : "true or false";
        };
    }

    static String abbreviated(String input) {
        return input.length() <= 80 ? input : input.substring(0, 80) + "...";
    }

    /// Options that have their default value are omitted.
    public JsonNode toJson() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        if (!members.isEmpty()) {
            members.forEach(json.putArray(MEMBERS)::add);
        }
        json.put(PENDING, pending)
                .put(POSTGRES_VERSION, postgresVersion)
                .put(TIMEOUT, timeout)
                .put(WAIT, waitTime)
                .put(ABORT_TRANSACTIONS, abortTransactions)
                .put(SKIP_START_CHECK, skipStartCheck);
        return json.removeIf(
                value -> value.isNull() || (value.isBoolean() && !value.booleanValue(false)));
    }

    Duration waitDuration() {
        return waitTime == null
                ? Duration.ZERO
                : Objects.requireNonNullElse(Durations.parse(waitTime), Duration.ZERO);
    }

    /// Whether `postgresVersion` excludes a server with this `server_version_num`.
    boolean isRecentEnough(int serverVersion) {
        if (postgresVersion == null) {
            return false;
        }
        String[] parts = (postgresVersion + ".0").split("\\.", -1);
        return serverVersion >= Integer.parseInt(parts[0]) * 10_000 + Integer.parseInt(parts[1]);
    }
}
