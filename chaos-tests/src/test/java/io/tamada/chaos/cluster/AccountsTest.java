package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Uses tokens on nodes of `tamada setup`, as operators on other machines do.
@Tag("slow")
class AccountsTest {

    private final SetupNodes nodes = new SetupNodes();

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    private void create(String name, String role) {
        nodes.run(
                "SUDO_USER=founder tamada -c db1.yml access create %s --role %s >%1$s.token"
                        .formatted(name, role));
    }

    private SetupNodes.Result as(String name, String arguments) {
        return nodes.attempt(
                "export TAMADA_URL=127.0.0.1:%d,127.0.0.2:%1$d TAMADA_CA_FILE=db1-ca.pem TAMADA_TOKEN=$(cat %s.token); tamada %s"
                        .formatted(nodes.api, name, arguments));
    }

    private void assertExit(String name, String arguments, int code, String output) {
        SetupNodes.Result result = as(name, arguments);
        assertThat(result.output()).contains(output);
        assertThat(result.code()).as(result.output()).isEqualTo(code);
    }

    /// @param name empty for no token.
    private String curl(String name, int node, String path, String options) {
        return "curl -sk --noproxy '*' -o /dev/null -w '%%{http_code}' %s %s 'https://127.0.0.%d:%d%s'"
                .formatted(
                        name.isEmpty()
                                ? ""
                                : "-H \"Authorization: Bearer $(cat %s.token)\"".formatted(name),
                        options,
                        node,
                        nodes.api,
                        path);
    }

    private String status(String name, int node, String path, String options) {
        return nodes.run(curl(name, node, path, options)).output();
    }

    private List<String> audit(int node) {
        return nodes.tamada(node, "audit --format jsonl")
                .lines()
                .map(ApiJson::parse)
                .map(it ->
                        String.join(
                                " | ",
                                Stream.of("category", "actor", "action", "details", "result")
                                        .map(field -> it.path(field).asString(""))
                                        .toList()))
                .toList();
    }

    @Test
    void rolesAreEnforcedAndRecorded() {
        String join = nodes.first("").lastLine();
        create("vera", "viewer");
        create("otto", "operator");
        create("ada", "admin");
        assertExit(
                "otto",
                "edit-config --force -p archive_command=hush",
                1,
                "requires the role admin");
        assertExit("ada", "config edit --dry-run -p wrok_mem=8MB", 0, "ignored on this member");
        assertExit("ada", "config edit --dry-run -p work_mem=much", 1, "would not start with it");
        assertExit(
                "ada", "edit-config --force -s tamada.access.login_for_reads=true", 0, "changed");
        nodes.await("[ $(%s) = 401 ]".formatted(curl("", 1, "/cluster", "")));
        assertThat(status("", 1, "/primary", "")).isEqualTo("200");

        // A node joins, and the members read each other, although reads require a login.
        nodes.run(join + nodes.own(2));
        assertExit("vera", "list", 0, "streaming");
        assertThat(status("vera", 2, "/v1/metrics/history", "")).isEqualTo("200");
        assertExit("vera", "restart --rolling --force", 1, "requires the role operator");
        assertExit("vera", "doctor", 2, "works only on a node");
        assertExit("otto", "restart --rolling --force --member db2", 0, "has succeeded");
        assertExit("otto", "audit", 1, "requires the role admin");
        for (String request :
                List.of(
                        "\"backup-proof\",\"parameters\":{\"settings\":{\"a\":\"b\"}}",
                        "\"restore-in-place\"",
                        "\"rotate-password\"",
                        "\"change-topology\"")) {
            assertThat(status("otto", 2, "/v1/operations", "-d '{\"kind\":%s}'".formatted(request)))
                    .as(request)
                    .isEqualTo("403");
        }

        assertExit("ada", "db create shop", 0, "DATABASE_URL");
        assertThat(status("otto", 2, "/v1/databases/shop/variables", "")).isEqualTo("403");
        assertThat(status("ada", 2, "/v1/databases/shop/variables", "")).isEqualTo("200");
        assertThat(
                        status(
                                "ada",
                                1,
                                "/v1/clusters/main/requests",
                                "-d '{\"method\":\"GET\",\"path\":\"/v1/databases\",\"actor\":\"bob\"}'"))
                .isEqualTo("403");
        String password = nodes.tamada(2, "rotate show api");

        assertExit("ada", "access revoke otto", 0, "Revoked");
        assertThat(List.of(status("otto", 1, "/v1/logs", ""), status("otto", 2, "/v1/logs", "")))
                .containsOnly("401");

        String needsAdmin =
                "This request requires the role admin, but the token otto has the role operator.";
        List<String> entries = audit(2);
        assertThat(entries)
                .contains(
                        "refused | otto | PUT /config | "
                                + needsAdmin
                                + " revision | refused: 403 Forbidden",
                        "change | ada | PUT /config | tamada.access.login_for_reads=true | succeeded",
                        "refused | otto | GET /v1/databases/shop/variables | "
                                + needsAdmin
                                + " | refused: 403 Forbidden",
                        "password | ada | GET /v1/databases/shop/variables |  | succeeded",
                        "change | ada | DELETE /v1/access/tokens/otto |  | succeeded");
        assertThat(entries)
                .anyMatch(it ->
                        it.matches(
                                "unauthenticated \\| anonymous \\| GET /v1/logs \\| The token otto was revoked at \\S+ \\| refused: 401 Unauthorized"))
                .anyMatch(it ->
                        it.matches(
                                "change \\| founder@.* \\| tamada access create \\| otto --role=operator \\| succeeded"))
                .anyMatch(it ->
                        it.matches(
                                "password \\| .*@.* \\| tamada rotate show \\| api \\| succeeded"))
                .anyMatch(it ->
                        it.matches(
                                "change \\| otto \\| POST /v1/operations \\| operation=\\w+ .*kind=rolling-restart.* accepted"))
                .anyMatch(it -> it.startsWith("password | ada | POST /v1/databases | name=shop"))
                .anyMatch(it ->
                        it.matches(
                                "change \\| agent \\| operation rolling-restart \\| .* succeeded"));
        assertThat(String.join("\n", entries)).doesNotContain("hush", "tmd_", password);
    }

