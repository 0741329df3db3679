package io.tamada.features.backup.member;

import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.operations.model.PlanResult;
import java.util.HashSet;
import java.util.Set;

/// Decides which locks an operation on a repository takes.
public final class RepositoryLocks {

    private RepositoryLocks() {}

    /// Gives a plan the locks of its repository. An operation that stops the servers also keeps the
    /// lock of the first repository, by which every member recognizes a running restore.
    public static PlanResult apply(RepositoryNumber number, PlanResult plan) {
        if (!(plan instanceof PlanResult.Planned(var steps, var locks, var warnings))) {
            return plan;
        }
        Set<String> own =
                new HashSet<>(locks.contains(PlanResult.Planned.SERVERS_LOCK) ? locks : Set.of());
        locks.stream()
                .filter(it -> !it.equals(PlanResult.Planned.SERVERS_LOCK))
                .map(number::named)
                .forEach(own::add);
        return new PlanResult.Planned(steps, own, warnings);
    }
}
