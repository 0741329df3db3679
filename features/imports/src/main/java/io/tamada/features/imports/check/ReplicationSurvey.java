package io.tamada.features.imports.check;

import io.tamada.command.ReadableUnits;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.imports.model.FormerIdentity;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.server.ForeignServer;
import io.tamada.features.logical.CopiedTables;
import io.tamada.features.logical.CopyObstacle;
import io.tamada.features.logical.CopyScope;
import io.tamada.features.logical.SmallTableCopy;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Examines whether logical replication is possible, and safe for the source.
///
/// @param source a session of the import's login.
record ReplicationSurvey(CheckFindings findings, ForeignServer server, SqlSession source) {

    /// From this version, a subscription counts its errors, and asks for exact floating-point
    /// numbers.
    private static final int OLDEST_TARGET = 15;

    private static final int FIRST_WITH_GENERATED_COLUMNS = 12;
    private static final int FIRST_THAT_CHECKS_GENERATED_COLUMNS = 18;
    private static final String NO_EQUALITY_OPERATOR = "42883";
    private static final String OR_DUMP = ", or use --method dump";

    /// Returns what the source's server or login lacks. Each finding is a warning.
    List<Diagnosis.DoctorFinding> obstacles(int target) throws SqlFailure {
        var found = new Diagnosis();
        if (target < OLDEST_TARGET) {
            found.warn(
                    "version",
                    "an import by logical replication needs PostgreSQL %d or later in this cluster"
                            .formatted(OLDEST_TARGET),
                    "run tamada upgrade first");
        }
        String level = source.row("SHOW wal_level").text(1);
        if (!level.equals("logical")) {
            found.warn(
                    "wal_level",
                    "the source has %s, and logical replication needs logical".formatted(level),
                    "run ALTER SYSTEM SET wal_level = logical, and restart it (RDS: rds.logical_replication = 1; Cloud SQL: cloudsql.logical_decoding = on; Azure: wal_level = logical; Heroku does not allow it)");
        }
        if (!source.row(
                        "SELECT count(*) < current_setting('max_replication_slots')::int FROM pg_replication_slots")
                .isTrue(1)) {
            found.warn(
                    "slots",
                    "the source has no free replication slot",
                    "raise max_replication_slots, and restart it");
        }
        try (SqlSession replication =
                SqlSession.forReplication(server.login(), ForeignServer.TIMEOUT)) {
            replication.execute("IDENTIFY_SYSTEM");
        } catch (SqlFailure failure) {
            String role = source.row("SELECT quote_ident(session_user)").text(1);
            found.warn(
                    "privileges",
                    "the source refuses a replication connection: " + ForeignServer.reason(failure),
                    "run ALTER ROLE %1$s REPLICATION (RDS: GRANT rds_replication TO %1$s), check max_wal_senders, and use an address without a pooler"
                            .formatted(role));
        }
        return found.findings();
    }

