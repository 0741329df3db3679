package io.tamada.features.topology.plan;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What an operation does to the cluster. The parts are carried out in the order of the components.
///
/// @param title an imperative, such as "Add connection pooling".
/// @param newLeader the target of a switchover; null if the leader stays.
/// @param first the settings that are changed before the nodes.
/// @param witness the one of the added nodes that is a witness; null if none is.
/// @param keepsData whether a provisioner only stops the removed nodes.
/// @param expands whether the change is an expansion, which can be rolled back after it has ended.
/// @param last the settings that are changed after the nodes.
@RecordBuilder
public record TopologyChange(
        String title,
        SettingsEdit first,
        @Nullable String newLeader,
        List<String> added,
        @Nullable String witness,
        List<String> removed,
        boolean keepsData,
        SettingsEdit last,
        List<String> warnings,
        boolean expands)
        implements TopologyChangeBuilder.With {

    static TopologyChange titled(String title) {
        return new TopologyChange(
                title,
                SettingsEdit.NONE,
                null,
                List.of(),
                null,
                List.of(),
                /* keepsData= */ false,
                SettingsEdit.NONE,
                List.of(),
                /* expands= */ false);
    }

    public SettingsEdit settings() {
        return first.and(last);
    }

    public Footprint appliedTo(Footprint before) {
        return new Footprint(
                Stream.concat(before.nodes().stream(), added.stream())
                        .filter(node -> !removed.contains(node) && !node.equals(witness))
                        .sorted()
                        .toList(),
                Stream.concat(before.witnesses().stream(), Stream.ofNullable(witness))
                        .filter(node -> !removed.contains(node))
                        .sorted()
                        .toList(),
                settings().appliedTo(before.config()),
                before.managedEtcd());
    }
}
