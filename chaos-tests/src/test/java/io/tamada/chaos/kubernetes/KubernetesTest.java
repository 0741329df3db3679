package io.tamada.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Installs the chart in the cluster that `KUBECONFIG` names. `./tamada test --kubernetes` runs it.
@EnabledIfSystemProperty(named = "tamada.kubernetes", matches = "true")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class KubernetesTest {

    private final TestNamespace namespace = new TestNamespace();

    @AfterEach
    void deleteNamespace() throws IOException {
        namespace.close();
    }

    @Test
    void noFaultLosesAnAcknowledgedRow() throws IOException {
        long begun = System.nanoTime();
        namespace.deploy("db", "database: {name: shop, extensions: [pg_trgm]}").succeeded();
        System.out.printf(
                "kubernetes: three ready pods after %d s%n",
                Duration.ofNanos(System.nanoTime() - begun).toSeconds());
        namespace.helm("test db").succeeded();
        assertThat(namespace.sql("db", "SELECT similarity('a', 'a')").succeeded()).isEqualTo("1");
        String url = namespace.secret("db-app", "DATABASE_URL");
        assertThat(
                        namespace
                                .tryKubectl(
                                        "exec db-0 -- psql -l "
                                                + url.replace("=require", "=disable"))
                                .failed())
                .contains("no encryption");
        namespace.kubectl(
                "exec db-0 -- sh -c",
                "tamada access ca-certificate >/tmp/ca && psql -l '%s'"
                        .formatted(url.replace("=require", "=verify-full&sslrootcert=/tmp/ca")));
        var writer = new ApplicationWriter(namespace);

        writer.survives(
                "leader deleted",
                3,
                () -> namespace.kubectl("delete pod " + namespace.leader("db")));
        writer.survives(
                "rolling update",
                3,
                () -> update("podSecurityContext: {fsGroupChangePolicy: Always}"));
        assertThat(namespace.secret("db-app", "DATABASE_URL")).isEqualTo(url);
        writer.survives(
                "leader deleted by force",
                3,
                () ->
                        namespace.kubectl(
                                "delete pod --force --grace-period=0 " + namespace.leader("db")));
        writer.survives("leader's machine drained", 3, this::drainLeader);
        writer.survives(
                "leader frozen",
                3,
                () -> {
                    String leader = namespace.leader("db");
                    namespace.kubectl("exec " + leader + " -- bash -c", "kill -STOP -1");
                    writer.awaitMoreCommits();
                    namespace.kubectl("exec " + leader + " -- bash -c", "kill -CONT -1");
                });
        String addresses = addresses();
        writer.survives(
                "all pods deleted", 3, () -> namespace.kubectl("delete pod db-0 db-1 db-2"));
        assertThat(addresses()).isNotEqualTo(addresses);
        writer.survives(
                "leader's volume lost",
                3,
                () ->
                        namespace.kubectl(
                                "delete pvc/data-%1$s pod/%1$s".formatted(namespace.leader("db"))));
    }

    /// Only the leader is evicted, because the cluster may have one machine, or other tenants.
    private void drainLeader() {
        String leader = namespace.leader("db");
        String machine = namespace.kubectl("get -o jsonpath={.spec.nodeName} pod " + leader);
        String drain = "drain " + machine + " --delete-emptydir-data --pod-selector=tamada-test=";
        String standby = leader.equals("db-0") ? "db-1" : "db-0";
        String mark = UUID.randomUUID().toString();
        try {
            namespace.kubectl("label pod " + leader + " tamada-test=" + mark);
            namespace.kubectl(drain + mark);
            namespace.kubectl("label pod " + standby + " tamada-test=" + mark);
            assertThat(namespace.tryKubectl(drain + mark + " --timeout=3s").failed())
                    .contains("disruption budget");
        } finally {
            namespace.kubectl("uncordon " + machine);
        }
    }

    @Test
    void theOutputOfHelmTemplateCanBeAppliedTwice() throws IOException {
        namespace.apply(namespace.template("db", "replicas: 3"));
        namespace.awaitHealthy("db", 3);
        var writer = new ApplicationWriter(namespace);
        String secret = namespace.secret("db-cluster", "CLUSTER_SECRET");

        writer.survives(
                "other generated passwords applied, and leader deleted",
                3,
                () -> {
                    assertThat(namespace.tryApply(namespace.template("db", "replicas: 3")).failed())
                            .contains("immutable");
                    assertThat(namespace.secret("db-cluster", "CLUSTER_SECRET")).isEqualTo(secret);
                    namespace.kubectl("delete pod " + namespace.leader("db"));
                });

        // The application has the password already.
        String url = namespace.secret("db-app", "DATABASE_URL");
        namespace.kubectl("delete secret db-app");
        String values = "auth: {existingSecret: db-cluster}";
        namespace.apply(namespace.template("db", values));
        namespace.apply(namespace.template("db", values));
        namespace.awaitHealthy("db", 3);
        writer.awaitMoreCommits();
        assertThat(namespace.kubectl("exec db-0 -- psql -Atc", "SELECT 1", url)).isEqualTo("1");
    }

    @Test
    void aRollbackBringsNoRetiredSecretBack() {
        update("replicas: 1");
        namespace.kubectl(
                "patch secret db-cluster -p",
                "{\"stringData\": {\"CLUSTER_SECRET\": \"the-secret-after-a-rotation\"}}");
        namespace.deploy("db", "auth: {password: second}").succeeded();

        namespace.helm("rollback --wait db 1").succeeded();

        assertThat(namespace.secret("db-cluster", "CLUSTER_SECRET"))
                .isEqualTo("the-secret-after-a-rotation");
        assertThat(namespace.secret("db-app", "DATABASE_URL")).contains(":second@");
        TestNamespace.eventually(() -> namespace.sql("db", "SELECT 1").succeeded());
    }

    @Test
    void applicationsShareTheInstanceOfThePulumiExample() throws IOException {
        // The script gives the leader time to create logins during the bootstrap, which is wrong.
        var values = ApiJson.parse(Files.readString(ToolRun.PULUMI_VALUES));
        values.withObject("/database/initScripts").put("slow.sql", "SELECT pg_sleep(15)");
        update(values.toString());
        String blog = namespace.secret("db-app-blog", "DATABASE_URL");
        String wiki = namespace.secret("db-app-team-wiki", "DATABASE_URL");

        awaitRow(blog, "SELECT current_user, 'A'::citext = 'a'", "blog|t");
        awaitRow(wiki, "SELECT current_user, current_database()", "wiki|team_wiki");
        for (String url : List.of(blog, wiki)) {
            assertThat(psql(url, "CREATE TABLE notes AS SELECT 'own'; TABLE notes").succeeded())
                    .isEqualTo("own");
        }
        for (String url :
                List.of(
                        blog.replace("/blog?", "/team_wiki?"),
                        blog.replace("/blog?", "/unused?"),
                        wiki.replace("/team_wiki?", "/blog?"))) {
            assertThat(psql(url, "TABLE notes").failed())
                    .contains("permission denied for database");
        }
        String admitted =
                "SELECT rolname FROM pg_roles WHERE rolname ~ 'blog|wiki' AND has_database_privilege(oid, 'unused', 'CONNECT')";
        assertThat(psql(blog, admitted).succeeded()).isEmpty();
        assertThat(psql(blog.replace("//blog:", "//wiki:"), "SELECT 1").failed())
                .contains("password authentication failed");

        // An item that the leader refuses gets no login, and does not delay the others.
        String addresses = addresses();
        update(
                """
                extraDatabases:
                  - {name: spy, owner: blog_reader}
                  - {name: blog, password: "it's new"}
                  - {name: team_wiki, owner: wiki}
                  - {name: crm}
                """);
        awaitRow(namespace.secret("db-app-crm", "DATABASE_URL"), "SELECT current_user", "crm");
        awaitRow(namespace.secret("db-app-blog", "DATABASE_URL"), "TABLE notes", "own");
        assertThat(psql(blog, "TABLE notes").failed()).contains("password authentication failed");
        assertThat(
                        psql(wiki, "SELECT rolcanlogin FROM pg_roles WHERE rolname = 'blog_reader'")
                                .succeeded())
                .isEqualTo("f");
        assertThat(namespace.secret("db-app-team-wiki", "DATABASE_URL")).isEqualTo(wiki);
        assertThat(addresses()).isEqualTo(addresses);
    }

    private ToolRun psql(String url, String statement) {
        return namespace.tryKubectl("exec db-0 -- psql -AtXq", url, "-c", statement);
    }

    private void awaitRow(String url, String query, String row) {
        TestNamespace.eventually(() -> assertThat(psql(url, query).succeeded()).isEqualTo(row));
    }

    /// `-Dtamada.node.image` names an image in which Node.js finds the package `pg`.
    @Test
    @EnabledIfSystemProperty(named = "tamada.node.image", matches = ".+")
    void nodePostgresVerifiesTheServerWithOneSecret() throws IOException {
        update("{database: {name: shop}, replicas: 1}");
        String attach = "exec db-0 -- sh -c";
        String command =
                "tamada db attach shop --app web --ca-file /etc/database/ca.crt --format k8s-secret 2>/dev/null";
        TestNamespace.eventually(() -> namespace.kubectl(attach, command));
        String secret = namespace.kubectl(attach, command);
        assertThat(secret).contains("verify-full").doesNotContain("PRIVATE KEY");
        namespace.apply(secret);

        namespace.apply(
                Files.readString(Path.of("../charts/examples/node-postgres.yaml"))
                        .replace("node-application:1", System.getProperty("tamada.node.image")));

        TestNamespace.eventually(
                () -> assertThat(namespace.kubectl("logs web")).contains("committed transaction"));
    }

    @Test
    void theDefaultModeIsQuorumUnlessTheClusterIsSynchronous() {
        update("replicas: 3");
        namespace.awaitHealthy("db", 3);
        awaitSetting("synchronous_mode: quorum");

        update("replication: synchronous");
        awaitSetting("synchronous_mode: true");

        update("{replication: '', config: {ttl: 7}}");
        assertThat(awaitSetting("ttl: 7")).contains("synchronous_mode: true");
    }

    private String awaitSetting(String line) {
        String command = "exec db-0 -- tamada config show";
        TestNamespace.eventually(() -> assertThat(namespace.kubectl(command)).contains(line));
        return namespace.kubectl(command);
    }

    private String addresses() {
        return namespace.kubectl("get pod db-0 db-1 db-2 -o jsonpath={.items[*].status.podIP}");
    }

    private void update(String values) {
        namespace.deploy("db", values).succeeded();
        namespace.kubectl("rollout status statefulset/db");
    }

    @Test
    void aReleaseGrowsAndShrinks() throws IOException {
        update("replicas: 1");
        namespace.helm("test db").succeeded();
        var writer = new ApplicationWriter(namespace);

        writer.survives("scaling from 1 to 3", 3, () -> update("replicas: 3"));
        writer.survives("scaling from 3 to 5", 5, () -> update("replicas: 5"));
        assertThat(namespace.kubectl("exec db-0 -- etcdctl member list").lines()).hasSize(3);
        namespace.kubectl("exec db-0 -- tamada switchover --force --candidate db-4");
        namespace.awaitHealthy("db", 5);
        assertThat(namespace.leader("db")).isEqualTo("db-4");
        writer.survives("scaling from 5 to 3, with the leader", 3, () -> update("replicas: 3"));
        TestNamespace.eventually(() ->
                assertThat(
                                namespace
                                        .sql("db", "SELECT count(*) FROM pg_replication_slots")
                                        .output())
                        .isEqualTo("2"));

        assertThat(namespace.deploy("db", "replicas: 1").failed())
                .contains("db-2 -- tamada node remove");
        namespace.helm("rollback db 1").failed();
        assertThat(namespace.kubectl("logs job/db-scaling-check"))
                .contains("still etcd members: db-2, db-1");
        // Helm leaves a refused rollback pending, and accepts only another rollback after it.
        namespace.helm("rollback db 4").succeeded();
        writer.survives(
                "scaling from 3 to 1",
                1,
                () -> {
                    for (String pod : List.of("db-2", "db-1")) {
                        namespace.kubectl("exec " + pod + " -- tamada node remove");
                        namespace.kubectl("wait --for=condition=Ready=false pod/" + pod);
                    }
                    update("replicas: 1");
                });
        writer.survives("scaling from 1 to 4 on old volumes", 4, () -> update("replicas: 4"));
    }

    /// The image has only one major version, so the test writes the record of an upgrade itself.
    @Test
    void scalingDownSparesTheMemberThatAnUpgradeDependsOn() {
        update("replicas: 4");
        namespace.awaitHealthy("db", 4);
        String put = "exec db-0 -- etcdctl put /service/db/tamada/upgrade";
        String upgrade =
                """
                {"system": "%s", "major": 17, "source": "%s", "former_system": "7000000000000000001", "former_major": 16, "former_end": "0/0"
                """
                        .formatted(
                                namespace.kubectl(
                                        "exec db-0 -- etcdctl get --print-value-only /service/db/initialize"),
                                namespace.leader("db"));
        namespace.kubectl(put, upgrade + ", \"keeper\": \"db-3\"}");
        String refusal = "db-3 cannot be removed while the upgrade";

        namespace.deploy("db", "replicas: 3").failed();
        assertThat(namespace.kubectl("logs job/db-scaling-check")).contains(refusal);
        namespace.awaitHealthy("db", 4);

        // Without hooks, nothing is checked, and no Secret changes. The notes say how to catch up.
        String url = namespace.secret("db-app", "DATABASE_URL");
        String values = "{replicas: 3, auth: {password: second}}";
        assertThat(namespace.deployWithoutHooks("db", values).succeeded()).contains("--no-hooks");
        assertThat(namespace.secret("db-app", "DATABASE_URL")).isEqualTo(url);
        namespace.awaitHealthy("db", 3);
        String doctor = "exec %s -- tamada doctor".formatted(namespace.leader("db"));
        TestNamespace.eventually(() ->
                assertThat(namespace.tryKubectl(doctor).output())
                        .contains("deleted a pod that is still needed"));
        update("replicas: 4");
        namespace.awaitHealthy("db", 4);
        assertThat(namespace.secret("db-app", "DATABASE_URL")).contains(":second@");

        namespace.kubectl(put, upgrade + "}");
        assertThat(namespace.deploy("db", "replicas: 3").succeeded()).doesNotContain("--no-hooks");
    }

    @Test
    void changedValuesReachTheRunningCluster() throws IOException {
        update("postgresql: {parameters: {max_connections: 150, work_mem: 7MB}}");
        assertThat(namespace.sql("db", "SHOW max_connections").succeeded()).isEqualTo("150");

        var writer = new ApplicationWriter(namespace);

        writer.survives("pooling turned on", 3, () -> update("pooling: {enabled: true}"));
        assertThat(namespace.kubectl("exec db-0 -- tamada config pooling")).contains("serving");
        writer.survives(
                "leader deleted, with pooling",
                3,
                () -> namespace.kubectl("delete pod " + namespace.leader("db")));
        writer.survives("pooling turned off", 3, () -> update("pooling: {enabled: false}"));

        update("{auth: {password: \"it's @ 100%/ä\"}, postgresql: {parameters: {work_mem: 9MB}}}");
        TestNamespace.eventually(() ->
                assertThat(namespace.sql("db", "SHOW work_mem").succeeded()).isEqualTo("9MB"));
    }

    @Test
    void aReleaseReturnsFromItsVolumesAndFromItsBackups() {
        namespace.apply(
                """
                {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: backups},
                 spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 2Gi}}}}
                """);
        namespace.kubectl("create secret generic keys --from-literal=PASSPHRASE=test-passphrase");
        String repository = "existingClaim: backups, existingSecret: keys, encrypted: true";
        String values = "backup: {%s, second: {%1$s, path: second}}".formatted(repository);
        update(values);
        awaitBackup("db");
        awaitBackup("db", "--second");
        namespace.sql("db", "CREATE TABLE notes AS SELECT 'first' AS note").succeeded();
        String between = namespace.sql("db", "SELECT now()").succeeded();

        uninstall();
        update(values);
        assertThat(namespace.kubectl("exec db-0 -- tamada backup list")).contains("helm uninstall");
        namespace.sql("db", "INSERT INTO notes VALUES ('second')").succeeded();
        uninstall();
        namespace.kubectl("delete pvc,secret -l app.kubernetes.io/instance=db");
        assertThat(namespace.kubectl("get pvc -o name")).doesNotContain("data-db");

        namespace
                .deploy("restored", values + "\nrestore: {cluster: db, %s}".formatted(repository))
                .succeeded();
        assertThat(namespace.sql("restored", "TABLE notes").succeeded().lines())
                .containsExactly("first", "second");
        awaitBackup("restored");
        namespace
                .deploy(
                        "fork",
                        "replicas: 1\nrestore: {cluster: db, at: '%s', %s}"
                                .formatted(between, repository))
                .succeeded();
        namespace.helm("test fork").succeeded();
        assertThat(namespace.sql("fork", "TABLE notes").succeeded()).isEqualTo("first");
    }

    private void uninstall() {
        namespace.helm("uninstall --wait --cascade=foreground db").succeeded();
    }

    private void awaitBackup(String release, String... options) {
        TestNamespace.eventually(() ->
                assertThat(
                                namespace.kubectl(
                                        "exec %s-0 -- tamada backup list".formatted(release),
                                        options))
                        .containsPattern("[0-9]{6}F"));
    }
}
