package io.tamada.chaos.bench;

import io.tamada.chaos.bench.LabCluster.LabClient;
import io.tamada.chaos.cluster.LabApplication;
import io.tamada.chaos.cluster.LabApplication.LabDriver;
import io.tamada.chaos.cluster.MachineLab;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Creates the clusters and the applications of the benchmarks of drivers.
final class LabSetups {

    private LabSetups() {}

    /// Returns a cluster that is ready for a failure.
    static LabCluster create(String setup, Path patroni) throws IOException {
        System.out.println("Measuring the setup " + setup + ".");
        LabCluster cluster = named(setup, patroni);
        try {
            cluster.create();
            cluster.awaitReady();
            return cluster;
        } catch (IOException | RuntimeException | AssertionError failure) {
            cluster.close();
            throw failure;
        }
    }

    private static LabCluster named(String setup, Path patroni) throws IOException {
        return switch (setup) {
            case "virtual-ip" ->
                    new TamadaLabCluster(
                            new MachineLab(),
                            "--fast-failover --virtual-ip " + MachineLab.VIRTUAL_IP + "/24");
            case "fast-failover" -> new TamadaLabCluster(new MachineLab(), "--fast-failover");
            case "default" -> new TamadaLabCluster(new MachineLab(), "");
            case "compose" -> new ComposeLabCluster();
            case "chart" -> new ChartLabCluster();
            case "patroni" -> new PatroniLabCluster(new MachineLab(), patroni);
            default ->
                    throw new IllegalArgumentException(
                            "found %s, expected virtual-ip, fast-failover, default, compose, chart or patroni"
                                    .formatted(setup));
        };
    }

    static Map<LabClient, LabApplication> startApplications(LabCluster cluster) throws IOException {
        Set<LabDriver> drivers = EnumSet.allOf(LabDriver.class);
        drivers.remove(cluster.usesJar() ? LabDriver.HIKARI_WITHOUT_JAR : LabDriver.HIKARI);
        if (!LabApplication.hasPgx(cluster.machine())) {
            System.out.println("Skipping pgx, which needs go in PATH, and pgx 5 in GOPATH.");
            drivers.remove(LabDriver.PGX);
        }
        List<LabClient> clients = new ArrayList<>();
        for (LabDriver driver : drivers) {
            String name = driver.name().toLowerCase(Locale.ROOT).replace('_', ' ');
            clients.add(new LabClient(name, driver, cluster.printedFor(driver)));
        }
        clients.addAll(cluster.otherClients());
        Map<LabClient, LabApplication> applications = new LinkedHashMap<>();
        for (LabClient client : clients) {
            applications.put(
                    client,
                    new LabApplication(cluster.machine(), client.driver(), client.urlOrCode()));
        }
        return applications;
    }
}
