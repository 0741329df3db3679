package io.tamada.chaos.cluster;

import static io.tamada.chaos.cluster.ExpensiveJson.joined;
import static org.assertj.core.api.Assertions.assertThat;

import graphql.introspection.IntrospectionQuery;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.openapi.OpenApiDocument;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Sends every route of the OpenAPI document the bodies that take the most memory, to an agent with
/// the heap of a real installation. These bodies are invalid, so that no command is executed. The
/// routes that do more with a valid body, the configuration and GraphQL, also get valid ones.
@Tag("slow")
class ExpensiveBodiesTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final int CONCURRENT_REQUESTS = 16;
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_TOKENS = 50_000;
    private static final String LOGIN =
            "Basic "
                    + Base64.getEncoder()
                            .encodeToString("api:api-secret".getBytes(StandardCharsets.UTF_8));

    /// Patroni's routes ignore unknown fields, and would otherwise execute their commands.
    private static final String INVALID_FIELD = "\"ttl\":[]";

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static String object(Stream<String> fields) {
        return fields.collect(Collectors.joining(",", "{", "," + INVALID_FIELD + "}"));
    }

    private static String nestedLists(int tokens) {
        return object(Stream.of("\"z\":" + ExpensiveJson.nestedLists(tokens)));
    }

    private static Map<String, String> bodies() {
        return Map.of(
                "nested lists up to the limit of bytes", nestedLists(MAX_BYTES / 81 * 80 - 80),
                "nested lists up to the limit of tokens", nestedLists(MAX_TOKENS),
                "nested lists that count as small", nestedLists(8000),
                "many long names",
                        object(
                                IntStream.range(0, MAX_TOKENS / 2 - 5)
                                        .mapToObj(n -> "\"%035d\":1".formatted(n))),
                "one text", object(Stream.of("\"z\":\"€" + "x".repeat(MAX_BYTES - 100) + "\"")));
    }

    @Test
    void thePrimaryKeepsRunning() {
        TestCluster cluster =
                CLUSTERS.planned(ClusterPlan.threeNodes().withNodes(1).withTimes(30, 1, 10));
        TestNode node = cluster.nodes().getFirst();
        node.editConfig(text ->
                text.replace(
                        "restapi:\n",
                        "restapi:\n  authentication: {username: api, password: api-secret}\n"));
        var _ = cluster.start().awaitOnePrimaryAndStreaming(1, TestCluster.BOOTSTRAP);
        long postmaster = Processes.postmaster(node.dataDirectory());
        Await.until(
                "the OpenAPI document",
                Duration.ofSeconds(30),
                () -> node.rest(OpenApiDocument.PATH).status() == 200,
                () -> node.agentTail(5));

        Map<String, String> bodies = bodies();
        SortedSet<String> parsed = new TreeSet<>();
        for (var path : node.rest(OpenApiDocument.PATH).json().path("paths").properties()) {
            for (var operation : path.getValue().properties()) {
                String method = operation.getKey().toUpperCase(Locale.ROOT);
                if (!method.matches("POST|PUT|PATCH|DELETE")) {
                    continue;
                }
                String route = method + " " + path.getKey();
                HttpRequest.Builder request =
                        HttpRequest.newBuilder(
                                        URI.create(
                                                "http://127.0.0.1:"
                                                        + node.restPort()
                                                        + path.getKey()
                                                                .replaceAll("\\{\\w+}", "none")))
                                .header("Tamada-Operator", "test")
                                .timeout(Duration.ofSeconds(60));
                // With the password, a route that ignores its body would execute its command.
                boolean parses = operation.getValue().has("requestBody");
                if (parses) {
                    request.header("Authorization", LOGIN);
                }
                bodies.forEach((kind, body) -> {
                    if (!parses && !kind.equals("one text")) {
                        return;
                    }
                    List<Integer> statuses =
                            sendAtOnce(_ ->
                                    request.method(
                                                    method,
                                                    HttpRequest.BodyPublishers.ofString(body))
                                            .build());
                    assertThat(node.rest("/primary").status())
                            .as(() -> "%s with %s%n%s".formatted(route, kind, node.agentTail(5)))
                            .isEqualTo(200);
                    assertThat(statuses).as("%s with %s", route, kind).doesNotContain(500);
                    if (kind.equals("nested lists up to the limit of tokens")
                            && (statuses.contains(400) || statuses.contains(422))) {
                        parsed.add(route);
                    }
                });
            }
        }

        assertThat(parsed)
                .contains("PATCH /config", "POST /v1/databases", "POST /v1/operations")
                .doesNotContain("POST /v1/topology/join");
        sendQueries(node, cluster.scope());
        sendConfigurations(node);
        assertThat(Processes.postmaster(node.dataDirectory())).isEqualTo(postmaster);
    }

    private void sendQueries(TestNode node, String scope) {
        String enable = "{\"tamada\":{\"topology\":{\"graphql\":true}}}";
        assertThat(send(node, "PATCH /config", _ -> enable)).contains(200);
        String topology = "postgresTopology(serviceId:\\\"%s\\\")".formatted(scope);
        IntFunction<String> aliases =
                count ->
                        "{%s}"
                                .formatted(
                                        joined(count, n -> "a%d:%s{stage}".formatted(n, topology)));
        IntFunction<String> repeated =
                count -> "{%s{%s}}".formatted(topology, "stage ".repeat(count));
        String eachField = "{__schema{types{fields{%s}}}}";
        List<String> queries =
                List.of(
                        aliases.apply(250),
                        aliases.apply(10_000),
                        repeated.apply(1900),
                        repeated.apply(14_000),
                        eachField.formatted(joined(490, "a%d:name"::formatted)),
                        eachField.formatted("a".repeat(30_000) + ":name"),
                        eachField.formatted("a".repeat(MAX_BYTES - 100) + ":name"),
                        "{%s{...f0}} %s fragment f40 on Topology{stage}"
                                .formatted(
                                        topology,
                                        joined(
                                                40,
                                                n ->
                                                        "fragment f%d on Topology{...f%d ...f%2$d}"
                                                                .formatted(n, n + 1))),
                        "{a".repeat(2000) + "}".repeat(2000),
                        "{a(b:[%s])}".formatted("[]".repeat(2400)),
                        "{%s__typename}".formatted(",".repeat(MAX_BYTES - 100)));
        String introspection =
                ApiJson.text(Map.of("query", IntrospectionQuery.INTROSPECTION_QUERY));
        assertThat(send(node, "POST /v1/graphql", _ -> introspection)).containsOnly(200);
        for (String query : queries) {
            List<Integer> statuses =
                    send(node, "POST /v1/graphql", _ -> "{\"query\":\"%s\"}".formatted(query));
            assertThat(statuses).containsAnyOf(200, 413).doesNotContain(404);
        }
    }

    private void sendConfigurations(TestNode node) {
        IntFunction<String> unknownKeys =
                variant ->
                        "{%s}"
                                .formatted(
                                        joined(
                                                MAX_TOKENS / 2 - 5,
                                                n -> "\"%02d%010d\":1".formatted(variant, n)));
        for (IntFunction<String> config : List.of(unknownKeys, ExpensiveJson::largestConfig)) {
            assertThat(
                            send(
                                    node,
                                    "POST /v1/config/preview",
                                    n -> "{\"patch\":%s}".formatted(config.apply(n))))
                    .contains(200);
        }
        IntFunction<String> ignoredSlots =
                variant ->
                        "{\"ignore_slots\":[%s]}"
                                .formatted(
                                        joined(
                                                12_000,
                                                n ->
                                                        "{\"name\":\"s%02d%026d\"}"
                                                                .formatted(variant, n)));
        store(node, "PATCH /config", ignoredSlots);
        store(node, "PUT /config", ExpensiveJson::largestConfig);
        // A small request has to parse the stored configuration too.
        assertThat(send(node, "PATCH /config", _ -> "{\"ttl\":\"soon\"}")).contains(422);
        assertThat(send(node, "POST /v1/config/preview", _ -> "{\"patch\":{\"ttl\":40}}"))
                .contains(200);
        // A parser that keeps the names of fields would fill the heap over many requests.
        AtomicInteger names = new AtomicInteger();
        IntFunction<String> newName = _ -> "\"%049000d\":1".formatted(names.incrementAndGet());
        for (int round = 0; round < 40; round++) {
            var _ = send(node, "POST /v1/databases", _ -> "{%s}".formatted(joined(2, newName)));
        }
        assertThat(send(node, "GET /config", _ -> "")).containsOnly(200);
    }

    /// On a busy machine, the write of a large configuration to etcd can time out.
    private void store(TestNode node, String route, IntFunction<String> body) {
        Await.until(
                "a successful " + route,
                Duration.ofMinutes(1),
                () -> send(node, route, body).contains(200),
                () -> node.agentTail(5));
    }

    /// Sends a valid body with the password, and returns the statuses.
    ///
    /// @param body gives the body for the number of a request.
    private List<Integer> send(TestNode node, String route, IntFunction<String> body) {
        String[] words = route.split(" ", 2);
        List<Integer> statuses =
                sendAtOnce(n ->
                        HttpRequest.newBuilder(
                                        URI.create(
                                                "http://127.0.0.1:" + node.restPort() + words[1]))
                                .header("Authorization", LOGIN)
                                .timeout(Duration.ofSeconds(60))
                                .method(
                                        words[0],
                                        HttpRequest.BodyPublishers.ofString(body.apply(n)))
                                .build());
        String what = "%s with %.80s".formatted(route, body.apply(0));
        assertThat(node.rest("/primary").status())
                .as(() -> what + "\n" + node.agentTail(5))
                .isEqualTo(200);
        assertThat(statuses).as(what).doesNotContain(500);
        return statuses;
    }

    /// Returns the statuses. The status is 0 if the agent has refused a body and closed the
    /// connection before the client has read the response.
    private List<Integer> sendAtOnce(IntFunction<HttpRequest> requests) {
        List<HttpRequest> all = IntStream.range(0, CONCURRENT_REQUESTS).mapToObj(requests).toList();
        List<CompletableFuture<Integer>> responses =
                all.stream()
                        .map(request ->
                                client.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                                        .handle((response, _) ->
                                                response == null ? 0 : response.statusCode()))
                        .toList();
        return responses.stream().map(CompletableFuture::join).toList();
    }
}
