package io.tamada.chaos.containers.soak;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// An acknowledged commit, with two readings of the monotonic clock that all machines share.
///
/// @param key a row of the application, or the server process that has committed for a probe.
record CommitRecord(String key, long sent, long acknowledged) {

    private static final Pattern LINE = Pattern.compile("(?m)^(\\S+) (\\d+) (\\d+)\\n");

    static List<CommitRecord> parse(String output) {
        return LINE.matcher(output)
                .results()
                .map(it ->
                        new CommitRecord(
                                it.group(1),
                                Long.parseLong(it.group(2)),
                                Long.parseLong(it.group(3))))
                .toList();
    }

    /// Describes each server that has accepted a commit after its successor had acknowledged one.
    /// A server is restarted before it becomes a primary again, so it then has another key.
    static List<String> splitBrains(List<CommitRecord> probes) {
        Map<String, CommitRecord> periods = new LinkedHashMap<>();
        probes.stream()
                .sorted(Comparator.comparingLong(CommitRecord::acknowledged))
                .forEach(it ->
                        periods.merge(
                                it.key,
                                it,
                                (first, last) ->
                                        new CommitRecord(
                                                it.key,
                                                Math.max(first.sent, last.sent),
                                                first.acknowledged)));
        // Each entry now has the first acknowledgment and the last request.
        List<CommitRecord> ordered = List.copyOf(periods.values());
        List<String> found = new ArrayList<>();
        for (int i = 0; i < ordered.size(); i++) {
            CommitRecord earlier = ordered.get(i);
            for (CommitRecord later : ordered.subList(i + 1, ordered.size())) {
                if (earlier.sent > later.acknowledged) {
                    found.add(
                            "%s has committed %d ms after %s"
                                    .formatted(
                                            earlier.key,
                                            (earlier.sent - later.acknowledged) / 1_000_000,
                                            later.key));
                }
            }
        }
        return found;
    }
}
