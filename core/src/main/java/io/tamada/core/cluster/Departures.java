package io.tamada.core.cluster;

import io.tamada.core.member.FoldedName;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/// The members that have left the cluster permanently. A member is recorded under the name of its
/// replication slot, because that is all that the DCS still knows about some absent members.
///
/// @param slots the slot names of the members that have left recently, in either way.
/// @param removed the machines that an operator has removed in their absence, and that must not
///     rejoin by themselves: node ids for nodes with managed etcd, slot names for other members.
public record Departures(SortedSet<String> slots, SortedSet<String> removed) {

    public static final Departures NONE = new Departures(new TreeSet<>(), new TreeSet<>());

    public Departures {
        slots = Collections.unmodifiableSortedSet(new TreeSet<>(slots));
        removed = Collections.unmodifiableSortedSet(new TreeSet<>(removed));
    }

    /// @param name of a member, or of its slot.
    public boolean includes(String name) {
        return !slots.isEmpty() && slots.contains(FoldedName.of(name));
    }
}
