package io.tamada.features.databases.shared;

import io.micronaut.http.HttpRequest;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.rest.api.Caller;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The managed databases that imports fill. Only the leader can use them. Each method throws a
/// `ProblemException` if it fails.
public interface ImportTargets {

    /// A database that belongs to an import.
    ///
    /// @param reader the role as which the read-only logins act.
    /// @param login a role that acts as the owner.
    /// @param isOpen whether applications can get the variables.
    record ImportTarget(
            String owner, String reader, String login, String password, boolean isOpen) {
        @Override
        public String toString() {
            return login;
        }
    }

    /// Implemented by the feature that manages the databases.
    interface ImportHost {
        ImportTargets importTargets();

        /// Does the work if this member is the primary, and otherwise lets the leader do it.
        <T> T onLeader(
                Caller caller,
                HttpRequest<?> http,
                @Nullable Object body,
                Class<T> type,
                Supplier<T> work);
    }

    /// Returns why no database can be created with this name, or null.
    @Nullable String obstacle(String name);

    /// Returns null unless this import has created the database.
    @Nullable ImportTarget find(String name, String importName);

    /// @param options further options of `CREATE DATABASE`.
    void create(String name, String importName, String options);

    void open(String name, String importName, String actor);

    /// Drops the database and its roles, unless it is open or belongs to somebody else.
    void discard(String name, String importName);

    /// Runs a query on each standby that is reachable, and returns the rows by member.
    Map<String, List<SqlRow>> queryStandbys(String query);
}
