package io.tamada.rest.document;

import io.tamada.core.wal.TimelineHistory;
import java.util.Arrays;
import java.util.List;

/// The body of `/history`. As in Patroni, each row is an array and not an object.
public final class HistoryDocument {

    private HistoryDocument() {}

    public static List<List<Object>> of(TimelineHistory history) {
        return history.entries().stream().map(HistoryDocument::row).toList();
    }

    /// A row ends with its last known value.
    private static List<Object> row(TimelineHistory.Entry entry) {
        int length = entry.newLeader() != null ? 5 : entry.at() != null ? 4 : 3;
        return Arrays.<Object>asList(
                        entry.timeline().id(),
                        entry.switchPoint().value(),
                        entry.reason(),
                        entry.at(),
                        entry.newLeader())
                .subList(0, length);
    }
}