    /// Returns the plan with the tables whose replica identity the import changes.
    ///
    /// @param local a session in this cluster.
    /// @param setsFullIdentity whether the operator allows that change.
    ImportPlan examine(ImportPlan draft, SqlSession local, boolean setsFullIdentity)
            throws SqlFailure {
        String tables = CopiedTables.in(draft.scope());
        int before = findings.diagnosis().count(Diagnosis.Grade.FAIL);
        ImportPlan plan = draft.withFormerIdentities(unreplicated(tables, setsFullIdentity));
        incomparableRows(tables, List.copyOf(plan.formerIdentities().keySet()));
        obstacle(
                plan,
                CopyObstacle.REPLICA_TRIGGERS,
                "triggers with ENABLE ALWAYS or ENABLE REPLICA would fire again here",
                "run ALTER TABLE ... ENABLE TRIGGER for the time of the import");
        if (CopiedTables.major(source) >= FIRST_WITH_GENERATED_COLUMNS) {
            obstacle(
                    plan,
                    CopyObstacle.GENERATED_IDENTITIES,
                    CopyObstacle.GENERATED_IDENTITIES.consequence(),
                    "choose another replica identity");
            obstacle(
                    plan,
                    CopyObstacle.HASHED_ENUMS,
                    CopyObstacle.HASHED_ENUMS.consequence(),
                    "run pg_dump -Fc --load-via-partition-root, and import the file");
        }
        if (source.value("SELECT oid FROM pg_largeobject_metadata LIMIT 1") != null
                && !findings.accepts("large objects")) {
            findings.diagnosis()
                    .fail(
                            "large objects",
                            "their changes cannot be replicated",
                            "use "
                                    + findings.option("large objects")
                                    + " to copy them only once"
                                    + OR_DUMP);
        }
        for (String publication :
                source.column("SELECT pubname FROM pg_publication WHERE puballtables")) {
            if (!findings.accepts("publication " + publication)) {
                findings.diagnosis()
                        .fail(
                                "publication " + publication,
                                "it would send a table of the import to its subscribers, which stop if they lack that table",
                                "use "
                                        + findings.option("publication " + publication)
                                        + " if no PostgreSQL server subscribes to it"
                                        + OR_DUMP);
            }
        }
        String money = "SELECT 1234.5::money::text";
        String monetary = plan.settings().get("lc_monetary");
        if (source.value(
                                "SELECT attname FROM (%s) AS t JOIN pg_attribute ON attrelid = t.oid WHERE atttypid IN ('money'::regtype, 'money[]'::regtype)"
                                        .formatted(tables))
                        != null
                && !(monetary == null
                        ? Objects.equals(source.value(money), local.value(money))
                        : monetary.equals(source.value("SHOW lc_monetary")))) {
            findings.diagnosis()
                    .fail(
                            "lc_monetary",
                            "the two servers write values of the type money differently",
                            "give lc_monetary the same value on both" + OR_DUMP);
        }
        if (findings.diagnosis().count(Diagnosis.Grade.FAIL) == before) {
            findings.diagnosis().ok("keys", "all tables can be copied while the source is in use");
        }
        retention(plan);
        return plan;
    }

    /// Examines the tables that logical replication cannot follow as they are.
    @SuppressWarnings("MixedMutabilityReturnType")
    private Map<String, FormerIdentity> unreplicated(String tables, boolean setsFullIdentity)
            throws SqlFailure {
        List<String> small = new ArrayList<>();
        List<SqlRow> unlogged = new ArrayList<>();
        List<SqlRow> keyless = new ArrayList<>();
        long bytes = 0;
        for (SqlRow table :
                unaccepted(
                        """
                        SELECT name, format('ALTER TABLE %%s %%s;', name, CASE relpersistence WHEN 'u' THEN 'SET LOGGED' ELSE 'REPLICA IDENTITY FULL' END),
                          pg_table_size(oid), relpersistence = 'u', oid::bigint, relreplident = 'n'
                        FROM (%s) AS t WHERE (NOT has_identity OR relpersistence = 'u') AND NOT is_member ORDER BY 3, 1\
                        """
                                .formatted(tables))) {
            bytes += table.number(3);
            if (bytes <= SmallTableCopy.MAX_BYTES) {
                small.add(table.text(1));
            } else {
                (table.isTrue(4) ? unlogged : keyless).add(table);
            }
        }
        if (!small.isEmpty()) {
            findings.diagnosis()
                    .ok(
                            "keys",
                            "these small tables have no key or are unlogged, and are copied while the import finishes: "
                                    + CheckFindings.names(small));
        }
        String tooLarge =
                "exceed the %s that can be copied while the import finishes"
                        .formatted(ReadableUnits.bytes(SmallTableCopy.MAX_BYTES));
        findings.failFor(
                unlogged,
                "unlogged tables",
                "these cannot be replicated, and " + tooLarge,
                "use "
                        + findings.option("rows of table NAME")
                        + " for each"
                        + OR_DUMP
                        + ", or run in the source: %s");
        if (!setsFullIdentity) {
            findings.failFor(
                    keyless,
                    "keys",
                    "these tables have no primary key and no replica identity, and " + tooLarge,
                    "use --replica-identity-full" + OR_DUMP + ", or add primary keys");
            return Map.of();
        }
        Map<String, FormerIdentity> identities = new TreeMap<>();
        keyless.forEach(table ->
                identities.put(
                        table.text(1), new FormerIdentity(table.number(5), table.isTrue(6))));
        findings.warnFor(
                List.copyOf(identities.keySet()),
                "keys",
                "these tables have REPLICA IDENTITY FULL until the import ends, so each UPDATE and DELETE writes more WAL, and can read the whole table here",
                "");
        return identities;
    }

