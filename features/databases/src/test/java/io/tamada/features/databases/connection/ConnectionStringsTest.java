package io.tamada.features.databases.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.core.net.HostPort;
import io.tamada.features.address.shared.SharedAddress;
import io.tamada.features.api.ClientPorts;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.databases.connection.ConnectionStrings.PlainLogin;
import io.tamada.features.databases.connection.KnownAddresses.NodeAddresses;
import io.tamada.features.databases.model.DatabaseSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConnectionStringsTest {

    private static final DatabaseSettings NO_PROXY =
            new DatabaseSettings(List.of(), List.of(), List.of());
    private static final ClientTls OWN_CA = ClientTls.of(true, "PEM", null);
    private static final String VERIFIED =
            "connect_timeout=3&sslmode=verify-full&sslrootcert=/etc/tamada/tamada-ca.pem";

    private static ConnectionDocument document(
            DatabaseSettings settings, boolean pooling, ClientTls tls) {
        List<NodeAddresses> nodes =
                Stream.of("db1", "db2", "::3")
                        .map(host ->
                                new NodeAddresses(
                                        host,
                                        new HostPort(host, 5432),
                                        pooling ? new HostPort(host, 6432) : null))
                        .toList();
        var routes = ClientRoutes.of(settings, pooling, nodes, "db1", Set.of("db1", "db2"));
        return new ConnectionStrings(routes, tls)
                .document(
                        "shop",
                        "DATABASE",
                        new PlainLogin("w", "pw"),
                        new PlainLogin("r", "pr"),
                        /* tcpTimeouts= */ false);
    }

    private static ConnectionDocument ofOneNode(String prefix) {
        var node = new NodeAddresses("db1", new HostPort("db1", 5432), null);
        return new ConnectionStrings(
                        ClientRoutes.of(NO_PROXY, false, List.of(node), "db1", Set.of("db1")),
                        OWN_CA)
                .document(
                        prefix.toLowerCase(Locale.ROOT),
                        prefix,
                        new PlainLogin("w", "pw"),
                        new PlainLogin("r", "pr"),
                        /* tcpTimeouts= */ true);
    }

    @Test
    void eachDriverGetsOnlyWhatItAccepts() {
        ConnectionDocument single = ofOneNode("DATABASE");
        String plain =
                "postgresql://w:pw@db1:5432/database?target_session_attrs=read-write&" + VERIFIED;

        assertThat(single.variables().get("DATABASE_URL"))
                .startsWith(plain)
                .contains("&tcp_user_timeout=30000", "&keepalives_idle=1")
                .isEqualTo(ClientDriver.LIBPQ.url(single, "DATABASE_URL"));
        assertThat(ClientDriver.PGX.url(single, "DATABASE_URL")).isEqualTo(plain);
        assertThat(ClientDriver.NODE_POSTGRES.url(single, "DATABASE_URL")).isEqualTo(plain);
        assertThat(ClientDriver.ASYNCPG.url(single, "DATABASE_URL"))
                .isEqualTo(plain.replace("target_session_attrs=read-write&connect_timeout=3&", ""));
        assertThat(ClientDriver.JDBC.url(single, "DATABASE_URL")).endsWith("deadHostTimeout=30");

        ConnectionDocument pooled = document(NO_PROXY, true, OWN_CA);
        assertThat(ClientDriver.NODE_POSTGRES.urlOrExample(pooled, "DATABASE_URL"))
                .contains("import pg", "@db1:6432/", "@[::3]:6432/");
        assertThat(ClientDriver.PSYCOPG.urlOrExample(pooled, "DATABASE_URL"))
                .contains(
                        "@db1:6432/",
                        "@db2:6432/",
                        "tcp_user_timeout=2500",
                        "prepare_threshold=None");
        assertThat(List.of(ClientDriver.ASYNCPG, ClientDriver.NODE_POSTGRES))
                .map(it -> it.urlOrExample(document(NO_PROXY, false, OWN_CA), "DATABASE_URL"))
                .as("code for several servers skips the standbys")
                .allSatisfy(code -> assertThat(code).contains("pg_is_in_recovery()"));
        assertThat(ClientDriver.ASYNCPG.urlOrExample(pooled, "DATABASE_URL"))
                .contains("statement_cache_size=0");
        assertThat(ClientDriver.PGX.url(pooled, "DATABASE_URL"))
                .endsWith("&default_query_exec_mode=cache_describe");
        var named = new DatabaseSettings(List.of(), List.of(new HostPort("db", 6432)), List.of());
        assertThat(List.of(pooled, document(named, true, OWN_CA)))
                .map(it -> ClientDriver.JDBC.url(it, "DATABASE_URL"))
                .allSatisfy(url -> assertThat(url).containsOnlyOnce("prepareThreshold=0"));
        assertThat(ClientDriver.named(" Node_Postgres")).isEqualTo(ClientDriver.NODE_POSTGRES);
    }

    @Test
    void nothingThatIsPrintedEndsALongQueryOrNeedsTheJar() {
        ConnectionDocument several = document(NO_PROXY, false, OWN_CA);
        for (ConnectionDocument document : List.of(several, ofOneNode("DATABASE"))) {
            for (String variable : document.jdbcUrls().keySet()) {
                assertThat(ClientDriver.values())
                        .extracting(driver -> driver.urlOrExample(document, variable))
                        .noneMatch(it -> it.matches("(?s).*(socketTimeout|query_timeout).*"))
                        .noneMatch(it -> it.contains("socketFactory"));
            }
        }
        assertThat(ClientDriver.JDBC.url(several, "DATABASE_URL")).endsWith("&tcpKeepAlive=true");
        assertThat(ClientDriver.JDBC.notes(several, "DATABASE_URL"))
                .singleElement()
                .asString()
                .contains("/jdbc/tamada-jdbc.jar ");
        assertThat(ClientDriver.PGXPOOL.urlOrExample(several, "DATABASE_URL"))
                .contains(ClientDriver.PGX.url(several, "DATABASE_URL"), "tcpUserTimeout, 2500");
        assertThat(ClientDriver.NODE_POSTGRES.example(several, "DATABASE_URL"))
                .contains("retransmits >= 4 ", "timeout: 2500 ");
        assertThat(ClientDriver.ASYNCPG.notes(ofOneNode("DATABASE"), "DATABASE_URL"))
                .anyMatch(note -> note.endsWith("--for asyncpg --code."));
        assertThat(ClientDriver.proxyNotes(several, "DATABASE_URL"))
                .singleElement()
                .asString()
                .contains("tamada config haproxy");
        assertThat(ClientDriver.proxyNotes(ofOneNode("DATABASE"), "DATABASE_URL")).isEmpty();
    }

    @Test
    void theVirtualIpAddressIsTheOnlyHostIfItsHolderRunsHaproxy() {
        var node = new NodeAddresses("db1", new HostPort("db1", 5432), new HostPort("db1", 6432));
        ClientRoutes nodes = ClientRoutes.of(NO_PROXY, true, List.of(node), "db1", Set.of("db1"));
        var poolers = new ClientPorts(6432, 6433, /* pooled= */ true, /* writable= */ true);

        ClientRoutes routes = nodes.at(new SharedAddress.AddressRoute("vip", poolers, 5000));

        assertThat(
                        List.of(
                                routes.write(),
                                routes.read(),
                                routes.direct(),
                                routes.directForReaders()))
                .map(route -> route.hosts().toString())
                .containsExactly("[vip:6432]", "[vip:6433]", "[vip:5000]", "[vip:5000]");
        assertThat(nodes.namesOnlyNode()).isTrue();
        assertThat(routes.namesOnlyNode()).as("the URL stays when nodes are added").isFalse();
        assertThat(nodes.at(new SharedAddress.AddressRoute("vip", poolers, 0)).direct())
                .isEqualTo(nodes.direct());
    }

    @Test
    void withAnotherRegionAPooledWriterChecksThatTheServerAcceptsWrites() {
        var node = new NodeAddresses("db1", new HostPort("db1", 5432), new HostPort("db1", 6432));
        ClientRoutes routes = ClientRoutes.of(NO_PROXY, true, List.of(node), "db1", Set.of("db1"));

        ConnectionDocument document =
                new ConnectionStrings(routes.amongRegions(), OWN_CA)
                        .document(
                                "shop",
                                "DATABASE",
                                new PlainLogin("w", "pw"),
                                new PlainLogin("r", "pr"),
                                /* tcpTimeouts= */ false);

        assertThat(document.variables().get("DATABASE_URL"))
                .contains("db1:6432/shop?target_session_attrs=read-write");
        assertThat(document.jdbcUrls().get("DATABASE_URL")).contains("targetServerType=primary");
        assertThat(document.variables().get("DATABASE_READ_ONLY_URL"))
                .doesNotContain("target_session_attrs");
    }

    @Test
    void theDirectUrlBypassesThePoolersAndYieldsToAnAttachmentOfItsName() {
        assertThat(document(NO_PROXY, true, OWN_CA).variables().get("DATABASE_DIRECT_URL"))
                .startsWith(
                        "postgresql://w:pw@db1:5432,db2:5432,[::3]:5432/shop?target_session_attrs=read-write&");
        ConnectionDocument main = ofOneNode("DATABASE");
        ConnectionDocument other = ofOneNode("DATABASE_DIRECT");

        for (ConnectionDocument both : List.of(main.plus(other), other.plus(main))) {
            assertThat(both.variables().get("DATABASE_DIRECT_URL")).contains("/database_direct?");
            assertThat(both.jdbcUrls().get("DATABASE_DIRECT_URL")).contains("/database_direct?");
        }
    }

    @Test
    void withoutAProxyTheUrlsNameAllNodes() {
        ConnectionDocument document = document(NO_PROXY, false, OWN_CA);
        String hosts = "db1:5432,db2:5432,[::3]:5432";
        assertThat(document.variables())
                .containsEntry(
                        "DATABASE_URL",
                        "postgresql://w:pw@"
                                + hosts
                                + "/shop?target_session_attrs=read-write&"
                                + VERIFIED)
                .containsEntry(
                        "DATABASE_READ_ONLY_URL",
                        "postgresql://r:pr@"
                                + hosts
                                + "/shop?target_session_attrs=prefer-standby&"
                                + VERIFIED)
                .containsEntry("DB_HOST", "db1")
                .containsEntry("DB_HOSTS", hosts);
        assertThat(document.jdbcUrls().get("DATABASE_URL"))
                .startsWith(
                        "jdbc:postgresql://"
                                + hosts
                                + "/shop?user=w&password=pw&targetServerType=primary&");
        assertThat(document.notes()).anyMatch(note -> note.contains("does not follow a failover"));
        assertThat(document.toString()).doesNotContain("pw");
    }

    @Test
    void withPoolingTheSingleHostIsThePoolerOfARunningStandby() {
        assertThat(document(NO_PROXY, true, OWN_CA).variables())
                .containsEntry(
                        "DATABASE_URL",
                        "postgresql://w:pw@db1:6432,db2:6432,[::3]:6432/shop?" + VERIFIED)
                .containsEntry(
                        "DATABASE_READ_ONLY_URL",
                        "postgresql://r:pr@db1:6433,db2:6433,[::3]:6433/shop?" + VERIFIED)
                .containsEntry("DB_HOST", "db2")
                .containsEntry("DB_PORT", "6432");
    }

    @Test
    void aProxyTakesPrecedenceAndAlsoServesReadersUnlessTheyHaveTheirOwn() {
        List<HostPort> proxy = List.of(new HostPort("proxy", 5000));
        ConnectionDocument one =
                document(new DatabaseSettings(List.of(), proxy, List.of()), true, OWN_CA);
        assertThat(one.variables().get("DATABASE_URL"))
                .startsWith("postgresql://w:pw@proxy:5000/shop?");
        assertThat(one.variables().get("DATABASE_READ_ONLY_URL")).contains("@proxy:5000/");
        assertThat(one.notes()).noneMatch(note -> note.contains("DB_HOST"));

        var two = new DatabaseSettings(List.of(), proxy, List.of(new HostPort("proxy", 5001)));
        assertThat(document(two, false, OWN_CA).variables().get("DATABASE_READ_ONLY_URL"))
                .isEqualTo("postgresql://r:pr@proxy:5001/shop?" + VERIFIED);
    }

    @Test
    void theUrlVerifiesTheServerWheneverItsCaIsKnown() {
        assertThat(OWN_CA.forNodeFile(Path.of("/etc/tamada/shop.yml")).note())
                .contains("tamada access ca-certificate -c /etc/tamada/shop.yml >");
        assertThat(OWN_CA.forNodeFile(Path.of("/etc/tamada/tamada.yml")).note())
                .contains("tamada access ca-certificate >");
        assertThat(ClientTls.of(true, null, null).mode()).isEqualTo("require");
        assertThat(ClientTls.of(false, null, null).mode()).isEqualTo("disable");
        ClientTls named = ClientTls.of(true, null, "/my certs/a&b=ä.pem");
        assertThat(document(NO_PROXY, false, named).variables().get("DATABASE_URL"))
                .endsWith("sslmode=verify-full&sslrootcert=/my%20certs/a%26b%3D%C3%A4.pem");
        assertThatThrownBy(() -> ClientTls.of(true, null, "a\nB=c"))
                .hasMessageContaining("ca_file");
    }

    @Test
    void aMemberThatIsDownStaysInTheUrlForADay() {
        var scene = new ClusterScene();
        scene.view =
                scene.view.withMembers(
                        Stream.of("a", "b")
                                .map(name ->
                                        ClusterScene.standby(name)
                                                .withConnUrl(
                                                        "postgres://" + name + ":5432/postgres"))
                                .toList());
        var nodes = new KnownAddresses();
        nodes.observe(scene.view, scene.now());

        // The feature observes nothing while the cluster does not change.
        scene.pass(Duration.ofDays(30).toSeconds());
        scene.view = scene.view.withMembers(scene.view.members().subList(1, 2));
        nodes.observe(scene.view, scene.now());
        scene.pass(Duration.ofHours(23).toSeconds());
        nodes.observe(scene.view, scene.now());
        assertThat(nodes.all()).map(NodeAddresses::name).containsExactly("a", "b");
        assertThat(nodes.hasAbsentMember()).isTrue();

        scene.pass(Duration.ofHours(1).toSeconds());
        nodes.observe(scene.view, scene.now());
        assertThat(nodes.all()).map(NodeAddresses::name).containsExactly("b");
    }
}
