package io.tamada.features.databases.shared;

import io.tamada.features.databases.model.NameRule;

/// The rule for the names of managed databases.
public final class DatabaseNames {

    private DatabaseNames() {}

    /// Returns the name, or throws a `ProblemException` if it is invalid.
    public static String checked(String name) {
        return NameRule.checkDatabase(name);
    }
}