    @Test
    @Thorough
    void inTheDashboard() throws IOException {
        nodes.createCluster(2);
        create("vera", "viewer");
        create("otto", "operator");
        create("ada", "admin");
        Path repository = Files.createDirectory(nodes.place.resolve("repository"));
        Launched.giveToPostgres(repository);
        nodes.tamada(1, "backup setup --to " + repository);
        nodes.tamada(1, "db create shop");
        nodes.tamada(1, "edit-config --force -s tamada.access.login_for_reads=true");
        nodes.await(
                "tamada -c db1.yml operation list | grep -q 'backup-proof.*succeeded'",
                Duration.ofMinutes(3));
        String script =
                "./build --verify --no-build && npm run --silent browse-roles -- https://127.0.0.1:%d %s"
                        .formatted(nodes.api, nodes.place);
        assertThat(
                        Launched.run(
                                Launched.As.CALLER,
                                AgentProgram.launcher().resolveSibling("dashboard"),
                                Duration.ofMinutes(8),
                                List.of("sh", "-c", script)))
                .contains("each role sees what it may do");
    }

    @Test
    @Thorough
    void entriesSurviveTheLossOfTheLeaderAndOfEtcd() throws IOException {
        nodes.createCluster(3);
        create("otto", "operator");
        nodes.await(
                "tamada -c db1.yml node list | grep -ci voter | grep -q '[3-9]'",
                Duration.ofMinutes(2));
        assertExit("otto", "reload --force --member db1", 0, "db1");
        nodes.await("tamada -c db2.yml access audit | grep -q 'POST /reload'");
        nodes.destroy(1);
        nodes.await("tamada -c db2.yml list | grep -q 'db[23].*Leader'", Duration.ofMinutes(2));
        assertExit("otto", "list", 0, "Leader");
        assertThat(audit(3)).contains("change | otto | POST /reload |  | accepted");

        nodes.stop(3);
        nodes.await("[ $(%s) = 503 ]".formatted(curl("otto", 2, "/v1/logs", "")));
        String password = nodes.tamada(2, "rotate show api");
        assertThat(status("", 2, "/restart", "-X DELETE -u 'tamada:%s'".formatted(password)))
                .isEqualTo("404");
        var _ = nodes.start("tamada agent " + nodes.file(3));
        nodes.await(
                "tamada -c db2.yml access audit >audit.txt && grep -q 'rotate show' audit.txt && grep -q 'DELETE /restart' audit.txt",
                Duration.ofMinutes(2));
    }
}
