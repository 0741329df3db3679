package io.tamada.features.databases.catalog;

import io.tamada.postgres.sql.SqlFailure;
import java.util.List;

/// The role that owns the databases while they are disabled, so that no application can raise the
/// connection limit again. The role exists only while it owns a database.
///
/// A trigger on the catalog changes the owner in both directions, because the agent that cancels a
/// drop may belong to a release that does not know this role.
public final class DisabledOwner {

    public static final String NAME = "tamada_disabled";

    /// The former owner keeps its privileges, which would otherwise move to the new owner.
    private static final String FUNCTION =
            """
            CREATE FUNCTION tamada_catalog.switch_owner() RETURNS trigger LANGUAGE plpgsql
            SET search_path = pg_catalog, pg_temp AS $$
            DECLARE
                present record;
            BEGIN
                SELECT pg_get_userbyid(datdba) AS owner, datconnlimit INTO present
                FROM pg_database WHERE datname = OLD.name AND datconnlimit > -2 FOR UPDATE;
                IF NEW.document -> 'drop' IS NULL THEN
                    IF present.owner = 'tamada_disabled' AND to_regrole(quote_ident(NEW.former_owner)) IS NOT NULL THEN
                        EXECUTE format('ALTER DATABASE %I OWNER TO %I', OLD.name, NEW.former_owner);
                    END IF;
                    BEGIN
                        DROP ROLE IF EXISTS tamada_disabled;
                    EXCEPTION WHEN dependent_objects_still_exist THEN NULL;
                    END;
                ELSIF present.owner <> 'tamada_disabled' AND present.datconnlimit = 0 THEN
                    IF to_regrole('tamada_disabled') IS NULL THEN
                        CREATE ROLE tamada_disabled;
                    END IF;
                    EXECUTE format('ALTER DATABASE %I OWNER TO tamada_disabled; GRANT ALL ON DATABASE %1$I TO %I',
                        OLD.name, present.owner);
                    NEW.former_owner := present.owner;
                END IF;
                RETURN coalesce(NEW, OLD);
            END $$
            """;

    /// The last statement covers the databases that are disabled already.
    private static final List<String> DEFINITION =
            List.of(
                    "ALTER TABLE tamada_catalog.databases ADD former_owner text",
                    FUNCTION,
                    "CREATE TRIGGER disabling BEFORE UPDATE ON tamada_catalog.databases FOR EACH ROW WHEN (coalesce(OLD.document -> 'drop', NEW.document -> 'drop') IS NOT NULL) EXECUTE FUNCTION tamada_catalog.switch_owner()",
                    "CREATE TRIGGER dropping BEFORE DELETE ON tamada_catalog.databases FOR EACH ROW EXECUTE FUNCTION tamada_catalog.switch_owner()",
                    "UPDATE tamada_catalog.databases SET document = document WHERE document -> 'drop' IS NOT NULL");

    private DisabledOwner() {}

    /// Adds the triggers to an existing catalog, unless it has them.
    public static void install(SqlRunner sql) throws SqlFailure {
        if (sql.finds("SELECT WHERE to_regproc('tamada_catalog.switch_owner') IS NULL")) {
            sql.transaction(DEFINITION);
        }
    }
}
