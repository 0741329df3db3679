package io.tamada.features.topology.plan;

import io.tamada.core.slot.SlotName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Names new nodes.
final class NodeNames {

    /// Matches a name such as `db1` or `pg-02`, whose series is continued.
    private static final Pattern NUMBERED =
            Pattern.compile("([A-Za-z][A-Za-z._-]{0,50})([0-9]{1,4})");

    private NodeNames() {}

    /// A name that has recently left the cluster is not reused unless it is given, because a
    /// provisioner may still have that node's data.
    @SuppressWarnings("MixedMutabilityReturnType")
    static List<String> choose(ClusterShape shape, @Nullable List<String> given, int count)
            throws PlanRefusal {
        Set<String> slots = new HashSet<>();
        shape.nodes().forEach(node -> slots.add(SlotName.of(node)));
        shape.witnesses().forEach(node -> slots.add(SlotName.of(node)));
        if (given != null && !given.isEmpty()) {
            if (given.size() != count) {
                throw PlanRefusal.invalid(
                        "names", given.size() + " names", count + ", one for each new node");
            }
            for (String name : given) {
                if (!slots.add(SlotName.of(name))) {
                    throw PlanRefusal.invalid(
                            "names", "'" + name + "'", "a name that no other node has");
                }
            }
            return List.copyOf(given);
        }
        Matcher series = NUMBERED.matcher(shape.nodes().getLast());
        boolean isNumbered = series.matches();
        String pattern =
                isNumbered ? series.group(1) + "%0" + series.group(2).length() + "d" : "node%d";
        int number = isNumbered ? Integer.parseInt(series.group(2)) : shape.nodes().size();
        List<String> names = new ArrayList<>();
        while (names.size() < count) {
            String name = String.format(Locale.ROOT, pattern, ++number);
            if (!shape.view().departures().includes(name) && slots.add(SlotName.of(name))) {
                names.add(name);
            }
        }
        return names;
    }
}
