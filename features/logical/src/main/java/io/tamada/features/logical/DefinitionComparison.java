package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Compares all objects in the catalogs of the source with those of the target. Both lists are read
/// in small batches, so their size does not matter.

public final class DefinitionComparison {

    private static final int BATCH = 200;
    static final int MAX_DIFFERENCES = 1000;

    private static final String EXTENSION_MEMBERS =
            """
            SELECT type || ' ' || identity, 'extension ' || quote_ident(extname)
            FROM pg_extension AS e JOIN pg_depend ON refobjid = e.oid AND deptype = 'e', pg_identify_object(classid, objid, 0)
            WHERE extname = ? AND type <> 'table'
            """;

    private final CatalogQuery queries;

    /// @param ownRoles the roles that each side has for itself, as a list for SQL.
    public DefinitionComparison(DatabasePair any, String ownRoles) throws IOException, SqlFailure {
        this.queries = new CatalogQuery(any.source(), any.target(), ownRoles, any.scope());
    }

    /// Returns a comparison for an import, which ignores roles.
    public static DefinitionComparison ofImport(DatabasePair pair) throws IOException, SqlFailure {
        return new DefinitionComparison(pair, "(NULL)");
    }

    /// Returns a text that changes whenever a definition in the database changes on either side. It
    /// takes a fraction of the time of a comparison.
    public String fingerprint(DatabasePair pair) throws IOException, SqlFailure {
        String query = queries.fingerprint();
        return pair.source().value(query) + " " + pair.target().value(query);
    }

    /// Compares the roles, the databases and their settings.
    public List<CopyDifference> ofCluster(
            SqlSession source, SqlSession target, AcceptedDifferences accepted) throws SqlFailure {

        return compare(source, target, accepted, queries.clusterRules(), "", name -> name);
    }

    /// Compares the objects in a database.
    ///
    /// @param restoration is applied to the target for the time of the comparison.
    public List<CopyDifference> ofDatabase(DatabasePair pair, String restoration)
            throws IOException, SqlFailure {
        Map<String, String> extensions =
                pair.scope().isForeign() ? Map.of() : membersOfOtherVersions(pair);
        List<CopyDifference> differences =
                new ArrayList<>(
                        compare(
                                pair.source(),
                                pair.target(),
                                pair.accepted(),
                                queries.databaseRules(),
                                restoration,
                                name -> pair.nameOf(extensions.getOrDefault(name, name))));
        for (String catalog : queries.unknownCatalogs()) {
            String name = pair.nameOf("catalog " + catalog);
            if (!pair.accepted().has(name)
                    && !pair.source().rows("SELECT FROM %s LIMIT 1".formatted(catalog)).isEmpty()) {
                differences.add(new CopyDifference(name, "has objects that cannot be compared"));
            }
        }
        return differences;
    }

    /// Another version of an extension has other members, which count as one difference. Its tables
    /// do not, because they have data.
    private static Map<String, String> membersOfOtherVersions(DatabasePair pair)
            throws IOException, SqlFailure {
        String query = "SELECT extname, extversion FROM pg_extension";
        Map<String, String> versions = new HashMap<>();
        pair.target().rows(query).forEach(row -> versions.put(row.text(1), row.text(2)));
        Map<String, String> members = new HashMap<>();
        for (SqlRow extension : pair.source().rows(query)) {
            if (!extension.text(2).equals(versions.get(extension.text(1)))) {
                for (SqlSession session : List.of(pair.source(), pair.target())) {
                    session.rows(EXTENSION_MEMBERS, extension.text(1))
                            .forEach(row -> members.put(row.text(1), row.text(2)));
                }
            }
        }
        return members;
    }

