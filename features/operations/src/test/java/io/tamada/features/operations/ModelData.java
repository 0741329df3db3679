package io.tamada.features.operations;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The contents of a data directory of a [ModelCluster]. Whatever a feature keeps in PostgreSQL is
/// one of its objects, and is therefore replicated, restored and rolled back with all others.
///
/// @param lineage changes when a restore takes the data back in time.
/// @param commits the number of commits, which also stands for the end of the WAL.
/// @param objects immutable values by name.
public record ModelData(
        int major, int lineage, int timeline, long commits, Map<String, Object> objects) {
    private static final String DATABASE = "database/";

    /// Returns the name of the object that holds the contents of a database.
    public static String database(String name) {
        return DATABASE + name;
    }

    public List<String> databases() {
        return objects.keySet().stream()
                .filter(it -> it.startsWith(DATABASE))
                .map(it -> it.substring(DATABASE.length()))
                .sorted()
                .toList();
    }

    public <T> @Nullable T find(String name, Class<T> type) {
        return type.cast(objects.get(name));
    }

    /// @param value null to drop the object.
    public ModelData with(String name, @Nullable Object value) {
        Map<String, Object> changed = new HashMap<>(objects);
        changed.compute(name, (_, _) -> value);
        return new ModelData(major, lineage, timeline, commits, Map.copyOf(changed));
    }

    public ModelData withCommits(long count) {
        return new ModelData(major, lineage, timeline, count, objects);
    }

    public ModelData onTimeline(int id) {
        return new ModelData(major, lineage, id, commits, objects);
    }

    /// Returns the result of `pg_upgrade`.
    public ModelData upgradedTo(int version) {
        return new ModelData(version, lineage, 1, commits, objects);
    }

    /// Returns the result of a recovery that ends at this state, and begins a timeline.
    public ModelData restoredOn(int id) {
        return new ModelData(major, id, id, commits, objects);
    }
}
