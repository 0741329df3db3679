package io.tamada.features.observability.http;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.MediaType;
import io.micronaut.http.MutableHttpResponse;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Header;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.TaskScheduler;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.observability.events.ClusterEvent;
import io.tamada.features.observability.events.EventSource;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.http.ReadResponse;
import jakarta.inject.Named;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Serves the journal of this member and the events of the cluster.
@Controller
@RequiresAccess(AccessLevel.PUBLIC)
final class EventController {

    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_STREAMS = 32;

    private final RunningFeatures features;
    private final TaskScheduler scheduler;
    private final Semaphore streams = new Semaphore(MAX_STREAMS);

    EventController(
            RunningFeatures features, @Named(TaskExecutors.SCHEDULED) TaskScheduler scheduler) {
        this.features = features;
        this.scheduler = scheduler;
    }

    /// Lists the cluster's events if `after` is present, and otherwise this member's journal.
    ///
    /// @param after the sequence number of the last event that the client has, or 0.
    /// @param limit the number of journal entries. The default is 100.
    @Get("/events")
    @ApiResponse(
            responseCode = "200",
            description = "The events or the entries, oldest first.",
            content = @Content(schema = @Schema(ref = "EventList")))
    HttpResponse<byte[]> events(
            @QueryValue @Nullable String after, @QueryValue @Nullable String limit) {
        List<String> events =
                after == null
                        ? journal(limit(limit))
                        : cursor(after).advance(features.find(EventSource.class)).stream()
                                .map(ClusterEvent::json)
                                .toList();
        return ReadResponse.json(
                        200,
                        ("[" + String.join(",\n", events) + "]").getBytes(StandardCharsets.UTF_8))
                .toResponse();
    }

    /// Streams the cluster's events as server-sent events.
    ///
    /// @param after the sequence number of the last event that the client has.
    /// @param lastEventId overrides `after` when a client reconnects.
    @Get("/events/stream")
    @ApiResponse(
            responseCode = "200",
            description = "The data of each event is a ClusterEvent.",
            content = @Content(mediaType = "text/event-stream", schema = @Schema(type = "string")))
    HttpResponse<?> stream(
            Caller caller,
            @QueryValue @Nullable String after,
            @Header("Last-Event-ID") @Nullable String lastEventId) {
        MutableHttpResponse<Object> response =
                HttpResponse.ok().header("content-type", MediaType.TEXT_EVENT_STREAM);
        if (!caller.request().startsWith("GET ")) {
            return response;
        }
        EventCursor cursor =
                cursor(
                        lastEventId == null || lastEventId.isBlank()
                                ? Objects.requireNonNullElse(after, "")
                                : lastEventId);
        if (streams.availablePermits() == 0) {
            throw ProblemException.unavailable("too many event streams are open");
        }
        EventStream stream =
                new EventStream(features, cursor, scheduler, streams, caller.isStillAdmitted());
        return response.header("cache-control", "no-store").body(stream.toBody());
    }

    private List<String> journal(int limit) {
        EventSource source = features.find(EventSource.class);
        return source == null ? List.of() : source.journalEntries(limit);
    }

    private static EventCursor cursor(String text) {
        EventCursor cursor = EventCursor.parse(text);
        if (cursor == null) {
            throw ProblemException.invalidRequest(
                    "after: expected the sequence number (seq) of an event, or 0");
        }
        return cursor;
    }

    private static int limit(@Nullable String text) {
        if (text == null || text.isEmpty()) {
            return DEFAULT_LIMIT;
        }
        if (!text.matches("[0-9]{1,6}")) {
            throw ProblemException.invalidRequest(
                    "limit: expected a number of events, such as 100");
        }
        return Integer.parseInt(text);
    }
}
