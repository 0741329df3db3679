package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Copies and compares the values of the sequences, which logical replication does not transfer.

public final class SequenceCopy {

    private static final String SEQUENCES =
            "SELECT oid, oid::regclass::text AS name FROM pg_class AS c WHERE relkind = 'S' AND relpersistence <> 't' AND ";

    private final DatabasePair pair;

    public SequenceCopy(DatabasePair pair) {
        this.pair = pair;
    }

    /// Each sequence of a query takes a lock. A sequence that the target lacks is a difference of
    /// the definitions.
    private RelationBatches batches() throws IOException, SqlFailure {
        return new RelationBatches(pair, SEQUENCES + pair.scope().relations(), "true");
    }

    /// `pg_sequences` has no value for a sequence that was restarted, so each one is read itself.
    private static List<String> values(SqlSession session, List<String> names) throws SqlFailure {
        return session.column(
                IntStream.range(0, names.size())
                        .mapToObj(i ->
                                "SELECT format('%%L, %%L', last_value, is_called), %d FROM %s"
                                        .formatted(i, names.get(i)))
                        .collect(Collectors.joining(" UNION ALL ", "", " ORDER BY 2")));
    }

    public void copy() throws IOException, SqlFailure {
        try (RelationBatches batches = batches()) {
            for (var names = batches.nextInTarget();
                    !names.isEmpty();
                    names = batches.nextInTarget()) {
                copy(names);
            }
        }
    }

    private void copy(List<String> names) throws IOException, SqlFailure {
        List<String> values = values(pair.source(), names);
        pair.target()
                .execute(
                        IntStream.range(0, names.size())
                                .mapToObj(i ->
                                        "setval(%s, %s)"
                                                .formatted(
                                                        SqlSession.literal(names.get(i)),
                                                        values.get(i)))
                                .collect(Collectors.joining(", ", "SELECT ", "")));
    }

    public List<CopyDifference> compare() throws IOException, SqlFailure {
        List<CopyDifference> differences = new ArrayList<>();
        try (RelationBatches batches = batches()) {
            for (var names = batches.nextInTarget();
                    !names.isEmpty();
                    names = batches.nextInTarget()) {
                List<String> expected = values(pair.source(), names);
                List<String> found = values(pair.target(), names);
                for (int i = 0; i < names.size(); i++) {
                    String name = pair.nameOf("value of sequence " + names.get(i));
                    if (!expected.get(i).equals(found.get(i))
                            && !pair.accepted().has(name)
                            && differences.size() < DefinitionComparison.MAX_DIFFERENCES) {
                        differences.add(new CopyDifference(name, "differs in the copy"));
                    }
                }
            }
        }
        return differences;
    }
}
