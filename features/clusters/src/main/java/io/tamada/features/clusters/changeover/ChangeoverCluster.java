package io.tamada.features.clusters.changeover;

import io.tamada.core.net.HostPort;
import io.tamada.core.postgres.Upstream;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.NodeAccess;
import io.tamada.features.clusters.host.SourceIdentity;
import io.tamada.features.logical.CopyServer;
import io.tamada.features.logical.ToolAccess;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.config.ConnInfo;
import io.tamada.postgres.config.Passfile;
import io.tamada.postgres.pooler.PoolerRole;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.document.ClusterMember;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// The old or the new cluster of a changeover, reached through its node on this machine.
record ChangeoverCluster(NodeAccess node) implements CopyServer, ToolAccess {

    /// Only the definitions in this database are copied.
    static final String TEMPLATE = "template1";

    /// The database that has the catalog of `tamada db`, and records the handover.
    static final String MAIN_DATABASE = "postgres";

    static final Duration TIMEOUT = Duration.ofSeconds(30);

    static ChangeoverCluster of(HostMachine host, String name) throws IOException {
        return new ChangeoverCluster(host.node(name));
    }

    String name() {
        return node.agent().scope();
    }

    ChangeoverSettings settings() throws IOException {
        return ChangeoverSettings.of(node.config());
    }

    /// Returns the servers as `tamada.changeover.servers` lists them.
    List<String> servers() throws IOException {
        List<ClusterMember> members = new ArrayList<>(node.members());
        members.sort(Comparator.comparing(member -> !member.role().equals("leader")));
        List<String> servers = new ArrayList<>();
        for (ClusterMember member : members) {
            Upstream server = NodeAccess.serverOf(member);
            servers.add(new HostPort(server.host(), server.port()).toString());
        }
        return servers;
    }

    /// Returns a patch that replaces the section `tamada.changeover`. A null value is removed.
    static ObjectNode patch(
            @Nullable String source, @Nullable String target, @Nullable List<String> servers) {
        ObjectNode patch = ApiJson.MAPPER.createObjectNode();
        ObjectNode tamada = patch.putObject("tamada");
        if (source == null && target == null) {
            tamada.putNull("changeover");
        } else {
            tamada.putObject("changeover")
                    .put("source", source)
                    .put("target", target)
                    .putPOJO("servers", servers);
        }
        return patch;
    }

    /// Returns the roles with which the agents and the poolers log in, as a list for SQL.
    String ownRoles() {
        return Stream.of(superuser(), SourceIdentity.REPLICATOR, PoolerRole.NAME)
                .map(SqlSession::literal)
                .collect(Collectors.joining(", ", "(", ")"));
    }

    String superuser() {
        return SourceIdentity.superuserOf(node.agent());
    }

    SqlSession connect() throws IOException, SqlFailure {
        return connect(node.leader(), MAIN_DATABASE, TIMEOUT);
    }

    SqlSession connect(String database) throws IOException, SqlFailure {
        return connect(node.leader(), database, TIMEOUT);
    }

    @Override
    public SqlSession connect(String database, Duration timeout) throws IOException, SqlFailure {
        return connect(node.leader(), database, timeout);
    }

    @Override
    public String toolConnection(String database, Path work) throws IOException {
        InstanceSettings instance = node.instance();
        Path passfile = work.resolve("pgpass-" + Integer.toHexString(name().hashCode()));
        var _ = DurableFiles.replace(passfile, Passfile.ofAllRoles(instance));
        return ConnInfo.forTool(
                NodeAccess.serverOf(node.leader()),
                instance.roles().superuser(),
                passfile,
                database);
    }

    /// Opens a superuser's session in which no trigger of the users fires.
    SqlSession connect(ClusterMember member, String database, Duration timeout)
            throws IOException, SqlFailure {
        InstanceSettings instance = node.instance();
        SqlSession session =
                SqlSession.remote(
                        new Sessions(instance),
                        NodeAccess.serverOf(member),
                        instance.roles().superuser(),
                        timeout,
                        database);
        try {
            session.execute("SET session_replication_role = replica");
            return session;
        } catch (SqlFailure failure) {
            session.close();
            throw failure;
        }
    }

    /// Returns the databases that a changeover moves.
    static List<String> databases(SqlSession session) throws SqlFailure {
        return session.column(
                "SELECT datname FROM pg_database WHERE datallowconn AND datname NOT IN ('template0', 'template1') ORDER BY 1");
    }

    /// Makes `tamada db` record that the databases of one cluster now belong to another.
    ///
    /// @param forget whether the records of databases that no longer exist here are removed.
    void transferCatalog(HostMachine host, String from, String to, boolean forget)
            throws IOException {
        node.send(
                "POST",
                "/v1/databases/-/transfer",
                Map.of("from", from, "from_host", host.isHost(from), "to", to, "forget", forget));
    }
}
