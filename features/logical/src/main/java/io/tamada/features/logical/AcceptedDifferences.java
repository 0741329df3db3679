package io.tamada.features.logical;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// The names of the differences that the operator has accepted.

public final class AcceptedDifferences {

    public static final AcceptedDifferences NONE = new AcceptedDifferences(Set.of());

    private final Set<String> names;
    private final Set<String> matched = ConcurrentHashMap.newKeySet();

    public AcceptedDifferences(Set<String> names) {
        this.names = names.stream().map(AcceptedDifferences::spelled).collect(Collectors.toSet());
    }

    /// Returns the names that [#has] was never asked about.
    public List<String> unmatched() {
        return names.stream().filter(name -> !matched.contains(name)).sorted().toList();
    }

    private static String spelled(String name) {
        return name.strip().replaceAll("\\s+", " ");
    }

    public boolean has(String name) {
        boolean isAccepted = names.contains(spelled(name));
        if (isAccepted) {
            matched.add(spelled(name));
        }
        return isAccepted;
    }
}
