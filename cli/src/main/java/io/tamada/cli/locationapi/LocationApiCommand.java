package io.tamada.cli.locationapi;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Runs a location API in the foreground.
@Command(
        name = "location-api",
        description =
                "Run a small location API, for demonstrations and tests: where the nodes of a cluster"
                        + " are.",
        footer = {
            "",
            "Example: tamada location-api --app mypg --resolve node",
            "`PUT /lie/KIND` makes it lie, as real ones do: empty, partial, stale, html, slow, ..."
        })
public final class LocationApiCommand implements Callable<Integer> {

    private static final int FAILED = 1;
    private static final int MAX_PORT = 65_535;

    @Option(names = "--app", required = true, description = "The application's name.")
    private String application = "";

    @Option(names = "--port", defaultValue = "8080", description = "Where to listen (8080).")
    private int port;

    @ArgGroup(multiplicity = "1")
    private Where where = new Where();

    static final class Where {
        @Option(
                names = "--resolve",
                description = "A name whose addresses are those of the nodes, as of a service.")
        private @Nullable String name;

        @Option(names = "--hosts", split = ",", description = "The nodes' hosts, by commas.")
        private @Nullable List<String> hosts;

        Supplier<List<String>> supplier() {
            List<String> fixed = hosts;
            String resolved = name;
            return () -> {
                if (fixed != null) {
                    return fixed;
                }
                return resolved == null ? List.of() : addresses(resolved);
            };
        }

        /// None while nobody has that name: its containers may all be down.
        private static List<String> addresses(String name) {
            try {
                return Stream.of(InetAddress.getAllByName(name))
                        .map(InetAddress::getHostAddress)
                        .sorted()
                        .toList();
            } catch (UnknownHostException nobody) {
                return List.of();
            }
        }
    }

    @Override
    public Integer call() throws InterruptedException {
        if (port < 0 || port > MAX_PORT) {
            System.err.println("--port: found " + port + ", expected a port");
            return 2;
        }
        try (LocationApi api =
                new LocationApi(
                        new InetSocketAddress(port),
                        application,
                        where.supplier(),
                        InstantSource.system())) {
            System.out.println(
                    "locations of " + application + " on port " + api.port() + ", /apps/location/");
            Thread.currentThread().join();
            return 0;
        } catch (IOException taken) {
            System.err.println("--port: " + port + " cannot be listened on: " + taken.getMessage());
            return FAILED;
        }
    }
}