    private List<SqlRow> unaccepted(String query) throws SqlFailure {
        return source.rows(query + " LIMIT 10000").stream()
                .filter(row -> !findings.accepts("rows of table " + row.text(1)))
                .toList();
    }

    private void obstacle(ImportPlan plan, CopyObstacle obstacle, String problem, String remedy)
            throws SqlFailure {
        findings.failFor(
                source.rows(
                        "SELECT name, '' FROM (%s) AS o (name) WHERE name !~ '^%s' ORDER BY 1"
                                        .formatted(
                                                obstacle.queryIn(plan.scope()),
                                                CopyScope.IMPORT_PREFIX)
                                + CheckFindings.LIMIT),
                "objects",
                problem,
                remedy + OR_DUMP);
    }

    /// Without a key, the subscriber finds a row by comparing all columns.
    private void incomparableRows(String tables, List<String> changed) throws SqlFailure {
        for (SqlRow table :
                unaccepted(
                        "SELECT name, EXISTS (SELECT FROM pg_attribute AS a WHERE attrelid = t.oid AND NOT attisdropped AND to_jsonb(a) ->> 'attgenerated' <> '') FROM (%s) AS t WHERE relpersistence = 'p' AND (relreplident = 'f' OR name = ANY (%s)) AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = t.oid AND indisprimary AND indimmediate) ORDER BY 1"
                                .formatted(tables, CopyScope.array(changed)))) {
            if (table.isTrue(2)
                    && changed.contains(table.text(1))
                    && CopiedTables.major(source) >= FIRST_THAT_CHECKS_GENERATED_COLUMNS) {
                findings.diagnosis()
                        .fail(
                                "keys",
                                "with REPLICA IDENTITY FULL, %s would reject UPDATE and DELETE, because it has a generated column"
                                        .formatted(table.text(1)),
                                "add a primary key" + OR_DUMP);
            }
            try {
                source.execute(
                        "PREPARE tamada_equality AS SELECT DISTINCT * FROM ONLY %s; DEALLOCATE tamada_equality"
                                .formatted(table.text(1)));
            } catch (SqlFailure failure) {
                if (!failure.state().equals(NO_EQUALITY_OPERATOR)) {
                    throw failure;
                }
                findings.diagnosis()
                        .fail(
                                "keys",
                                "the rows of %s cannot be found without a key: %s"
                                        .formatted(table.text(1), ForeignServer.reason(failure)),
                                "add a primary key"
                                        + OR_DUMP
                                        + (changed.contains(table.text(1))
                                                ? ""
                                                : ", or, if the table is small and no other publication has it, give it REPLICA IDENTITY DEFAULT"));
            }
        }
    }

    private void retention(ImportPlan plan) throws SqlFailure {
        String limit = ReadableUnits.bytes(plan.maxWalBytes());
        findings.diagnosis()
                .ok(
                        "WAL",
                        "the import gives up its slot before the source retains %s for it (--max-wal)"
                                .formatted(limit));
        String keep = source.value("SELECT current_setting('max_slot_wal_keep_size', true)");
        if (keep == null || keep.equals("-1")) {
            findings.diagnosis()
                    .warn(
                            "WAL",
                            "while this cluster cannot reach the source, nothing limits the WAL that the slot retains",
                            keep == null
                                    ? "watch the source's disk"
                                    : "set max_slot_wal_keep_size = '%dMB' in the source"
                                            .formatted(plan.maxWalBytes() >> 20));
        }
        if (source.value(
                        "SELECT pid FROM pg_stat_activity WHERE application_name ~ '^(Patroni|tamada$)'")
                != null) {
            findings.diagnosis()
                    .warn(
                            "slots",
                            "Patroni or Tamada manages the source, and drops slots that it does not know",
                            "add {type: logical, plugin: pgoutput} to ignore_slots there");
        }
    }
}
