package io.tamada.cli.locationapi;

import io.tamada.command.GroupedAs;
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
@GroupedAs(parent = "node", name = "location-api")
@Command(
        name = "location-api",
        description = {
            "Run a small node discovery API for demonstrations and tests.",
            "GET /apps/location/NAME lists the addresses of the nodes. PUT /lie/KIND injects a"
                    + " fault into later responses. KIND is one of empty, partial, stale, html,"
                    + " failure, error_inside, slow, wrong_name, duplicates, moved and torn, or none"
                    + " to remove the fault."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada node location-api --app main --resolve node",
            "  tamada node location-api --app main --hosts 192.0.2.11,192.0.2.12"
        })
public final class LocationApiCommand implements Callable<Integer> {

    private static final int FAILED = 1;
    private static final int MAX_PORT = 65_535;

    @Option(
            names = "--app",
            paramLabel = "NAME",
            required = true,
            description = "Name of the application, as in APP_NAME of the nodes. Required.")
    private String application = "";

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "8080",
            description = "Port to listen on. Default: 8080.")
    private int port;

    @ArgGroup(multiplicity = "1")
    private Where where = new Where();

    static final class Where {
        @Option(
                names = "--resolve",
                paramLabel = "NAME",
                description =
                        "DNS name that resolves to the addresses of the nodes, such as a"
                                + " Compose service name. Either this option or --hosts is required.")
        private @Nullable String name;

        @Option(
                names = "--hosts",
                paramLabel = "HOSTS",
                split = ",",
                description =
                        "Hosts of the nodes, separated by commas. Either this option or"
                                + " --resolve is required.")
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

        /// Returns no addresses while the name does not resolve, as when all its containers are
        /// down.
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
            System.err.println("--port: found " + port + ", expected a port from 0 to 65535");
            return 2;
        }
        try (LocationApi api =
                new LocationApi(
                        new InetSocketAddress(port),
                        application,
                        where.supplier(),
                        InstantSource.system())) {
            System.out.println(
                    "Serving the node addresses of "
                            + application
                            + " on port "
                            + api.port()
                            + " at /apps/location/");
            Thread.currentThread().join();
            return 0;
        } catch (IOException taken) {
            System.err.println("--port: cannot listen on port " + port + ": " + taken.getMessage());
            return FAILED;
        }
    }
}
