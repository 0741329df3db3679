package io.tamada.features.observability.events;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import org.jspecify.annotations.Nullable;

/// The result of one attempt to deliver an event.
///
/// @param detail describes the result for the log; it never contains the URL.
/// @param retryAfter the delay that the receiver has requested, or zero.
record WebhookResult(DeliveryStatus kind, String detail, Duration retryAfter) {

    /// A mistaken header must not suspend a webhook for days.
    static final Duration MAX_RETRY_AFTER = Duration.ofHours(1);

    enum DeliveryStatus {
        DELIVERED,
        /// The receiver is unreachable or overloaded. The event is not at fault.
        UNAVAILABLE,
        /// The status, such as 403 or 404, may apply to this event or to every request.
        REJECTED,
        /// The receiver has failed with status 500, on this event or on every request.
        SERVER_ERROR,
        /// The receiver will never accept this event.
        REFUSED,
        /// The receiver wants no further events.
        GONE
    }

    static WebhookResult unavailable(String detail) {
        return new WebhookResult(DeliveryStatus.UNAVAILABLE, detail, Duration.ZERO);
    }

    /// @param retryAfter the value of the `Retry-After` header, or null.
    static WebhookResult of(int status, @Nullable String retryAfter, Instant now) {
        Duration delay = retryAfter == null ? Duration.ZERO : delay(retryAfter.strip(), now);
        return new WebhookResult(kind(status, delay), "the receiver answered " + status, delay);
    }

    private static DeliveryStatus kind(int status, Duration delay) {
        if (status / 100 == 2) {
            return DeliveryStatus.DELIVERED;
        }
        if (status == 410) {
            return DeliveryStatus.GONE;
        }
        if (delay.isPositive()) {
            return DeliveryStatus.UNAVAILABLE;
        }
        return switch (status) {
            case 400, 413, 415, 422 -> DeliveryStatus.REFUSED;
            case 407, 408, 425, 429 -> DeliveryStatus.UNAVAILABLE;
            case 500 -> DeliveryStatus.SERVER_ERROR;
            default ->
                    status >= 300 && status < 500
                            ? DeliveryStatus.REJECTED
                            : DeliveryStatus.UNAVAILABLE;
        };
    }

    /// The header holds a number of seconds or an HTTP date. Any other value is ignored.
    private static Duration delay(String header, Instant now) {
        double seconds;
        try {
            seconds =
                    header.matches("\\d+(\\.\\d+)?")
                            ? Double.parseDouble(header)
                            : now.until(
                                                    DateTimeFormatter.RFC_1123_DATE_TIME.parse(
                                                            header, Instant::from))
                                            .toMillis()
                                    / 1000.0;
        } catch (DateTimeException _) {
            return Duration.ZERO;
        }
        return Duration.ofSeconds(
                Math.clamp((long) Math.ceil(seconds), 0, MAX_RETRY_AFTER.toSeconds()));
    }

    /// Whether only the results of other events can show if this event is at fault.
    boolean isAmbiguous() {
        return kind == DeliveryStatus.REJECTED || kind == DeliveryStatus.SERVER_ERROR;
    }
}
