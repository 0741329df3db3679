package io.tamada.features.observability.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.observability.events.EventLog;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterEventsTest {

    private static List<String> reported(String before, String after) {
        List<String> lines = new ArrayList<>();
        ClusterEvents.reportNew(
                log(before), log(after), event -> lines.add(event.id()), lines::add);
        return lines;
    }

    private static EventLog log(String events) {
        return EventLog.of(("{'events': [" + events + "]}").replace('\'', '"'));
    }

    @Test
    void followingContinuesWhenTheNumberingRestarts() {
        assertThat(reported("{'seq': 9, 'id': 'old'}", "{'seq': 1, 'id': 'new'}"))
                .containsExactly("new");
    }

    @Test
    void aGapIsReported() {
        assertThat(reported("{'seq': 9, 'id': 'old'}", "{'seq': 13, 'id': 'new'}"))
                .containsExactly(
                        "3 events were removed from etcd before they could be shown", "new");
    }
}