    private List<CopyDifference> compare(
            SqlSession original,
            SqlSession copy,
            AcceptedDifferences accepted,
            List<CatalogRule> rules,
            String restoration,
            UnaryOperator<String> naming)
            throws SqlFailure {
        SortedMap<String, NavigableSet<String>> found = new TreeMap<>();
        try (var source = new ObjectCursor(original, "", queries.forSource(rules));
                var target = new ObjectCursor(copy, restoration, queries.forTarget(rules))) {
            while (source.peek() != null || target.peek() != null) {
                SqlRow expected = source.peek();
                SqlRow actual = target.peek();
                int order =
                        expected == null || actual == null
                                ? (expected == null ? 1 : -1)
                                : Long.compare(expected.number(1), actual.number(1));
                SqlRow row = order <= 0 ? source.take() : target.take();
                String text =
                        order == 0
                                ? change(copy, row, target.take())
                                : absence(row.text(3), order < 0);
                String name = naming.apply(row.text(2));
                if (text != null
                        && !accepted.has(name)
                        && (found.size() < MAX_DIFFERENCES || found.containsKey(name))) {
                    found.computeIfAbsent(name, _ -> new TreeSet<>()).add(text);
                }
            }
        }
        return found.entrySet().stream()
                .map(it -> new CopyDifference(it.getKey(), summary(it.getKey(), it.getValue())))
                .toList();
    }

    private static String absence(String part, boolean isInSource) {
        if (part.isEmpty()) {
            return isInSource ? "is missing in the copy" : "exists only in the copy";
        }
        return (isInSource ? "lacks its %s in the copy" : "has its %s only in the copy")
                .formatted(part);
    }

    private static String summary(String name, NavigableSet<String> texts) {
        if (name.startsWith("extension ") && texts.size() > 1) {
            return "is missing in the copy, or has another version with other objects";
        }
        return texts.stream()
                .filter(text -> text.matches("(is missing|exists only) .*"))
                .findFirst()
                .orElseGet(() -> texts.stream().limit(3).collect(Collectors.joining(", and ")));
    }

    /// Returns how two rows for the same part of an object differ, or null if they do not.
    private static @Nullable String change(SqlSession target, SqlRow expected, SqlRow actual)
            throws SqlFailure {
        if (expected.text(4).equals(actual.text(4))) {
            return null;
        }
        JsonNode before = ApiJson.parse(expected.text(4));
        JsonNode after = ApiJson.parse(actual.text(4));
        NavigableSet<String> aspects = new TreeSet<>();
        Stream.of(before, after).forEach(it -> it.propertyNames().forEach(aspects::add));
        List<String> changed = new ArrayList<>();
        for (String aspect : aspects) {
            JsonNode one = before.path(aspect);
            JsonNode other = after.path(aspect);
            if (!ObjectSpelling.isSame(aspect, one, other)
                    && !(one.isString()
                            && other.isString()
                            && RestatedDefinition.isSame(
                                    target,
                                    aspect,
                                    actual.text(5),
                                    one.asString(""),
                                    other.asString("")))) {
                changed.add(
                        aspect.replaceFirst("^\\w+owner$|^datdba$", "owner")
                                .replaceFirst("^\\w+acl$", "privileges")
                                .replaceFirst(" statement$", " definition"));
            }
        }
        String part = expected.text(3);
        return changed.isEmpty()
                ? null
                : "differs in its "
                        + (part.isEmpty()
                                ? String.join(", ", changed)
                                : "%s (%s)".formatted(part, String.join(", ", changed)));
    }

    /// Reads the result of a query in a transaction, which is rolled back at the end.
    private static final class ObjectCursor implements AutoCloseable {

        private final SqlSession session;
        private final Deque<SqlRow> batch = new ArrayDeque<>();
        private boolean isExhausted;

        ObjectCursor(SqlSession session, String preparation, String query) throws SqlFailure {
            this.session = session;
            session.execute("BEGIN;%s;DECLARE objects CURSOR FOR %s".formatted(preparation, query));
        }

        @Nullable SqlRow peek() throws SqlFailure {
            while (batch.isEmpty() && !isExhausted) {
                batch.addAll(session.rows("FETCH %d FROM objects".formatted(BATCH)));
                isExhausted = batch.size() < BATCH;
                batch.removeIf(row -> row.text(4).isEmpty());
            }
            return batch.peekFirst();
        }

        SqlRow take() {
            return batch.removeFirst();
        }

        @Override
        public void close() throws SqlFailure {
            session.execute("ROLLBACK");
        }
    }
}
