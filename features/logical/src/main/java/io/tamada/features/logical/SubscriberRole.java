package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The owner of a subscription whose workers call the functions of applications with the rights of
/// that owner. PostgreSQL 15 writes all rows as the owner. Later versions switch to the owner of
/// each table, but 16 and 17 first simplify the index expressions of a table without a key.
///
/// The role is a member of the ordinary roles that own the tables, and may read and write the other
/// tables of the subscription. It needs `LOGIN` for the workers, but no password can be valid for
/// it, and an event trigger keeps it from changing the subscription.
final class SubscriberRole {

    /// A condition on `pg_roles` for the roles of all databases.
    static final String IS_SUBSCRIBER = "rolname ~ '^tamada_subscriber_[0-9]+$'";

    private static final int FIRST_THAT_SWITCHES_ROLES = 16;

    private static final int FIRST_THAT_IGNORES_EXPRESSIONS = 18;

    /// Built-in functions, operators and types have no dependencies.
    private static final String KEYLESS_EXPRESSIONS =
            """
            SELECT FROM pg_class AS c JOIN pg_index ON indrelid = c.oid JOIN pg_depend ON classid = c.tableoid AND objid = indexrelid
            WHERE relreplident = 'f' AND refclassid IN ('pg_proc'::regclass, 'pg_operator'::regclass, 'pg_type'::regclass)
                AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND indimmediate AND indisvalid)
            LIMIT 1\
            """;

    /// Gives back the sequences that [#grants] has taken. A sequence has the owner of its table.
    static final String RETURN_SEQUENCES =
            """
            UPDATE pg_class AS s SET relowner = t.relowner FROM pg_depend JOIN pg_class AS t ON (refclassid, refobjid) = (t.tableoid, t.oid)
            WHERE (classid, objid) = (s.tableoid, s.oid) AND s.relkind = 'S' AND s.relowner IN (SELECT oid FROM pg_roles WHERE %s)\
            """
                    .formatted(IS_SUBSCRIBER);

    /// An operator, or the condition of a trigger, can call a built-in function that runs a query.
    private static final String ORDINARY_CODE =
            """
            SELECT FROM pg_roles WHERE NOT rolsuper AND oid IN (
                SELECT proowner FROM pg_proc
                UNION ALL SELECT oprowner FROM pg_operator
                UNION ALL SELECT relowner FROM pg_class AS c JOIN pg_trigger ON tgrelid = c.oid WHERE tgenabled IN ('A', 'R')
                UNION ALL SELECT typowner FROM pg_type AS t JOIN pg_constraint ON contypid = t.oid)
            """;

    /// A table of a superuser is rare, so a statement for each does not take long. Only the
    /// owner of a sequence can apply `TRUNCATE ... RESTART IDENTITY`.
    private static String grants(String role) {
        return """
        DO $$ DECLARE statement text; BEGIN
            FOR statement IN
                WITH tables AS (SELECT c.oid, relowner, relnamespace, rolsuper FROM pg_subscription_rel
                    JOIN pg_class AS c ON c.oid = srrelid JOIN pg_roles AS r ON r.oid = relowner)
                SELECT 'GRANT ' || relowner::regrole FROM tables WHERE NOT rolsuper AND relowner <> 'pg_database_owner'::regrole
                UNION SELECT 'GRANT USAGE ON SCHEMA ' || relnamespace::regnamespace FROM tables
                UNION SELECT 'GRANT SELECT, INSERT, UPDATE, DELETE, TRUNCATE ON ' || oid::regclass FROM tables WHERE rolsuper OR relowner = 'pg_database_owner'::regrole
                UNION SELECT format('GRANT CONNECT ON DATABASE %%I', current_database())
            LOOP
                EXECUTE statement || ' TO %1$s';
            END LOOP;
            UPDATE pg_class AS s SET relowner = '%1$s'::regrole FROM pg_depend JOIN pg_subscription_rel ON refobjid = srrelid
            WHERE (classid, objid, refclassid) = (s.tableoid, s.oid, s.tableoid) AND relkind = 'S' AND NOT pg_has_role('%1$s', relowner, 'USAGE');
        END $$\
        """
                .formatted(role);
    }

    /// Drops the role of the current database with its privileges, if it exists. The subscription
    /// must be gone.
    static final String REMOVAL =
            """
            DO $$ DECLARE subscriber name; BEGIN
              FOR subscriber IN SELECT rolname FROM pg_roles, pg_database AS d WHERE datname = current_database() AND rolname = 'tamada_subscriber_' || d.oid LOOP
                EXECUTE format('DROP OWNED BY %1$I; DROP ROLE %1$I', subscriber);
              END LOOP;
            END $$\
            """;

    private final String name;
    private final int major;

    /// @param target a session in the database of the subscription.
    SubscriberRole(SqlSession target) throws SqlFailure {
        this.name =
                target.row(
                                "SELECT 'tamada_subscriber_' || oid FROM pg_database WHERE datname = current_database()")
                        .text(1);
        this.major = CopiedTables.major(target);
    }

    static boolean isNeeded(SqlSession target) throws SqlFailure {
        int major = CopiedTables.major(target);
        return major < FIRST_THAT_IGNORES_EXPRESSIONS
                && (major < FIRST_THAT_SWITCHES_ROLES
                        || !target.rows(KEYLESS_EXPRESSIONS).isEmpty())
                && !target.rows(ORDINARY_CODE).isEmpty();
    }

    /// Returns the statements that create the role and give it the subscription, which only a
    /// superuser can receive. They belong in the transaction that creates the subscription.
    ///
    /// @param settings the names and the values of the workers' settings.
    String takeOver(String subscription, List<SqlRow> settings) {
        List<String> statements = new ArrayList<>();
        Collections.addAll(
                statements,
                "CREATE ROLE %s SUPERUSER LOGIN BYPASSRLS VALID UNTIL '2000-01-01'".formatted(name),
                "ALTER SUBSCRIPTION %s OWNER TO %s".formatted(subscription, name),
                "ALTER ROLE %s NOSUPERUSER".formatted(name),
                grants(name));
        if (major >= FIRST_THAT_SWITCHES_ROLES) {
            // The role cannot switch to a superuser, and must connect as one would.
            statements.add(
                    "ALTER SUBSCRIPTION %s SET (run_as_owner = true, password_required = false)"
                            .formatted(subscription));
        }
        for (SqlRow setting : settings) {
            statements.add(
                    "ALTER ROLE %s SET %s = %s".formatted(name, setting.text(1), setting.text(2)));
        }
        return String.join(";", statements);
    }
}
