package io.tamada.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Lints and renders the chart, which needs Helm but no Kubernetes cluster.
@Tag("slow")
class HelmChartTest {

    private static final String ALL_OPTIONS =
            """
            pooling: {enabled: true}
            monitoring: {enabled: true, labels: {release: prometheus}}
            networkPolicy: {enabled: true}
            antiAffinity: required
            zonesAsSites: true
            service: {type: LoadBalancer}
            backup: {s3: {bucket: b, endpoint: "s3.test:9000"}, path: /pg/, existingSecret: keys}
            restore: {existingClaim: old, cluster: shop, at: "2027-01-31 14:30"}
            """;

    @BeforeAll
    static void requireHelm() {
        Assumptions.assumeTrue(
                ToolRun.of("", "helm version").exitCode() == 0, "Helm is not installed");
    }

    private static ToolRun template(String values) {
        return ToolRun.of(values, "helm template db -n prod -f - " + ToolRun.CHART);
    }

    /// Returns the objects by `KIND/NAME`.
    private static ObjectNode render(String values) {
        ObjectNode objects = ApiJson.MAPPER.createObjectNode();
        for (Object document :
                new Load(LoadSettings.builder().build())
                        .loadAllFromString(template(values).succeeded())) {
            JsonNode object = ApiJson.MAPPER.valueToTree(document);
            objects.set(
                    object.path("kind").asString("")
                            + "/"
                            + object.at("/metadata/name").asString(""),
                    object);
        }
        return objects;
    }

    private static JsonNode pod(JsonNode objects) {
        return objects.path("StatefulSet/db").at("/spec/template");
    }

    private static String url(JsonNode objects) {
        return secret(objects, "db-app", "DATABASE_URL");
    }

    private static String secret(JsonNode objects, String name, String key) {
        return new String(
                Base64.getDecoder()
                        .decode(objects.path("Secret/" + name).at("/data/" + key).asString("")),
                StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "replicas: 1", ALL_OPTIONS})
    void lintFindsNothing(String values) {
        assertThat(ToolRun.of(values, "helm lint --strict -f - " + ToolRun.CHART).succeeded())
                .contains("0 chart(s) failed");
    }

    @Test
    void theDefaultsNeedNoPrivileges() {
        ObjectNode objects = render("");

        assertThat(objects.propertyNames())
                .containsExactlyInAnyOrder(
                        "StatefulSet/db",
                        "Service/db",
                        "Service/db-ro",
                        "Service/db-pods",
                        "PodDisruptionBudget/db",
                        "Secret/db-app",
                        "Secret/db-cluster",
                        "ConfigMap/db-release",
                        "ConfigMap/db-initdb",
                        "Pod/db-test");
        assertThat(pod(objects).toString())
                .contains(
                        "\"automountServiceAccountToken\":false",
                        "\"readOnlyRootFilesystem\":true",
                        "\"runAsNonRoot\":true",
                        "\"LOCATION_DNS\",\"value\":\"db-pods.prod.svc.cluster.local\"");
    }

    @Test
    void zonesBecomeSitesOnlyOnRequest() {
        assertThat(pod(render("")).toString()).doesNotContain("PATRONI_SITE");
        assertThat(pod(render(ALL_OPTIONS)).toString())
                .contains("PATRONI_SITE", "metadata.labels['topology.kubernetes.io/zone']");
    }

    @Test
    void optionsReachTheirObjects() {
        ObjectNode objects = render(ALL_OPTIONS);

        assertThat(objects.propertyNames())
                .contains("PodMonitor/db", "NetworkPolicy/db", "Job/db-final-backup");
        assertThat(objects.path("Service/db").at("/spec/type").asString(""))
                .isEqualTo("LoadBalancer");
        assertThat(pod(objects).toString())
                .contains(
                        "\"read-write\",\"containerPort\":6432",
                        "\"s3://b/pg\"",
                        "TAMADA_BACKUP_S3_SECRET_FILE",
                        "\"RESTORE_AT\",\"value\":\"2027-01-31 14:30\"",
                        "requiredDuringScheduling")
                .doesNotContain("RESTORE_S3", "PASSPHRASE");
        assertThat(objects.path("PrometheusRule/db").findValuesAsString("expr"))
                .allMatch(rule -> rule.contains("{job=\"prod/db\""))
                .contains(
                        "haproxy_backend_active_servers{job=\"prod/db\",proxy=~\".*primary\"} == 0");
    }

