package io.tamada.features.databases;

import io.tamada.command.DedicatedFiles;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.Upstream;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.features.databases.catalog.KeyVault;
import io.tamada.features.databases.catalog.SqlRunner;
import io.tamada.features.databases.change.PrimarySite;
import io.tamada.features.databases.model.CatalogSite;
import io.tamada.features.databases.model.DatabaseSettings;
import io.tamada.features.operations.OperationsFeature;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.postgres.pooler.PoolerRole;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives the changes access to the server, the secret store and the backups of this agent.
final class AgentPrimarySite implements PrimarySite {

    private static final Logger LOG = LoggerFactory.getLogger(AgentPrimarySite.class);

    /// Dropping a database needs a checkpoint, and some extensions take long to install.
    static final Duration STATEMENT_TIMEOUT = Duration.ofMinutes(4);

    private static final Duration STANDBY_TIMEOUT = Duration.ofSeconds(2);

    private final FeatureContext context;

    AgentPrimarySite(FeatureContext context) {
        this.context = context;
    }

    ClusterConfig config() {
        return context.clusterConfig();
    }

    ClusterView view() {
        return context.cluster().lastView();
    }

    String name() {
        return context.settings().name().value();
    }

    @Override
    public SqlRunner connect(String database) throws SqlFailure {
        return SqlRunner.of(context.server().connect(database, STATEMENT_TIMEOUT));
    }

    @Override
    public SqlRunner connectForExtensions(String database) throws SqlFailure {
        return SqlRunner.of(context.server().connectForExtensions(database, STATEMENT_TIMEOUT));
    }

    @Override
    public KeyVault vault() {
        return KeyVault.ofAgent(context);
    }

    @Override
    public Map<String, List<SqlRow>> queryStandbys(String query) {
        Map<String, List<SqlRow>> rows = new TreeMap<>();
        for (Member member : view().members()) {
            Upstream server = Upstream.ofConnUrl(member.connUrl());
            if (server == null || member.name().value().equals(name())) {
                continue;
            }
            try (SqlSession standby =
                    SqlSession.remote(
                            context.server().sessions(),
                            server,
                            roles().superuser(),
                            STANDBY_TIMEOUT)) {
                rows.put(member.name().value(), standby.rows(query));
            } catch (SqlFailure failure) {
                LOG.warn(
                        "The sessions on {} cannot be checked: {}",
                        member.name(),
                        failure.getMessage());
            }
        }
        return rows;
    }

    @Override
    public Set<String> agentRoles() {
        InstanceSettings.DatabaseRoles roles = roles();
        Set<String> names = new TreeSet<>(Set.of(PoolerRole.NAME));
        names.add(roles.superuser().name());
        names.add(roles.replication().name());
        if (roles.rewind() != null) {
            names.add(roles.rewind().name());
        }
        return names;
    }

    private InstanceSettings.DatabaseRoles roles() {
        return context.server().settings().roles();
    }

    @Override
    public DatabaseSettings settings() {
        return DatabaseSettings.of(config());
    }

    @Override
    public CatalogSite identity() {
        Path file = context.configFile();
        return new CatalogSite(
                context.settings().scope(), file != null && DedicatedFiles.isMarked(file));
    }

    /// Whether this is a dedicated cluster that has taken nothing from another cluster, according
    /// to the host's record of it.
    boolean isDedicatedOriginal() {
        Path data = context.settings().postgresql().dataDirectory();
        try {
            return identity().isDedicated()
                    && !ApiJson.parse(
                                    Files.readString(
                                            data.resolveSibling(
                                                    context.settings().scope() + ".json")))
                            .has("origin");
        } catch (IOException _) {
            return false;
        }
    }

    /// Returns null if this node cannot be a host.
    @Nullable HostedClusters hostedClusters() {
        var host = context.features().find(HostedClusters.ClusterHost.class);
        return host == null ? null : host.hostedClusters();
    }

    @Override
    public ChangeoverSettings changeover() {
        return ChangeoverSettings.of(config());
    }

    @Override
    public boolean hasActiveImport(String database) {
        return operations().operationReplacing(ClusterResource.database(database)) != null;
    }

    @Override
    public boolean hasBackups() {
        return !ApiJson.parse(config().json())
                .at("/tamada/backup/repository")
                .asString("")
                .isEmpty();
    }

    @Override
    public @Nullable String startBackup(String note, String actor) {
        try {
            return operations()
                    .submit(
                            "backup",
                            ApiJson.MAPPER.createObjectNode().put("note", note),
                            actor.isEmpty() ? name() : actor);
        } catch (ProblemException refusal) {
            if (refusal.problem().code().equals("operation_conflict")) {
                return null;
            }
            throw refusal;
        }
    }

    @Override
    public BackupProgress backupProgress(String id) {
        DurableOperation operation = operations().find(id);
        if (operation == null) {
            return new BackupProgress.Failed("The record of operation %s is gone.".formatted(id));
        } else if (operation.state() == OperationState.SUCCEEDED) {
            return new BackupProgress.Complete();
        }
        return operation.state().isFinished()
                ? new BackupProgress.Failed(operation.result())
                : new BackupProgress.Running();
    }

    OperationsFeature operations() {
        return context.features().get(OperationsFeature.class);
    }

    @Override
    public void event(EventKind kind, String text, String actor) {
        LOG.info("{}", text);
        context.cluster().record(kind, name(), text, actor);
    }

    @Override
    public Instant now() {
        return Instant.now();
    }
}
