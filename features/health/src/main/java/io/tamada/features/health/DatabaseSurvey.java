package io.tamada.features.health;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What only a session in the database itself can learn.
///
/// @param sequences the number of sequences.
/// @param highestUse the largest used fraction of a sequence's range.
/// @param nearLimit the fullest of the sequences that have reached [#SEQUENCE_WARNING].
/// @param collations collations that are in use and whose recorded version is outdated.
record DatabaseSurvey(
        long sequences,
        double highestUse,
        List<SequenceUse> nearLimit,
        List<OutdatedCollation> collations) {

    static final double SEQUENCE_WARNING = 0.75;

    static final DatabaseSurvey NONE = new DatabaseSurvey(0, 0, List.of(), List.of());

    /// @param ofOwnRange the used fraction of the sequence's own range; zero if it cycles.
    /// @param ofColumn the used fraction of the range of the narrowest column that it feeds.
    /// @param canGrow whether the sequence ends before the limit of `bigint`. One that runs toward
    ///     zero cannot grow, because the values beyond zero are probably in use.
    record SequenceUse(
            String schema,
            String name,
            long value,
            boolean ascends,
            boolean canGrow,
            double ofOwnRange,
            double ofColumn,
            @Nullable FedColumn column) {

        double use() {
            return Math.max(ofOwnRange, ofColumn);
        }
    }

    record FedColumn(String schema, String table, String name, String type, boolean isNumeric) {}

    record OutdatedCollation(String schema, String name, String versions) {}

    /// Opens a new session in the database.
    interface SessionSource {
        SqlSession open() throws SqlFailure;
    }

    /// A statement keeps a lock on each sequence that it has read. Larger batches could fill the
    /// server's lock table, and keep `DROP DATABASE` waiting.
    static final int BATCH = 500;

    private static final int MAX_SEQUENCES = 3;

    /// A sequence feeds the column that owns it, and every column whose default names it. A domain
    /// has the output function of its base type. An inherited column is changed through its parent.
    private static final String SEQUENCES =
            """
            WITH batch AS MATERIALIZED (
                SELECT seqrelid, relnamespace, relname, seqincrement > 0 AS ascends, seqcycle, seqmin::numeric, seqmax::numeric
                  FROM pg_sequence JOIN pg_class AS c ON c.oid = seqrelid
                 WHERE seqrelid > ?::oid AND relpersistence <> 't' ORDER BY seqrelid LIMIT %d),
            state AS MATERIALIZED (
                SELECT batch.*, pg_sequence_last_value(seqrelid) AS value, fed.*,
                       greatest(seqmin, -top - 1) AS low, least(seqmax, top) AS high
                  FROM batch LEFT JOIN LATERAL (
                    SELECT attrelid, attname, atttypid, atttypmod, top, typoutput = 'numeric_out'::regproc AS is_numeric
                      FROM (SELECT refobjid, refobjsubid FROM pg_depend
                             WHERE classid = 'pg_class'::regclass AND objid = seqrelid AND refobjsubid > 0
                            UNION ALL
                            SELECT adrelid, adnum FROM pg_depend JOIN pg_attrdef AS d ON d.oid = objid
                             WHERE refclassid = 'pg_class'::regclass AND refobjid = seqrelid AND classid = 'pg_attrdef'::regclass
                           ) AS used (relation, number)
                      JOIN pg_attribute ON attrelid = relation AND attnum = number
                      JOIN pg_type AS t ON t.oid = atttypid,
                      LATERAL (SELECT CASE WHEN typoutput = 'int2out'::regproc THEN 32767
                                           WHEN typoutput = 'int4out'::regproc THEN 2147483647
                                           WHEN typoutput = 'numeric_out'::regproc AND greatest(atttypmod, typtypmod) & 65535 = 4
                                           THEN 10::numeric ^ least(19, greatest(atttypmod, typtypmod) >> 16) - 1 END) AS range (top)
                     WHERE top < 9223372036854775807 ORDER BY top, attinhcount LIMIT 1) AS fed ON true),
            fullest AS (
                SELECT *, count(*) OVER () AS total, max(seqrelid) OVER () AS last FROM state, LATERAL (SELECT
                    CASE WHEN NOT seqcycle THEN
                        CASE WHEN ascends THEN value - seqmin ELSE seqmax - value END / (seqmax - seqmin) END AS own,
                    CASE WHEN ascends AND top <= seqmax AND NOT (seqcycle AND top = seqmax) THEN (value - least(low, top - 1)) / greatest(top - low, 1)
                         WHEN NOT ascends AND -top - 1 >= seqmin AND NOT (seqcycle AND -top - 1 = seqmin)
                         THEN (greatest(high, -top) - value) / greatest(high + top + 1, 1) END AS of_column) AS use
                 ORDER BY greatest(own, of_column) DESC NULLS LAST LIMIT %d)
            SELECT total, last, (SELECT nspname FROM pg_namespace WHERE oid = fullest.relnamespace), fullest.relname, coalesce(value, 0), ascends,
                   CASE WHEN ascends THEN seqmax BETWEEN 1 AND 9223372036854775806 ELSE seqmin BETWEEN -9223372036854775807 AND -1 END,
                   coalesce(own, 0), coalesce(of_column, 0),
                   (SELECT nspname FROM pg_namespace WHERE oid = c.relnamespace), c.relname, attname, format_type(atttypid, atttypmod), is_numeric
              FROM fullest LEFT JOIN pg_class AS c ON c.oid = attrelid\
            """
                    .formatted(BATCH, MAX_SEQUENCES);

    /// Every database has hundreds of collations, so only those that an object uses are examined.
    /// PostgreSQL records no dependency on a built-in one, such as `unicode`.
    private static final String COLLATIONS =
            """
            WITH used AS MATERIALIZED (
                SELECT collnamespace, collname, collversion, oid FROM pg_collation
                 WHERE collversion IS NOT NULL AND (oid = ANY (ARRAY(SELECT DISTINCT refobjid FROM pg_depend WHERE refclassid = 'pg_collation'::regclass))
                    OR CASE WHEN oid < 12000 AND collversion <> pg_collation_actual_version(oid)
                            THEN EXISTS (SELECT FROM pg_index WHERE pg_collation.oid = ANY (indcollation)) END))
            SELECT (SELECT nspname FROM pg_namespace WHERE oid = collnamespace), collname,
                   'recorded ' || collversion || ', now ' || pg_collation_actual_version(oid)
              FROM used WHERE collversion <> pg_collation_actual_version(oid) ORDER BY 1, 2 LIMIT 20\
            """;

    /// Each batch of sequences has its own session, so that no session lasts long.
    static DatabaseSurvey read(SessionSource login) throws SqlFailure {
        List<OutdatedCollation> collations = List.of();
        List<SequenceUse> fullest = List.of();
        long count = 0;
        String after = "0";
        List<SqlRow> rows;
        do {
            try (SqlSession session = login.open()) {
                if (count == 0) {
                    collations =
                            session.rows(COLLATIONS).stream()
                                    .map(row ->
                                            new OutdatedCollation(
                                                    row.text(1), row.text(2), row.text(3)))
                                    .toList();
                }
                rows = session.rows(SEQUENCES, after);
            }
            fullest =
                    Stream.concat(fullest.stream(), rows.stream().map(DatabaseSurvey::sequence))
                            .sorted(Comparator.comparingDouble(SequenceUse::use).reversed())
                            .limit(MAX_SEQUENCES)
                            .toList();
            if (!rows.isEmpty()) {
                count += rows.getFirst().number(1);
                after = rows.getFirst().text(2);
            }
        } while (!rows.isEmpty() && rows.getFirst().number(1) == BATCH);
        return new DatabaseSurvey(
                count,
                fullest.isEmpty() ? 0 : fullest.getFirst().use(),
                fullest.stream().filter(it -> it.use() >= SEQUENCE_WARNING).toList(),
                collations);
    }

    private static SequenceUse sequence(SqlRow row) {
        return new SequenceUse(
                row.text(3),
                row.text(4),
                row.number(5),
                row.isTrue(6),
                row.isTrue(7),
                Math.clamp(Double.parseDouble(row.text(8)), 0, 1),
                Math.clamp(Double.parseDouble(row.text(9)), 0, 1),
                row.textOrNull(11) == null
                        ? null
                        : new FedColumn(
                                row.text(10),
                                row.text(11),
                                row.text(12),
                                row.text(13),
                                row.isTrue(14)));
    }

    boolean hasFindings() {
        return !nearLimit.isEmpty() || !collations.isEmpty();
    }
}
