package io.tamada.features.observability.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.Secret;
import io.tamada.core.cluster.EventKind;
import io.tamada.features.observability.events.DroppedEvents.DropReason;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebhookQueueTest {

    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");

    private final DroppedEvents dropped = new DroppedEvents();
    private final WebhookQueue queue = new WebhookQueue("pager", dropped);
    private final List<String> received = new ArrayList<>();
    private Webhook hook = hook();
    private EventLog log = EventLog.EMPTY.knowing(List.of(hook));

    private static Webhook hook(String... kinds) {
        return new Webhook(
                "pager", new Secret(""), Webhook.WebhookFormat.SLACK, null, List.of(kinds));
    }

    private void happen(String... texts) {
        for (String text : texts) {
            log = log.plus(List.of(ClusterEvent.of(EventKind.COMMAND, "a", text)), NOW);
            queue.fill(hook, log);
        }
    }

    /// Sends until the queue is empty or so many simulated seconds have passed.
    private void sendFor(long seconds, ToIntFunction<String> receiver) {
        long elapsed = 0;
        for (var entry = queue.next(); entry != null && elapsed < seconds; entry = queue.next()) {
            int status = receiver.applyAsInt(entry.event.text());
            if (status == 200) {
                received.add(entry.event.text());
            }
            elapsed += queue.attempted(entry, WebhookResult.of(status, null, NOW)).toSeconds();
        }
        log = log.deliveredTo("pager", Objects.requireNonNull(queue.completed()));
    }

    private long count(DropReason reason) {
        return dropped.undelivered("pager", reason);
    }

    @ParameterizedTest
    @ValueSource(ints = {302, 400, 401, 403, 404, 406, 409, 413, 415, 422, 451, 500})
    void eventsThatAreAlwaysRefusedDoNotBlockLaterOnes(int status) {
        happen("first", "bad", "bad", "second", "third");

        sendFor(60, text -> text.equals("bad") ? status : 200);

        assertThat(received).containsExactly("first", "second", "third");
        assertThat(count(DropReason.REFUSED)).isEqualTo(2);
        assertThat(log.delivered()).containsEntry("pager", 5L);
    }

    @Test
    void aLongRunOfRejectedEventsIsPassedToo() {
        happen(Collections.nCopies(35, "bad").toArray(String[]::new));
        happen("good");

        sendFor(120, text -> text.equals("bad") ? 403 : 200);

        assertThat(received).containsExactly("good");
        assertThat(count(DropReason.REFUSED)).isEqualTo(35);
    }

    @ParameterizedTest
    @ValueSource(ints = {301, 401, 403, 404, 407, 408, 429, 500, 502, 503, 504})
    void nothingIsDroppedWhileTheReceiverFailsForEveryEvent(int status) {
        happen("first", "second", "third");

        sendFor(86_400, _ -> status);
        assertThat(log.delivered()).containsEntry("pager", 0L);
        sendFor(1, _ -> 200);

        assertThat(received).containsExactly("first", "second", "third");
        assertThat(count(DropReason.REFUSED)).isZero();
    }

    @Test
    void status410DisablesTheWebhookUntilItIsEnabledAgain() {
        happen("first", "second");
        sendFor(60, _ -> 410);
        happen("third");
        assertThat(queue.next()).isNull();
        assertThat(count(DropReason.GONE)).isEqualTo(3);

        queue.enable();
        happen("fourth");
        sendFor(1, _ -> 200);
        assertThat(received).containsExactly("fourth");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "429|120|120",
                "503|Sun, 01 Mar 2026 12:01:30 GMT|90",
                "413|7|7",
                "429|99999999999999999999999|3600",
                "429|Sun, 01 Mar 2026 11:00:00 GMT|1",
                "429|soon|1",
                "429|-5|1"
            })
    void retryAfterDelaysTheNextAttempt(int status, String header, long seconds) {
        happen("first");
        var entry = Objects.requireNonNull(queue.next());

        assertThat(queue.attempted(entry, WebhookResult.of(status, header, NOW)))
                .isEqualTo(Duration.ofSeconds(seconds));
        assertThat(queue.next()).isSameAs(entry);
    }

    @Test
    void theQueueOutlastsTheStoredLogAndCountsItsOwnOverflow() {
        happen(Collections.nCopies(WebhookQueue.CAPACITY + 5, "").toArray(String[]::new));

        sendFor(1, _ -> 200);

        assertThat(received).hasSize(WebhookQueue.CAPACITY);
        assertThat(count(DropReason.OVERFLOW)).isEqualTo(5);
        assertThat(log.delivered()).containsEntry("pager", log.last());
    }

    @Test
    void aNewSenderCountsWhatTheStoredLogHasLostOnce() {
        log = log.plus(Collections.nCopies(230, ClusterEvent.of(EventKind.COMMAND, "a", "")), NOW);

        queue.fill(hook, log);
        queue.release();
        queue.fill(hook, log);
        sendFor(1, _ -> 200);

        assertThat(received).hasSize(EventLog.KEPT);
        assertThat(count(DropReason.OVERFLOW)).isEqualTo(30);
    }

    @Test
    void unwantedEventsMoveTheCursorAndAreNotCounted() {
        hook = hook("failover");
        happen(Collections.nCopies(300, "").toArray(String[]::new));

        sendFor(1, _ -> 200);

        assertThat(received).isEmpty();
        assertThat(count(DropReason.OVERFLOW)).isZero();
        assertThat(log.delivered()).containsEntry("pager", 300L);
    }

    @Test
    void aRestartOfTheNumberingSkipsNothing() {
        happen("old 1", "old 2");
        sendFor(1, text -> text.equals("old 1") ? 200 : 503);
        EventLog.Cursor old = Objects.requireNonNull(queue.completed());

        log = EventLog.EMPTY.knowing(List.of(hook));
        happen("new 1", "new 2", "new 3");
        assertThat(log.deliveredTo("pager", old)).isEqualTo(log);
        sendFor(1, _ -> 200);

        assertThat(received).containsExactly("old 1", "old 2", "new 1", "new 2", "new 3");
    }
}
