package io.tamada.rest.control;

import io.tamada.core.cluster.StopOptions;
import io.tamada.core.time.Durations;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The fields of `/switchover`, `/failover` and `/restart` that Patroni does not have.
public final class RequestOptions {

    public static final String WAIT = "wait";
    public static final String ABORT_TRANSACTIONS = "abort_transactions";
    public static final String ALLOW_SLOT_LOSS = "allow_slot_loss";
    public static final String FORMER_PRIMARY_IS_OFF = "former_primary_is_off";

    public static final String LOSSLESS = "lossless";

    private RequestOptions() {}

    /// Null if all of these fields are absent or valid.
    static @Nullable String whyInvalid(ObjectNode body) {
        for (String field :
                List.of(ABORT_TRANSACTIONS, ALLOW_SLOT_LOSS, FORMER_PRIMARY_IS_OFF, LOSSLESS)) {
            JsonNode value = body.path(field);
            if (body.hasNonNull(field) && JsonBody.booleanValue(value) == null) {
                return JsonBody.notBoolean(field, value);
            }
        }
        Duration wait = waitTime(body);
        return wait == null || wait.compareTo(StopOptions.MAX_WAIT) > 0
                ? "%s is %s, expected a duration of at most %d minutes, such as 60 or \"5min\""
                        .formatted(
                                WAIT,
                                CommandResponse.plain(JsonBody.write(body.path(WAIT))),
                                StopOptions.MAX_WAIT.toMinutes())
                : null;
    }

    /// Reads the options from a body that [#whyInvalid] has accepted.
    static StopOptions stop(ObjectNode body) {
        Duration wait = waitTime(body);
        return new StopOptions(
                wait == null ? Duration.ZERO : wait,
                JsonBody.booleanValue(body, ABORT_TRANSACTIONS));
    }

    private static @Nullable Duration waitTime(ObjectNode body) {
        return body.hasNonNull(WAIT)
                ? Durations.parse(body.path(WAIT).asString(""))
                : Duration.ZERO;
    }
}
