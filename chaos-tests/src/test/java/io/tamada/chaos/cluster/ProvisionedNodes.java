package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.ShellWord;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A cluster that begins with one node of [SetupNodes], and whose provisioner creates further nodes
/// on this machine.
///
/// If the file `before-add` exists, the provisioner runs it first, so that a test can inject a
/// fault. The provisioner appends its arguments to the file `calls`.
public final class ProvisionedNodes implements AutoCloseable {

    public static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final String PROVISIONER =
            """
            #!/bin/sh
            cd "$(dirname "$0")"
            echo "$1 $2" >>calls
            data="$PWD/$2, data"
            case $1 in
            add)
                [ ! -e before-add ] || . ./before-add
                [ ! -e "$2.yml" ] || exit 0
                TAMADA_PROVISIONER=$0 exec sh -c "$TAMADA_JOIN_COMMAND --yes --address 127.0.0.${2#db} --bin-dir 'BIN_DIR' --data-dir '$data' --output '$PWD/$2.yml'"
                ;;
            stop | remove)
                for process in /proc/[0-9]*; do
                    if tr '\\0' ' ' <"$process/cmdline" | grep -q "tamada-init.* $PWD/$2.yml"; then
                        kill "${process#/proc/}"
                        timeout 60 tail --pid "${process#/proc/}" -s 0.1 -f /dev/null
                    fi
                done
                [ "$1" = stop ] || rm -rf "$data" "$data.tamada" "$2.yml"
                ;;
            esac
            """;

    public final SetupNodes nodes = new SetupNodes();

    private final String password;

    /// @param provisions whether the first node has the provisioner.
    public ProvisionedNodes(boolean provisions) throws IOException {
        Launched.giveToPostgres(nodes.place);
        Path script =
                Files.writeString(
                        nodes.place.resolve("provisioner"),
                        PROVISIONER.replace("BIN_DIR", TestBinaries.POSTGRES.toString()));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        nodes.first(provisions ? "TAMADA_PROVISIONER=" + script : "", "");
        password = tamada("rotate show api");
        tamada("db create shop");
        sql("CREATE TABLE writes (writer text, id bigint, PRIMARY KEY (writer, id))");
    }

    /// Runs a command on the first node, and returns its output.
    public String tamada(String arguments) {
        return nodes.operate(1, arguments, TIMEOUT).strip();
    }

    public String sql(String query) {
        return tamada("db psql shop -- -XAtqc " + ShellWord.of(query));
    }

    String password() {
        return password;
    }

    void beforeAdd(String commands) throws IOException {
        Files.writeString(nodes.place.resolve("before-add"), commands + "\n");
    }

    List<String> provisionerCalls() throws IOException {
        return Files.readAllLines(nodes.place.resolve("calls"));
    }

    /// Returns the body of a response from the first node, whatever its status.
    ///
    /// @param body null for a GET request.
    JsonNode request(String path, @Nullable String body) {
        return ApiJson.parse(
                nodes.attempt(
                                "curl -sk --noproxy '*' -u tamada:%s -H 'Tamada-Operator: tester' %s https://127.0.0.1:%d%s"
                                        .formatted(
                                                password,
                                                body == null ? "" : "-d " + ShellWord.of(body),
                                                nodes.api,
                                                path))
                        .output());
    }

    JsonNode topology() {
        return request("/v1/topology", null);
    }

    /// Starts a writer on a port of the first node.
    public AddressWriter writer(String name, int port) {
        String url =
                nodes.run("tamada -c db1.yml db url shop --format jdbc 2>/dev/null")
                        .output()
                        .strip();
        return new AddressWriter(
                name,
                url.replaceFirst("//[^/]+/", "//127.0.0.1:%d/".formatted(port))
                        .replaceFirst("&?targetServerType=\\w+", ""));
    }

    /// Stops the writer, and checks that it has seen no failure and that all of its rows exist.
    public void finish(AddressWriter writer) {
        long acknowledged = writer.stop();
        assertThat(acknowledged).isPositive();
        assertThat(sql("SELECT count(*) FROM writes WHERE writer = '%s'".formatted(writer.name())))
                .isEqualTo(Long.toString(acknowledged));
    }

    @Override
    public void close() throws IOException {
        nodes.close();
    }
}
