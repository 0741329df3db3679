package io.tamada.features.observability.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.observability.events.ClusterEvent;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class EventCursorTest {

    private final FakeEventSource source = new FakeEventSource();

    private static EventCursor after(String text) {
        return Objects.requireNonNull(EventCursor.parse(text));
    }

    private List<String> advance(EventCursor cursor) {
        return cursor.advance(source).stream().map(ClusterEvent::text).toList();
    }

    @Test
    void anOpenStreamContinuesWhenTheNumberingRestarts() {
        source.store("a", "b");
        EventCursor cursor = after("1");
        assertThat(advance(cursor)).containsExactly("b");
        assertThat(advance(cursor)).isEmpty();
        source.store();
        assertThat(advance(cursor)).isEmpty();
        source.store("c");
        assertThat(advance(cursor)).containsExactly("c");
        source.store("d", "e", "f");
        assertThat(advance(cursor)).containsExactly("d", "e", "f");
    }

    @Test
    void aNumberBeyondTheEndStartsOverUnlessThisMemberLags() {
        source.store("a", "b");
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
        source.store("a", "b", "c");
        assertThat(advance(cursor)).containsExactly("c");
    }
}
