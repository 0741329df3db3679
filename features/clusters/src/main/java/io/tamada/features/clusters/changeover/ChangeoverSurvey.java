package io.tamada.features.clusters.changeover;

import io.tamada.command.ShellWord;
import io.tamada.config.NewCluster;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.clusters.host.ClusterInspector;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.HostReport;
import io.tamada.features.clusters.host.NodeAccess;
import io.tamada.features.clusters.host.SourceClaims;
import io.tamada.features.clusters.host.SourceIdentity;
import io.tamada.features.clusters.inventory.ClusterInfo;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.features.clusters.lifecycle.ClusterRequest;
import io.tamada.features.clusters.shared.Changeover;
import io.tamada.features.clusters.shared.DedicatedSettings;
import io.tamada.features.logical.AcceptedDifferences;
import io.tamada.features.logical.CopyObstacle;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Collects the facts for the assessment of a changeover. It changes nothing.
public record ChangeoverSurvey(HostMachine host, Changeover.ChangeoverRequest request) {

    /// The subject of a finding about an accepted name.
    static final String ACCEPT = "--accept";

    private static final String SUPERUSER_CLIENTS =
            """
            SELECT DISTINCT format('%s from %s', coalesce(nullif(application_name, ''), 'a program'), coalesce(host(client_addr), 'this machine'))
            FROM pg_stat_activity WHERE backend_type = 'client backend' AND usename = session_user AND application_name !~ '^(tamada$|pgBackRest|psql$)'
            """;

    /// @param creation the request for the new cluster; null if the changeover is not possible.
    public record SurveyResult(
            Changeover.ChangeoverAssessment assessment, @Nullable ClusterRequest creation) {}

    public SurveyResult run() throws IOException, SqlFailure, InterruptedException {
        var diagnosis = new Diagnosis();
        ClusterRequest creation = examine(diagnosis);
        boolean isPossible = diagnosis.count(Diagnosis.Grade.FAIL) == 0;
        return new SurveyResult(
                new Changeover.ChangeoverAssessment(isPossible, diagnosis.findings()),
                isPossible ? creation : null);
    }

    private @Nullable ClusterRequest examine(Diagnosis diagnosis)
            throws IOException, SqlFailure, InterruptedException {
        ClusterInventory inventory = host.inventory();
        String obstacle = obstacle(inventory);
        if (obstacle != null) {
            diagnosis.fail("cluster", obstacle, "");
            return null;
        }
        var old = ChangeoverCluster.of(host, request.source());
        SortedMap<String, HostReport> reports =
                HostReport.collect(host, "?name=" + request.newName());
        DedicatedSettings settings = DedicatedSettings.of(host.config());
        DedicatedCluster dedicated = inventory.find(old.name());
        String plan =
                dedicated == null
                        ? ChangeoverFindings.largestPlan(
                                        settings.plans().values(), reports.values())
                                .name()
                        : dedicated.plan().name();
        var creation =
                new ClusterRequest(
                        request.newName(),
                        request.to(),
                        Objects.requireNonNullElse(request.plan(), plan),
                        Objects.requireNonNullElse(request.nodes(), old.node().members().size()),
                        NewCluster.SyncPreset.of(old.node().config().synchronous()).label(),
                        /* source= */ null,
                        /* at= */ null,
                        old.name());
        String problem = creation.problem(settings);
        if (problem != null) {
            diagnosis.fail("new cluster", problem, "");
            return null;
        }
        var accepted = new AcceptedDifferences(Set.copyOf(request.accepted()));
        ChangeoverFindings.OldClusterFacts facts = readFacts(old, accepted, diagnosis);
        if (facts.major() >= ChangeoverFindings.OLDEST_SOURCE
                && facts.major() < request.to()
                && facts.databases() <= ChangeoverFindings.MAX_DATABASES) {
            new ChangeoverRehearsal(old, accepted, diagnosis).run(host, request.to());
            SettingsLeftBehind.addTo(diagnosis, old);
            for (String name : accepted.unmatched()) {
                diagnosis.warn(
                        ACCEPT,
                        "the check has found no difference named " + ShellWord.of(name),
                        "check its spelling");
            }
        }
        new ChangeoverFindings(creation, facts, machines(reports))
                .addTo(diagnosis, Objects.requireNonNull(creation.planIn(settings)));
        return creation;
    }

