package io.tamada.chaos.operations;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The exclusive locks by which the first release decided which operations may overlap.
final class ReleasedLocks {
    private static final String RESTORES = "(second-)?restore-in-place";
    private static final String VERSION_CHANGES = "upgrade|upgrade-rollback";

    /// For each lock, a regular expression for the names of the cases that took it. The locks of a
    /// database and of a dedicated cluster are left out if only one case has that name.
    private static final List<String> HOLDERS =
            List.of(
                    String.join(
                            "|",
                            "rolling-restart|rotate-.*|change-topology.*|failback|region-switch.*",
                            RESTORES,
                            VERSION_CHANGES),
                    String.join("|", "backup.*", RESTORES, VERSION_CHANGES),
                    "second-.*",
                    "upgrade|upgrade-(check|confirm|rollback)",
                    ".*-changeover");

    private ReleasedLocks() {}

    /// Whether the pair is refused for a harm that the model does not show. Before PostgreSQL 17,
    /// `pg_upgrade` loses the state of a subscription, and an import also adds objects that the
    /// checks of the upgrade have not seen.
    static boolean isRefusedOnPurpose(OperationPair pair) {
        return Stream.of(pair.first(), pair.second())
                .map(OperationCatalog::kindOf)
                .collect(Collectors.toSet())
                .equals(Set.of("import-database", "upgrade"));
    }

    static boolean exclude(OperationPair pair) {
        return pair.first().equals(pair.second())
                || HOLDERS.stream()
                        .anyMatch(it ->
                                pair.first().name().matches(it)
                                        && pair.second().name().matches(it));
    }
}
