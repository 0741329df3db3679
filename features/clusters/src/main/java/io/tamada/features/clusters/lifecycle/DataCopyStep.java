package io.tamada.features.clusters.lifecycle;

import io.tamada.config.AgentSettings;
import io.tamada.config.Secret;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.SecretStores;
import io.tamada.features.clusters.host.ClusterInspector;
import io.tamada.features.clusters.host.CopiedConfig;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.HostReport;
import io.tamada.features.clusters.host.NodeAccess;
import io.tamada.features.clusters.host.SourceClaims;
import io.tamada.features.clusters.host.SourceIdentity;
import io.tamada.features.clusters.inventory.ClusterInfo;
import io.tamada.features.clusters.inventory.ClusterOrigin;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.features.clusters.step.ClusterSteps;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.node.LastKnownConfig;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.config.ConnInfo;
import io.tamada.postgres.config.Passfile;
import io.tamada.postgres.offline.OfflineServer;
import io.tamada.postgres.pooler.PoolerRole;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// Fills the data directory of a new follower or fork on its first machine, which also has a node
/// of the source. The copy is complete, and has its own configuration, before any node is started.
/// The data is removed together with the cluster's record, so this step has nothing to undo.
record DataCopyStep(CreationKind kind, HostMachine host) implements StepAction {

    /// The note of the operation that names the first machine.
    static final String FIRST_MACHINE = "first_machine";

    /// Without its slot name, a subscription can be dropped without dropping the publisher's slot,
    /// which the source still uses.
    static final String DISABLE_SUBSCRIPTIONS =
            "UPDATE pg_catalog.pg_subscription SET subenabled = false, subslotname = NULL";

    /// The keys can only be opened with the secret of the source.
    private static final String FORGET_KEYS =
            "DO 'BEGIN IF pg_catalog.to_regclass(''tamada_catalog.keys'') IS NOT NULL THEN DELETE FROM tamada_catalog.keys; END IF; END'";

    /// Unfollowing has to control the logical replication workers in the dynamic configuration.
    private static final Pattern OWN_PARAMETER =
            Pattern.compile(
                    "(?i)\\s*("
                            + CopiedConfig.OWN_PARAMETERS
                            + "|max_logical_replication_workers)\\b");

    /// A copy would use the same directories as its source, on the same machine.
    static boolean hasTablespaces(Path data) throws IOException {
        return !DurableFiles.isEmptyOrAbsent(data.resolve("pg_tblspc"));
    }

