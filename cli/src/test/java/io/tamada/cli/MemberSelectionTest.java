package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tamada.dcs.etcd.EtcdServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks which members a command line selects, with a real etcd and a stub for each member's API.
@Tag("slow")
@Isolated("a command replaces the log handlers of the whole process")
@Execution(ExecutionMode.SAME_THREAD)
@Timeout(60)
class MemberSelectionTest {

    private static final EtcdServer ETCD = EtcdServer.started();
    private static final List<HttpServer> APIS = new ArrayList<>();

    /// The members that have received a request other than GET.
    private static final List<String> CHANGED = new CopyOnWriteArrayList<>();

    @TempDir Path directory;

    private final StringWriter output = new StringWriter();

    @BeforeAll
    static void startClusters() throws IOException {
        ETCD.ctl("put", "/service/main/leader", "db1");
        startMember("main", "db1", "primary");
        startMember("main", "db2", "replica");
        startMember("main", "db3", "replica");
        // This cluster has the name of a member of the other one.
        startMember("db3", "other", "replica");
    }

    private static void startMember(String cluster, String name, String role) throws IOException {
        HttpServer api =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        byte[] body = "{}".getBytes(StandardCharsets.UTF_8);
        api.createContext(
                "/",
                exchange -> {
                    if (!exchange.getRequestMethod().equals("GET")) {
                        CHANGED.add(name);
                    }
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        api.start();
        APIS.add(api);
        ETCD.ctl(
                "put",
                "/service/%s/members/%s".formatted(cluster, name),
                """
                {"api_url": "http://127.0.0.1:%d/patroni", "role": "%s", "state": "running",
                 "scheduled_restart": {"schedule": "2999-01-01T00:00:00+00:00"}}\
                """
                        .formatted(api.getAddress().getPort(), role));
    }

    @AfterAll
    static void stopClusters() {
        APIS.forEach(api -> api.stop(0));
        ETCD.close();
    }

    private int tamada(String arguments) throws IOException {
        return tamada(arguments, "host: '%s'".formatted(ETCD.address()));
    }

    private int tamada(String arguments, String etcdSettings) throws IOException {
        CHANGED.clear();
        Path config =
                Files.writeString(
                        directory.resolve("ctl.yml"),
                        "scope: main\netcd3: {%s}\n".formatted(etcdSettings));
        PrintWriter writer = new PrintWriter(output, true);
        return CommandLines.all()
                .setOut(writer)
                .setErr(writer)
                .execute((arguments + " -c=" + config).split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource({
        "restart, db2 db3 db1",
        "restart main db2, db2",
        "restart main db2 unknown, db2",
        "restart db3, other",
        "restart --member db3, db3",
        "restart -m db2 --member db3, db2 db3",
        "restart main db2 --member db3 --member db2, db2 db3",
        "restart db3 --member other, other",
        "restart --member db1 --member db2 --role replica, db2",
        "reload, db1 db2 db3",
        "reload --member db1, db1",
        "reinit main db2, db2",
        "reinit --member db2 --member db3, db2 db3",
        "flush restart, db1 db2 db3",
        "flush db3 restart, other",
        "flush main db2 restart, db2",
        "flush restart --member db2, db2",
        "flush --member db2 main db3 restart, db2 db3",
        "flush switchover, ''",
        "flush main db2 switchover, ''"
    })
    void exactlyTheSelectedMembersAreChanged(String line, String members) throws IOException {
        assertThat(tamada(line + " --force")).as(output.toString()).isZero();
        assertThat(String.join(" ", CHANGED)).isEqualTo(members);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "restart db2 | 1 | is a member of cluster main. To select that member, use --member db2",
                "reload db2 | 1 | use --member db2",
                "reinit db2 | 1 | use --member db2",
                "flush db2 restart | 1 | use --member db2",
                "switchover db2 | 1 | use --candidate db2",
                "restart --member db2 --member db9 | 2 | expected one of db1, db2, db3",
                "restart --rolling --member db9 | 2 | expected one of db1, db2, db3",
                "restart --member= | 2 | --member: found nothing",
                "reinit | 2 | --member NAME",
                "reinit --member db1 | 1 | No replica among provided members",
                "flush switchover --member db2 | 2 | only with flush restart",
                "flush main | 2 | expected restart or switchover"
            })
    void aWrongSelectionChangesNothing(String line, int code, String message) throws IOException {
        assertThat(tamada(line + " --force")).isEqualTo(code);
        assertThat(output.toString()).contains(message);
        assertThat(CHANGED).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "list db2 | 0 | db2 is a member of cluster main",
                "status | 0 | Cluster: main",
                "why --member db9 | 1 | db9 is not a member of main",
                "events --member db9 | 0 | db9 is not a running member of main",
                "leave --member db1 | 1 | db1",
                "leave db2 --member db3 | 2 | found both the option and an argument",
                "leave --member db2 --member db3 | 2 | should be specified only once",
                "leave --member= | 2 | --member: found nothing"
            })
    void otherCommandsRecognizeTheNameOfAMember(String line, int code, String message)
            throws IOException {
        assertThat(tamada(line)).as(output.toString()).isEqualTo(code);
        assertThat(output.toString()).contains(message);
    }

    @Test
    void aClusterThatHasMembersIsListedWithoutAHint() throws IOException {
        assertThat(tamada("list db3")).isZero();
        assertThat(output.toString()).contains("other").doesNotContain("is a member of");
    }

    @Test
    void aUserWhoMayNotReadTheConfiguredClusterCanStillNameAnotherOne() throws IOException {
        try (EtcdServer etcd = EtcdServer.started()) {
            etcd.ctl("put", "/service/main/members/db2", "{}");
            etcd.ctl("put", "/service/shop/members/shop1", "{}");
            etcd.ctl("user", "add", "root:root");
            etcd.ctl("user", "grant-role", "root", "root");
            etcd.ctl("user", "add", "guest:guest");
            etcd.ctl("role", "add", "guest");
            etcd.ctl("role", "grant-permission", "guest", "read", "--prefix", "/service/shop/");
            etcd.ctl("role", "grant-permission", "guest", "read", "--prefix", "/service/db2/");
            etcd.ctl("user", "grant-role", "guest", "guest");
            etcd.ctl("auth", "enable");
            String access =
                    "host: '%s', username: guest, password: guest".formatted(etcd.address());

            assertThat(tamada("list shop", access)).as(output.toString()).isZero();
            assertThat(tamada("list db2", access)).as(output.toString()).isZero();
            assertThat(tamada("restart db2 --force", access)).isEqualTo(1);
            assertThat(output.toString())
                    .contains("shop1", "db2 cluster doesn't have any members")
                    .doesNotContain("is a member of", "unreachable");
            assertThat(tamada("list main", access)).isNotZero();
        }
    }

    @Test
    void anUnknownClusterGetsNoHintAboutMembers() throws IOException {
        assertThat(tamada("restart shop --force")).isEqualTo(1);
        assertThat(output.toString()).isEqualTo("Error: shop cluster doesn't have any members\n");
    }

    @ParameterizedTest
    @CsvSource({
        "version, ''",
        "version --all, db1 db2 db3",
        "version main, db1 db2 db3",
        "version main db3, db3",
        "version --member db2, db2"
    })
    void versionQueriesTheSelectedMembers(String line, String members) throws IOException {
        assertThat(tamada(line)).isZero();
        List<String> queried =
                output.toString()
                        .lines()
                        .filter(text -> text.contains(": Patroni"))
                        .map(text -> text.substring(0, text.indexOf(':')))
                        .toList();
        assertThat(String.join(" ", queried)).isEqualTo(members);
    }
}