    @Test
    void anIdentityNeedsAServiceAccountInsteadOfASecret() {
        ObjectNode objects =
                render(
                        """
                        backup: {s3: {bucket: b, keyType: web-id}}
                        restore: {cluster: old, azure: {account: acct, container: box, keyType: sas}, path: pg, existingSecret: old}
                        serviceAccount: {create: true, annotations: {owner: dba}, awsRoleArn: "arn:aws:iam::1:role/db"}
                        """);

        assertThat(objects.path("ServiceAccount/db").at("/metadata/annotations/owner").asString(""))
                .isEqualTo("dba");
        assertThat(pod(objects).toString())
                .contains(
                        "\"serviceAccountName\":\"db\"",
                        "\"TAMADA_BACKUP_S3_KEY_TYPE\",\"value\":\"web-id\"",
                        "AWS_WEB_IDENTITY_TOKEN_FILE",
                        "serviceAccountToken",
                        "\"RESTORE_FROM\",\"value\":\"azure://acct/box/pg\"",
                        "\"RESTORE_AZURE_KEY_TYPE\",\"value\":\"sas\"",
                        "RESTORE_AZURE_KEY_FILE")
                .doesNotContain("S3_KEY_FILE", "S3_SECRET_FILE");
    }

    @Test
    void aSecondRepositoryHasItsOwnVariablesAndSharesAVolume() {
        ObjectNode objects =
                render(
                        """
                        backup:
                          s3: {bucket: near}
                          existingSecret: keys
                          second: {existingClaim: far, path: new, existingSecret: other, encrypted: true, retention: 30d}
                        restore: {existingClaim: far, cluster: old}
                        """);

        assertThat(pod(objects).toString())
                .contains(
                        "\"TAMADA_BACKUP_SECOND_REPOSITORY\",\"value\":\"/mnt/second/new\"",
                        "\"TAMADA_BACKUP_SECOND_PASSPHRASE_FILE\",\"value\":\"/etc/tamada/second/PASSPHRASE\"",
                        "\"name\":\"restore\",\"mountPath\":\"/mnt/second\",\"readOnly\":false")
                .containsOnlyOnce("\"claimName\":\"far\"")
                .doesNotContain("SECOND_S3");
        assertThat(objects.path("ConfigMap/db-release").at("/data/config.json").asString(""))
                .contains("\"second\":{\"retention\":\"30d\"}");
    }

    @Test
    void theValuesOfAReleaseWithoutASecondRepositoryGiveTheSamePods() {
        assertThat(pod(render("backup: {second: null}"))).isEqualTo(pod(render("")));
    }

    @Test
    void scalingAndSettingsRestartNoPod() {
        ObjectNode changed =
                render(
                        "{replicas: 5, replication: quorum, config: {ttl: 10, failsafe_mode: false, maximum_lag_on_failover: 50000000}, postgresql: {parameters: {work_mem: 8MB}}}");

        assertThat(pod(changed)).isEqualTo(pod(render("replicas: 1")));
        assertThat(changed.path("ConfigMap/db-release").at("/data/config.json").asString(""))
                .contains(
                        "\"ttl\":10", "\"quorum\"", "8MB", "\"failsafe_mode\":false", ":50000000");
    }

    @Test
    void aPasswordIsEscapedInTheUrl() {
        assertThat(url(render("auth: {password: 'a b+@/%'}")))
                .isEqualTo(
                        "postgresql://app:a%20b%2B%40%2F%25@db.prod.svc:5432/app?sslmode=require");
    }

