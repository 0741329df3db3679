package io.tamada.features.imports.run;

import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.SecretStores;
import io.tamada.features.databases.shared.ImportTargets;
import io.tamada.features.databases.shared.ImportTargets.ImportTarget;
import io.tamada.features.imports.dump.ImportTools;
import io.tamada.features.imports.model.ImportFailure;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.SourceLogin;
import io.tamada.features.imports.server.ApplicationSettings;
import io.tamada.features.imports.server.ForeignServer;
import io.tamada.features.imports.server.ImportDisk;
import io.tamada.features.imports.server.LocalTarget;
import io.tamada.features.imports.server.RoleMapping;
import io.tamada.features.imports.server.VisibleRows;
import io.tamada.features.logical.CopyDifference;
import io.tamada.features.logical.DatabasePair;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the agent provides to one import.
public record ImportResources(FeatureContext context, ImportPlan plan, ImportActivity activity) {

    public static Path directory(FeatureContext context) {
        return context.stateDirectory().resolve("imports");
    }

    /// Returns tools that stop before the disk is full.
    public static ImportTools tools(FeatureContext context, String name) {
        InstanceSettings server = context.server().settings();
        return new ImportTools(
                server::binary,
                directory(context).resolve(name),
                _ -> ImportDisk.of(server).requireSpace());
    }

    public static ImportTargets targets(FeatureContext context) {
        return context.features().get(ImportTargets.ImportHost.class).importTargets();
    }

    ImportTools tools() throws IOException {
        Files.createDirectories(work(), DurableFiles.PRIVATE_DIRECTORY);
        return tools(context, plan.name());
    }

    Path work() {
        return directory(context).resolve(plan.name());
    }

    ImportTargets targets() {
        return targets(context);
    }

    @Nullable ImportTarget database() {
        return targets().find(plan.database(), plan.name());
    }

    ImportTarget requireDatabase() throws IOException {
        ImportTarget database = database();
        if (database == null) {
            throw new IOException("The database %s is gone.".formatted(plan.database()));
        }
        return database;
    }

    LocalTarget target() throws IOException, SqlFailure {
        return LocalTarget.of(context.server(), plan, requireDatabase());
    }

    /// Opens a superuser's session outside of the new database.
    SqlSession local() throws SqlFailure {
        return context.server().connect("postgres", ForeignServer.TIMEOUT);
    }

    @Nullable String storedLogin() throws IOException {
        try {
            return plan.method() == ImportMethod.FILE
                    ? null
                    : SecretStores.ofAgent(context).get(plan.name());
        } catch (SecretStoreException failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    public static void forgetLogin(FeatureContext context, String name) throws IOException {
        try {
            SecretStores.ofAgent(context).removeIf(name::equals);
        } catch (SecretStoreException failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    ForeignServer source() throws IOException {
        String login = storedLogin();
        if (login == null) {
            throw new ImportFailure("The secret store no longer has the login of the source.");
        }
        return ForeignServer.of(ApiJson.read(login, SourceLogin.class), plan.name(), work());
    }

    /// @param accepted differences in addition to those of the plan.
    DatabasePair pair(Duration timeout, List<String> accepted) throws IOException, SqlFailure {
        return new DatabasePair(
                source(),
                target(),
                plan.database(),
                plan.differences(accepted),
                timeout,
                plan.scope());
    }

    /// @param source null for a dump file.
    RoleMapping roleMapping(SqlSession owner, @Nullable SqlSession source) throws IOException {
        ImportTarget database = requireDatabase();
        return new RoleMapping(plan, database.owner(), database.reader(), owner, source);
    }

    /// Returns what the application would see differently in the copy.
    List<CopyDifference> applicationDifferences(DatabasePair pair)
            throws IOException, SqlFailure, InterruptedException {
        // An earlier release has started this import, and has not copied the application's
        // settings.
        if (plan.roles().application() == null) {
            return List.of();
        }
        RoleMapping mapping = roleMapping(pair.target(), pair.source());
        return Stream.concat(
                        new ApplicationSettings(plan, tools())
                                .compare(source(), target(), pair).stream(),
                        new VisibleRows(mapping, pair.accepted())
                                .differences(mapping.tablesToForce()).stream())
                .toList();
    }

    /// Throws if the import has to stop.
    void requireHealth() throws IOException {
        ImportDisk.of(context.server().settings()).requireSpace();
        String failure = activity.failure();
        if (failure != null) {
            throw new ImportFailure(failure);
        }
    }
}
