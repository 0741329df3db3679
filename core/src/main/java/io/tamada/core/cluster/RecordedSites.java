package io.tamada.core.cluster;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What the `status` key says about sites. It outlasts the keys of the members.
///
/// @param current the site of the leader; null if it has none.
/// @param holders the sites of the members that have held synchronous commits, by name.
public record RecordedSites(@Nullable String current, SortedMap<String, String> holders) {

    public static final RecordedSites NONE = new RecordedSites(null, new TreeMap<>());

    public RecordedSites {
        holders = Collections.unmodifiableSortedMap(new TreeMap<>(holders));
    }
}
