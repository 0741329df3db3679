package io.tamada.features.imports.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.dcs.secret.SecretCipher;
import io.tamada.features.logical.AcceptedDifferences;
import io.tamada.features.logical.CopyScope;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.rest.api.ProblemException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The parameters of the operation, as the check has determined them. They contain no secret.
///
/// @param name names everything that the import creates: the slot, the publication, the schemas,
///     the secret and the directory.
/// @param database the name of the new database.
/// @param source the host, the port and the database of the source, for people.
/// @param locksSource whether the login can make the source reject writes.
/// @param tableBytes the size of the tables without their indexes; 0 if it is unknown.
/// @param sourceBytes the size of the tables with their indexes; 0 if it is unknown.
/// @param settings those that the new database gets.
/// @param searchPath the search path that the source's login has.
/// @param timeZone that of the source, in which materialized views are refreshed.
/// @param formerIdentities the tables that have `REPLICA IDENTITY FULL` for the time of the import.
@RecordBuilder
public record ImportPlan(
        String name,
        String database,
        ImportMethod method,
        String source,
        boolean locksSource,
        int tables,
        long tableBytes,
        long sourceBytes,
        long maxWalBytes,
        int jobs,
        List<String> accepted,
        List<String> omittedSchemas,
        List<SourceExtension> extensions,
        DatabaseLocale locale,
        Map<String, String> settings,
        String searchPath,
        String timeZone,
        ImportRoles roles,
        FunctionPaths functionPaths,
        Map<String, FormerIdentity> formerIdentities)
        implements ImportPlanBuilder.With {

    /// The plans of earlier releases lack the last three components.
    public ImportPlan {
        roles = Objects.requireNonNullElse(roles, ImportRoles.NONE);
        functionPaths = Objects.requireNonNullElse(functionPaths, FunctionPaths.ALL);
        formerIdentities = Objects.requireNonNullElse(formerIdentities, Map.of());
    }

    public static final String KIND = "import-database";

    private static final String ID = "[0-9a-f]{8}";

    public static String newId() {
        return HexFormat.of().formatHex(SecretCipher.randomBytes(4));
    }

    /// @throws ProblemException if the ID is invalid.
    public static String nameOf(String id) {
        if (!id.matches(ID)) {
            throw ProblemException.invalidRequest(
                    "upload: found other text, expected 8 hexadecimal digits in lowercase");
        }
        return CopyScope.IMPORT_PREFIX + id;
    }

    public static ImportPlan of(DurableOperation operation) {
        return OperationParameters.of(operation, ImportPlan.class);
    }

    /// Whether the plan has all its parts. Its name appears unquoted in statements and paths.
    public boolean wellFormed() {
        return Stream.of(
                                name,
                                database,
                                method,
                                source,
                                accepted,
                                omittedSchemas,
                                extensions,
                                locale,
                                settings,
                                searchPath,
                                timeZone)
                        .noneMatch(Objects::isNull)
                && name.matches(CopyScope.IMPORT_PREFIX + ID)
                && jobs >= 1
                && jobs <= ImportRequest.MAX_JOBS;
    }

    public boolean replicates() {
        return method == ImportMethod.LOGICAL;
    }

    public CopyScope scope() {
        return new CopyScope(
                name,
                true,
                replicates(),
                omittedSchemas,
                extensions.stream().map(SourceExtension::name).toList(),
                searchPath,
                timeZone);
    }

    /// Whether the new database has this schema before the restore.
    public boolean providesSchema(String schema) {
        return schema.equals("public")
                || extensions.stream().anyMatch(it -> it.schema().equals(schema));
    }

    /// Returns the statements that give the tables their former replica identities.
    public List<String> identityReversals() {
        return formerIdentities.entrySet().stream()
                .map(it -> it.getValue().reversal(it.getKey()))
                .toList();
    }

    /// Returns the name by which `--accept` refers to an object.
    public String differenceOf(String object) {
        return object + " in " + database;
    }

    public boolean accepts(String object) {
        return differences(List.of()).has(differenceOf(object));
    }

    public AcceptedDifferences differences(List<String> more) {
        return new AcceptedDifferences(
                Stream.concat(accepted.stream(), more.stream()).collect(Collectors.toSet()));
    }

    /// Returns the statement that makes the source accept writes again.
    public String reopening() {
        return "SELECT setval(to_regclass('%s.block'), 0);".formatted(name);
    }

    /// Returns the statements that remove the triggers. Without the timeout, one long reader would
    /// make all others wait.
    public String schemaRemoval() {
        return "SET lock_timeout = '1s'; DROP SCHEMA IF EXISTS %s CASCADE;".formatted(name);
    }

    /// Returns the statements that end the replication in the source; empty if there is none.
    public String slotRemoval() {
        return replicates()
                ? "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '%1$s'; DROP PUBLICATION IF EXISTS %1$s;"
                                .formatted(name)
                        + identityReversals().stream()
                                .map(it -> " " + it + ";")
                                .collect(Collectors.joining())
                : "";
    }

    /// Returns the statements that remove everything from the source; empty if the import creates
    /// nothing there.
    public String cleanup() {
        return locksSource
                ? (slotRemoval() + " " + reopening() + " " + schemaRemoval()).strip()
                : "";
    }
}
