package io.tamada.rest.document;

import com.fasterxml.jackson.core.JsonGenerator;
import io.micrometer.core.instrument.Tags;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.RejoinNote;
import io.tamada.core.member.RejoinStep;
import io.tamada.core.rejoin.Progress;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Where a member stands on its way back: its rung, the reason, and how long nothing has moved.
final class RejoinPart {

    private RejoinPart() {}

    /// As another member tells it.
    static void write(JsonGenerator json, @Nullable RejoinNote note) throws IOException {
        if (note != null) {
            json.writeObjectFieldStart("rejoin");
            fields(json, note);
            json.writeEndObject();
        }
    }

    /// Our own.
    static void write(JsonGenerator json, Snapshot snapshot) throws IOException {
        RejoinNote note = snapshot.rejoinState().note();
        if (note == null) {
            return;
        }
        json.writeObjectFieldStart("rejoin");
        fields(json, note);
        Progress progress = snapshot.rejoinState().progress();
        if (progress != null) {
            json.writeNumberField("unchanged_seconds", unchangedSeconds(snapshot, progress));
        }
        json.writeEndObject();
    }

    private static void fields(JsonGenerator json, RejoinNote note) throws IOException {
        json.writeStringField("rung", note.step().word());
        json.writeNumberField("attempt", note.attempt());
        json.writeStringField("reason", note.reason());
    }

    private static long unchangedSeconds(Snapshot snapshot, Progress progress) {
        return Math.max(0, progress.movedAt().until(snapshot.at()).toSeconds());
    }

    static void metrics(Metrics metrics, Snapshot snapshot) {
        RejoinNote note = snapshot.rejoinState().note();
        Progress progress = snapshot.rejoinState().progress();
        for (RejoinStep step : RejoinStep.values()) {
            metrics.gauge(
                    "tamada_rejoin_rung",
                    "1 for the rejoin stage that this member is in.",
                    Tags.of("rung", step.word()),
                    note != null && note.step() == step ? 1 : 0);
        }
        metrics.gauge(
                "tamada_rejoin_attempt",
                "The attempt of that rung, 0 when on none.",
                note == null ? 0 : note.attempt());
        metrics.gauge(
                "tamada_rejoin_unchanged_seconds",
                "How long what is watched on the way back has not moved.",
                progress == null ? 0 : (double) unchangedSeconds(snapshot, progress));
    }
}
