package io.tamada.rest.control;

import java.time.Instant;
import java.time.OffsetDateTime;

/// What somebody has written down as a moment.
sealed interface Schedule {

    record At(OffsetDateTime time) implements Schedule {}

    /// It cannot be used.
    record Refused(CommandResponse response) implements Schedule {}

    /// @param action what is to happen then, for the texts.
    static Schedule parse(String text, String action, Instant now) {
        TimestampParser moment = TimestampParser.parse(text);
        if (moment == null) {
            return new Refused(
                    CommandResponse.ofMessage(
                            422,
                            "Unable to parse scheduled timestamp. It should be in an unambiguous"
                                    + " format, e.g. ISO 8601"));
        }
        if (moment.zone() == null) {
            return new Refused(
                    CommandResponse.ofMessage(
                            400, "Timezone information is mandatory for the scheduled " + action));
        }
        OffsetDateTime at = moment.in(moment.zone());
        return at.toInstant().isBefore(now)
                ? new Refused(
                        CommandResponse.ofMessage(
                                422, "Cannot schedule " + action + " in the past"))
                : new At(at);
    }
}
