package io.tamada.features.health;

import io.tamada.features.api.Diagnosis.Grade;
import io.tamada.features.health.HealthReport.HealthFinding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// Judges the sequences and the collation versions in the databases of a primary.
record DatabaseFindings(
        ServerSurvey server,
        List<DatabaseSchedule.CheckedDatabase> databases,
        RemedyCommands commands) {

    private static final String SEQUENCES = "sequences";
    private static final String COLLATIONS = "collation versions";
    private static final double SEQUENCE_CRITICAL = 0.9;

    /// Limits the findings of each check.
    private static final int MAX_FINDINGS = 10;

    private record OutdatedDatabase(
            ServerSurvey.DatabaseRow row, List<DatabaseSurvey.OutdatedCollation> collations) {}

    List<HealthFinding> all() {
        List<HealthFinding> findings = new ArrayList<>(sequences());
        findings.addAll(collations());
        List<DatabaseSchedule.CheckedDatabase> failed =
                databases.stream().filter(it -> it.failure() != null).toList();
        if (!failed.isEmpty()) {
            findings.add(
                    HealthFinding.problem(
                                    "health checks",
                                    Grade.WARN,
                                    "%d of %d databases could not be checked"
                                            .formatted(failed.size(), databases.size()),
                                    "the check is repeated; if it keeps failing, look for a long-held lock, and for a rule in pg_hba.conf that rejects the superuser")
                            .withDetail(
                                    "database "
                                            + failed.getFirst().row().name()
                                            + ": "
                                            + failed.getFirst().failure()));
        }
        return findings;
    }

    private static DatabaseSurvey factsOf(DatabaseSchedule.CheckedDatabase database) {
        return Objects.requireNonNullElse(database.facts(), DatabaseSurvey.NONE);
    }

    double highestSequenceUse() {
        return databases.stream().mapToDouble(it -> factsOf(it).highestUse()).max().orElse(0);
    }

    long outdatedDatabases() {
        return outdated().size();
    }

    long uncheckedDatabases() {
        return databases.stream().filter(DatabaseSchedule.CheckedDatabase::isUnchecked).count();
    }

    private String coverage() {
        return uncheckedDatabases() == 0
                ? ""
                : "; %d of %d databases have not been checked yet"
                        .formatted(uncheckedDatabases(), databases.size());
    }

    private List<HealthFinding> sequences() {
        List<HealthFinding> findings =
                databases.stream()
                        .flatMap(database ->
                                factsOf(database).nearLimit().stream()
                                        .map(sequence ->
                                                Map.entry(database.row().name(), sequence)))
                        .sorted(Comparator.comparingDouble(it -> -it.getValue().use()))
                        .limit(MAX_FINDINGS)
                        .map(it -> sequence(it.getKey(), it.getValue()))
                        .toList();
        return findings.isEmpty()
                ? List.of(
                        HealthFinding.ok(
                                SEQUENCES,
                                "at most %d%% of a range is used%s"
                                        .formatted((int) (highestSequenceUse() * 100), coverage())))
                : findings;
    }

    private HealthFinding sequence(String database, DatabaseSurvey.SequenceUse sequence) {
        List<String> statements = new ArrayList<>();
        String detail =
                "%s.%s in database %s is at %d"
                        .formatted(sequence.schema(), sequence.name(), database, sequence.value());
        String remedy =
                sequence.canGrow()
                        ? "extend the sequence's range"
                        : "restart the sequence in a range that no row uses";
        DatabaseSurvey.FedColumn column =
                sequence.ofColumn() >= DatabaseSurvey.SEQUENCE_WARNING ? sequence.column() : null;
        if (column != null) {
            detail +=
                    ", and feeds %s.%s.%s of type %s"
                            .formatted(
                                    column.schema(), column.table(), column.name(), column.type());
            remedy =
                    "widen the column and the columns that reference it, which locks the table and can rewrite it"
                            + (column.type().matches("smallint|integer|numeric\\(.*")
                                    ? ""
                                    : ", and add the constraints of its domain to the column again");
            statements.add(
                    "ALTER TABLE %s ALTER COLUMN %s TYPE %s"
                            .formatted(
                                    RemedyCommands.identifier(column.schema(), column.table()),
                                    RemedyCommands.identifier(column.name()),
                                    column.isNumeric() ? "numeric(19)" : "bigint"));
        }
        if (sequence.canGrow() && sequence.ofOwnRange() >= DatabaseSurvey.SEQUENCE_WARNING) {
            statements.add(
                    "ALTER SEQUENCE %s AS bigint NO %s"
                            .formatted(
                                    RemedyCommands.identifier(sequence.schema(), sequence.name()),
                                    sequence.ascends() ? "MAXVALUE" : "MINVALUE"));
        }
        return HealthFinding.problem(
                        SEQUENCES,
                        sequence.use() >= SEQUENCE_CRITICAL ? Grade.FAIL : Grade.WARN,
                        "a sequence has used %d%% of %s range"
                                .formatted(
                                        (int) (sequence.use() * 100),
                                        column == null ? "its" : "its column's"),
                        "inserts fail at the limit, so " + remedy)
                .withDetail(detail)
                .withCommand(statements.isEmpty() ? null : commands.psql(database, statements));
    }

    private List<OutdatedDatabase> outdated() {
        Map<Long, DatabaseSurvey> facts =
                databases.stream()
                        .collect(Collectors.toMap(it -> it.row().oid(), DatabaseFindings::factsOf));
        return server.databases().stream()
                .map(row ->
                        new OutdatedDatabase(
                                row,
                                facts.getOrDefault(row.oid(), DatabaseSurvey.NONE).collations()))
                .filter(it -> it.row().collation() != null || !it.collations().isEmpty())
                .toList();
    }

    @SuppressWarnings("MixedMutabilityReturnType")
    private List<HealthFinding> collations() {
        List<OutdatedDatabase> outdated = outdated();
        if (outdated.isEmpty()) {
            return List.of(
                    HealthFinding.ok(
                            COLLATIONS,
                            "no recorded version differs from its library" + coverage()));
        }
        List<HealthFinding> findings =
                new ArrayList<>(
                        outdated.stream().limit(MAX_FINDINGS).map(this::collation).toList());
        if (outdated.size() > MAX_FINDINGS) {
            findings.add(
                    HealthFinding.problem(
                            COLLATIONS,
                            Grade.WARN,
                            "further databases with another version: "
                                    + (outdated.size() - MAX_FINDINGS),
                            "they are listed when the others have been repaired"));
        }
        return findings;
    }

    /// Refreshing a version only silences PostgreSQL's warning, so the indexes are rebuilt first.
    /// `REINDEX CONCURRENTLY` would skip exclusion constraints without failing.
    private HealthFinding collation(OutdatedDatabase database) {
        String name = RemedyCommands.identifier(database.row().name());
        List<String> statements = new ArrayList<>(List.of("REINDEX DATABASE " + name));
        List<String> details = new ArrayList<>(List.of("database " + database.row().name()));
        if (database.row().collation() != null) {
            statements.add("ALTER DATABASE " + name + " REFRESH COLLATION VERSION");
            details.add("default collation: " + database.row().collation());
        }
        for (DatabaseSurvey.OutdatedCollation collation : database.collations()) {
            statements.add(
                    "ALTER COLLATION "
                            + RemedyCommands.identifier(collation.schema(), collation.name())
                            + " REFRESH VERSION");
            details.add(collation.name() + ": " + collation.versions());
        }
        return HealthFinding.problem(
                        COLLATIONS,
                        Grade.WARN,
                        "a database was indexed with another version of a collation, so queries can miss rows",
                        "rebuild its indexes, which blocks writes and most reads of each table in turn, and only then record the new version")
                .withDetail(String.join("; ", details))
                .withCommand(commands.psql(database.row().name(), statements));
    }
}
