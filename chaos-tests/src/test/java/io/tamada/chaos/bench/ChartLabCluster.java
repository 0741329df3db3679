package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.ApplicationMachine;
import io.tamada.chaos.cluster.LabApplication.LabDriver;
import io.tamada.chaos.cluster.MachineLab;
import java.io.IOException;

/// The Helm chart with its default values, in the Kubernetes cluster that `KUBECONFIG` names. That
/// cluster must run on this machine, and must have the image `tamada:${IMAGE_TAG:-latest}`. The
/// applications have what `tamada db url` prints, with the IP address of the service.
///
/// The kubelet survives a failure, so the pod leaves the service sooner than if its machine fails.
final class ChartLabCluster implements LabCluster {

    private static final String NAMESPACE = "tamada-bench";
    private static final String KUBECTL = "kubectl -n " + NAMESPACE + " ";
    private static final String TAMADA = KUBECTL + "exec db-0 -- tamada ";

    private final BenchMachine host;

    ChartLabCluster() throws IOException {
        // The default context of kubectl may be a production cluster.
        if (System.getenv("KUBECONFIG") == null) {
            throw new IllegalArgumentException(
                    "found no KUBECONFIG, expected the configuration of a Kubernetes cluster for tests");
        }
        host = new BenchMachine();
    }

    @Override
    public ApplicationMachine machine() {
        return host;
    }

    @Override
    public void create() {
        host.run(
                ("helm install db %s/charts/tamada -n %s --create-namespace --wait --set storage.size=2Gi"
                                + " --set image.repository=tamada,image.tag=${IMAGE_TAG:-latest}"
                                + " --set database.name=shop")
                        .formatted(BenchMachine.checkout(), NAMESPACE));
        String address = host.run(KUBECTL + "get service db -o jsonpath={.spec.clusterIP}");
        host.run(TAMADA + "access ca-certificate >ca.pem");
        host.run(
                TAMADA
                        + "config edit --yes -s tamada.client_address=%1$s:5432 -s 'tamada.tls_names=[%1$s]'"
                                .formatted(address));
        host.run(
                "timeout 180 sh -c 'until psql \"$0\" -c SELECT; do sleep 1; done' '%s'"
                        .formatted(libpqUrl()));
    }

    @Override
    public String printedFor(LabDriver driver) {
        return host.run(
                TAMADA
                        + "db url shop --ca-file $PWD/ca.pem --for %s --code 2>notes"
                                .formatted(driver.label()));
    }

    private String libpqUrl() {
        return host.run(TAMADA + "db url shop --ca-file $PWD/ca.pem --for libpq 2>notes");
    }

    @Override
    public String query(String sql) {
        return host.run("psql '%s' -XAtc '%s'".formatted(libpqUrl(), sql));
    }

    @Override
    public int primary() {
        return MachineLab.NODES.stream()
                .filter(node ->
                        host.run(
                                        KUBECTL
                                                + "exec db-%d -- curl -sfko /dev/null https://localhost:8008/primary && echo yes || true"
                                                        .formatted(node - 1))
                                .endsWith("yes"))
                .findFirst()
                .orElse(0);
    }

    @Override
    public long powerOff(int node) {
        String id = host.run(KUBECTL + "get -o jsonpath={.metadata.uid} pod db-" + (node - 1));
        return host.powerOff(id.replace("-", "[-_]"));
    }

    @Override
    public void boot(int node) {
        host.powerOn();
    }

    @Override
    public void awaitReady() {
        host.awaitStandbys(TAMADA + "list");
        host.run(KUBECTL + "wait --for condition=Ready --timeout 3m pod db-0 db-1 db-2");
    }

    @Override
    public void close() throws IOException {
        try (host) {
            host.powerOn();
            host.run("kubectl delete --ignore-not-found namespace " + NAMESPACE);
        }
    }
}
