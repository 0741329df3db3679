package io.tamada.rest.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.rest.FakeMonitoring;
import io.tamada.rest.Monitoring;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class EventCursorTest {

    private final FakeMonitoring source = new FakeMonitoring();

    private void store(String... events) {
        source.events.clear();
        for (String event : events) {
            source.events.add(new Monitoring.Event(source.events.size() + 1, event));
        }
    }

    private static EventCursor after(String text) {
        return Objects.requireNonNull(EventCursor.parse(text));
    }

    private List<String> advance(EventCursor cursor) {
        return cursor.advance(source).stream().map(Monitoring.Event::json).toList();
    }

    @Test
    void anOpenStreamContinuesWhenTheNumberingRestarts() {
        store("a", "b");
        EventCursor cursor = after("1");
        assertThat(advance(cursor)).containsExactly("b");
        assertThat(advance(cursor)).isEmpty();
        store();
        assertThat(advance(cursor)).isEmpty();
        store("c");
        assertThat(advance(cursor)).containsExactly("c");
        store("d", "e", "f");
        assertThat(advance(cursor)).containsExactly("d", "e", "f");
    }

    @Test
    void aNumberBeyondTheEndStartsOverUnlessThisMemberLags() {
        store("a", "b");
        EventCursor cursor = after("50");
        source.current = false;
        assertThat(advance(cursor)).isEmpty();
        source.current = true;
        assertThat(advance(cursor)).containsExactly("a", "b");
    }

    @Test
    void anAgentThatHasNotReadTheEventsYetRepeatsNothing() {
        EventCursor cursor = after("2");
        assertThat(advance(cursor)).isEmpty();
        store("a", "b", "c");
        assertThat(advance(cursor)).containsExactly("c");
    }
}