    private @Nullable String obstacle(ClusterInventory inventory) throws IOException {
        ClusterInfo info = new ClusterInspector(host).find(inventory, request.source());
        if (info == null) {
            return "There is no cluster named %s. Run tamada cluster list."
                    .formatted(ClusterRequest.quoted(request.source()));
        }
        NodeAccess node = host.node(info.name());
        String tie =
                Dependencies.of(ClusterView.EMPTY.withConfig(node.config()))
                        .conflict(
                                ClusterResource.MAJOR_VERSION,
                                "The cluster cannot be upgraded by changeover");
        if (tie != null) {
            return tie;
        } else if (inventory.find(request.newName()) != null || host.isHost(request.newName())) {
            return "A cluster named %s already exists. Choose another name with --name."
                    .formatted(request.newName());
        } else if (!info.state().equals(ClusterInfo.RUNNING)) {
            return "The cluster is %s. All its nodes must be running; see tamada cluster info %s."
                    .formatted(info.state(), info.name());
        } else if (node.config().pause()) {
            return "The cluster is paused. Run tamada cluster resume first.";
        }
        String identity = SourceIdentity.obstacle(node.agent());
        return identity == null ? SourceClaims.conflict(node, SourceClaims.CHANGEOVER) : identity;
    }

    private static ChangeoverFindings.OldClusterFacts readFacts(
            ChangeoverCluster old, AcceptedDifferences accepted, Diagnosis diagnosis)
            throws IOException, SqlFailure {
        try (SqlSession cluster = old.connect();
                SqlSession template = old.connect(ChangeoverCluster.TEMPLATE)) {
            List<Diagnosis.DoctorFinding> obstacles =
                    new ArrayList<>(
                            CopyObstacle.findAll(
                                    CopyObstacle.ObstacleScope.CLUSTER,
                                    cluster,
                                    ChangeoverCluster.MAIN_DATABASE,
                                    accepted));
            obstacles.addAll(
                    CopyObstacle.findAll(
                            CopyObstacle.ObstacleScope.TEMPLATE,
                            template,
                            ChangeoverCluster.TEMPLATE,
                            accepted));
            List<String> databases = ChangeoverCluster.databases(cluster);
            Set<String> extensions = new HashSet<>();
            for (String database :
                    databases.subList(
                            0, Math.min(databases.size(), ChangeoverFindings.MAX_DATABASES))) {
                try (SqlSession session = old.connect(database)) {
                    extensions.addAll(session.column("SELECT extname FROM pg_extension"));
                    obstacles.addAll(
                            CopyObstacle.findAll(
                                    CopyObstacle.ObstacleScope.DATABASE,
                                    session,
                                    database,
                                    accepted));
                }
            }
            obstacles.forEach(diagnosis::add);
            if (obstacles.isEmpty()) {
                diagnosis.ok("objects", "logical replication can copy all tables");
            }
            SqlRow sizes =
                    cluster.row(
                            "SELECT current_setting('server_version_num')::int / 10000, sum(pg_database_size(oid))::bigint FROM pg_database");
            return new ChangeoverFindings.OldClusterFacts(
                    (int) sizes.number(1),
                    databases.size(),
                    sizes.number(2),
                    extensions,
                    !cluster.rows(
                                    ChangeoverParameters.of(old, databases.size())
                                            .oldServerRestartQuery())
                            .isEmpty(),
                    old.node().config().pooling().pauses(),
                    cluster.column(SUPERUSER_CLIENTS));
        }
    }

    private SortedMap<String, ChangeoverFindings.MachineFacts> machines(
            SortedMap<String, HostReport> reports) throws IOException {
        SortedMap<String, ChangeoverFindings.MachineFacts> machines = new TreeMap<>();
        NodeAccess node = host.nodeAt(host.file());
        for (Member member : host.view().members()) {
            HostReport report = reports.get(member.name().value());
            if (report != null) {
                JsonNode upgrade = node.status(member, "/v1/upgrade?to=" + request.to());
                machines.put(
                        member.name().value(),
                        new ChangeoverFindings.MachineFacts(
                                report,
                                upgrade.path("extensions")
                                        .valueStream()
                                        .map(name -> name.asString(""))
                                        .collect(Collectors.toSet()),
                                upgrade.path("backup_problem").stringValue(null)));
            }
        }
        return machines;
    }
}