    @Test
    void eachApplicationOfThePulumiExampleGetsItsOwnSecret() throws IOException {
        ObjectNode objects = render(Files.readString(ToolRun.PULUMI_VALUES));

        String blog = secret(objects, "db-cluster", "DB_PASSWORD_blog");
        String wiki = secret(objects, "db-cluster", "DB_PASSWORD_team_wiki");
        assertThat(blog).hasSize(32).isNotIn(wiki, secret(objects, "db-cluster", "DB_PASSWORD"));
        assertThat(secret(objects, "db-app-blog", "DATABASE_URL"))
                .isEqualTo("postgresql://blog:%s@db.prod.svc:5432/blog?sslmode=require", blog);
        assertThat(secret(objects, "db-app-team-wiki", "DATABASE_URL"))
                .isEqualTo("postgresql://wiki:%s@db.prod.svc:5432/team_wiki?sslmode=require", wiki);
        assertThat(objects.path("ConfigMap/db-release").at("/data/config.json").asString(""))
                .contains("{\"extensions\":[\"citext\"],\"name\":\"blog\",\"owner\":\"blog\"}");
    }

    @Test
    void aFurtherDatabaseRestartsNoPodAndCanUseAnExistingSecret() {
        String existing = "auth: {existingSecret: mine}\n";
        ObjectNode objects = render(existing + "extraDatabases: [{name: blog}]");

        assertThat(pod(objects)).isEqualTo(pod(render(existing + "extraDatabases: null")));
        assertThat(url(objects)).startsWith("postgresql://app@");
        assertThat(secret(objects, "db-app-blog", "DATABASE_URL")).startsWith("postgresql://blog@");
    }

    @Test
    void withAnExistingSecretEveryRenderingIsTheSame() {
        String values = "auth: {existingSecret: mine}";

        assertThat(render(values)).isEqualTo(render(values));
        assertThat(url(render(values))).startsWith("postgresql://app@");
        assertThat(url(render(""))).isNotEqualTo(url(render("")));
        assertThat(render("").findValuesAsString("immutable")).containsExactly("true", "true");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    replica: 3                                | replica
                    backup: {retention: week}                 | retention
                    backup: {schedule: daily}                 | schedule
                    backup: {s3: {endpoint: "http://s3:90"}}  | endpoint
                    replicas: 0                               | replicas
                    database: {name: "a; DROP"}               | does not match pattern
                    database: {owner: postgres}               | database.owner: found the reserved name
                    fullnameOverride: 1db                     | beginning with a letter
                    {replicas: 1, replication: strict}        | replication: found strict
                    auth: {password: hush, existingSecret: s} | auth: found both
                    auth: {password: "hush "}                 | auth.password: found
                    extraDatabases: [{name: app}]             | found the name "app", which database has too
                    extraDatabases: [{name: b, owner: app}]   | extraDatabases[0]: found the owner "app"
                    extraDatabases: [{name: a_b}, {name: A-b}] | found the Secret "db-app-a-b"
                    extraDatabases: [{name: postgres}]        | extraDatabases[0].name: found the reserved name
                    extraDatabases: [{name: "a b"}]           | does not match pattern
                    extraDatabases: [{name: b, password: "hush "}] | extraDatabases[0].password: found
                    {extraDatabases: [{name: b, password: hush}], auth: {existingSecret: s}} | found both
                    backup: {s3: {bucket: b}}                 | backup.existingSecret: found nothing
                    backup: {second: {existingClaim: c}}      | without a first one
                    backup: {existingClaim: c, second: {existingClaim: c}} | found the first repository
                    restore: {cluster: old}                   | restore: found no repository
                    restore: {existingClaim: c}               | restore.cluster: found nothing
                    {backup: {existingClaim: c, path: /}, restore: {existingClaim: c, cluster: db}} | one archive
                    """)
    void wrongValuesAreRefused(String values, String message) {
        assertThat(template(values).failed()).containsIgnoringCase(message).doesNotContain("hush");
    }
}