    /// Makes `pg_tblspc` read-only while the cluster is a follower. The replay of `CREATE
    /// TABLESPACE` then fails, instead of writing to the files of the source. A base backup passes
    /// the mode on to the other nodes.
    static void restrictTablespaces(DedicatedCluster cluster, Path data) throws IOException {
        Path links = data.resolve("pg_tblspc");
        boolean isAllowed = cluster.followed() == null;
        if (Files.isDirectory(links) && Files.isWritable(links) != isAllowed) {
            Files.setPosixFilePermissions(
                    links, PosixFilePermissions.fromString(isAllowed ? "rwx------" : "r-x------"));
        }
    }

    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        return host.name().equals(operation.notes().get(FIRST_MACHINE));
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step) throws IOException {
        DedicatedCluster cluster = host.inventory().find(ClusterSteps.nameOf(operation));
        if (cluster == null) {
            return StepCheck.fail("The record of the cluster is gone.");
        } else if (!cluster.awaitsData()) {
            return StepCheck.done("The copy is complete.");
        }
        // The agent claims the files of this name first, so that it may delete them later.
        HostReport own = HostReport.collect(host, "").get(host.name());
        if (own == null || !own.clusterIds().contains(cluster.id())) {
            return StepCheck.waiting("Waiting for %s.".formatted(host.name()));
        }
        String source = Objects.requireNonNull(cluster.origin()).source();
        ClusterRequest request = OperationParameters.of(operation, ClusterRequest.class);
        String conflict = SourceClaims.conflict(host.node(source), kind.claimsOnSource(request));
        if (conflict != null) {
            return StepCheck.fail(conflict);
        }
        // A failover of the source must not use up the attempts of this step.
        if (request.at() == null) {
            ClusterInfo info = new ClusterInspector(host).find(host.inventory(), source);
            if (info != null && info.leader() == null) {
                return StepCheck.waiting("Waiting for a primary in %s.".formatted(source));
            } else if (info != null
                    && host.isHost(source)
                    && info.version() != 0
                    && info.version() != cluster.version()) {
                // No node could start on the copy.
                return StepCheck.fail(
                        "The cluster %s has changed its major version since this operation began. Try again."
                                .formatted(source));
            }
        }
        return StepCheck.execute("Copying to %s.".formatted(host.name()));
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step)
            throws IOException, SecretStoreException, InterruptedException {
        DedicatedCluster cluster = host.inventory().find(ClusterSteps.nameOf(operation));
        if (cluster == null || !cluster.awaitsData()) {
            return;
        }
        NodeAccess source = host.node(Objects.requireNonNull(cluster.origin()).source());
        Path data = host.files(cluster.name()).data();
        LocalClusters.createDirectories(data);
        Path state = InstanceSettings.stateDirectoryOf(data);
        host.killProcessesOf(data, state);
        DurableFiles.deleteTree(data);
        LocalClusters.createDirectories(data);
        Path work = Files.createDirectories(state.resolve("copy"));
        var server = new OfflineServer(source.instance().binaries().directory(), data, work, null);

        String target = OperationParameters.of(operation, ClusterRequest.class).at();
        if (target == null) {
            takeBaseBackup(source, cluster, server);
        } else {
            restore(source, target, server);
        }
        if (hasTablespaces(data)) {
            throw new IOException(
                    "The copy has a tablespace, which a dedicated cluster cannot have.");
        }
        server.prepare();
        server.removeFromAlterSystem(OWN_PARAMETER);
        server.resetMainConfiguration();
        ObjectNode config = CopiedConfig.of(LastKnownConfig.of(source.agent()), cluster);
        if (cluster.followed() == null) {
            host.recoverCopy(server, separation(source.agent()), secretOf(cluster));
        } else {
            config.set("standby_cluster", standbyCluster(source, cluster));
            var _ = DurableFiles.replace(data.resolve("standby.signal"), "");
        }
        // An agent prefers this file to the initial settings in its configuration file.
        var _ = DurableFiles.replace(data.resolve("patroni.dynamic.json"), config.toString());
        DurableFiles.deleteTree(work);
        host.updateCluster(cluster.id(), it -> it.withOrigin(ClusterOrigin::withData));
    }

    private void takeBaseBackup(NodeAccess source, DedicatedCluster cluster, OfflineServer server)
            throws IOException, InterruptedException {
        InstanceSettings instance = source.instance();
        Path passfile = server.workDirectory().resolve("pgpass");
        var _ = DurableFiles.replace(passfile, Passfile.ofAllRoles(instance));
        List<String> command =
                new ArrayList<>(
                        List.of(
                                instance.binary("pg_basebackup").toString(),
                                "--pgdata=" + server.data(),
                                "--dbname="
                                        + ConnInfo.forTool(
                                                NodeAccess.serverOf(source.leader()),
                                                instance.roles().replication(),
                                                passfile,
                                                null),
                                "--wal-method=stream",
                                "--checkpoint=fast",
                                "--no-manifest",
                                "--no-password"));
        if (cluster.followed() != null) {
            command.add("--slot=" + cluster.slot());
        }
        host.runBaseBackup(command, server.workDirectory());
    }

    private void restore(NodeAccess source, String target, OfflineServer server)
            throws IOException, InterruptedException {
        try (SqlSession primary = primaryOrNull(source)) {
            host.backups()
                    .restoreCopy(
                            source.instance(),
                            primary,
                            target,
                            server.data(),
                            server.workDirectory().resolve("restore.log"));
        } catch (SqlFailure failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    private static @Nullable SqlSession primaryOrNull(NodeAccess source) {
        try {
            return source.connect(source.leader());
        } catch (IOException | SqlFailure _) {
            return null;
        }
    }

    /// Returns the statements that make a fork independent of its source.
    private static List<String> separation(AgentSettings source) {
        String roles =
                Stream.concat(
                                Stream.of(PoolerRole.NAME, SourceIdentity.superuserOf(source)),
                                Stream.ofNullable(source.postgresql().replication().username()))
                        .map(SqlSession::literal)
                        .collect(Collectors.joining(", "));
        return List.of(
                DISABLE_SUBSCRIPTIONS,
                FORGET_KEYS,
                "UPDATE pg_catalog.pg_authid SET rolpassword = NULL WHERE rolname IN (%s)"
                        .formatted(roles));
    }

    private Secret secretOf(DedicatedCluster fork) throws IOException, SecretStoreException {
        String text =
                SecretStores.ofAgent(host.context()).get(DedicatedCluster.secretName(fork.id()));
        if (text == null) {
            throw new IOException("The secret store does not have the secret of the cluster.");
        }
        return new Secret(text);
    }

    private ObjectNode standbyCluster(NodeAccess source, DedicatedCluster follower)
            throws IOException {
        ClusterInfo info =
                new ClusterInspector(host).find(host.inventory(), source.agent().scope());
        if (info == null || info.leader() == null) {
            throw new IOException(
                    "The cluster %s has no primary.".formatted(source.agent().scope()));
        }
        return ApiJson.MAPPER
                .createObjectNode()
                .put("host", CopiedConfig.hosts(info.members(), ""))
                .put("port", info.port())
                .put("primary_slot_name", follower.slot());
    }
}
