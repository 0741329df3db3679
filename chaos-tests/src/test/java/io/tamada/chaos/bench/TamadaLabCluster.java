package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.MachineLab;
import io.tamada.rest.api.ApiJson;
import java.util.List;

/// Three nodes of `tamada setup`.
///
/// @param options those of the first node.
record TamadaLabCluster(MachineLab lab, String options) implements LabCluster {

    @Override
    public void create() {
        lab.createCluster(options);
    }

    @Override
    public String printedFor(String driver) {
        return lab.tamada(1, "db url shop --for " + driver);
    }

    @Override
    public String query(String sql) {
        return lab.tamada(1, "db psql shop --direct -- -XAtc '%s'".formatted(sql));
    }

    @Override
    public int primary() {
        return lab.primary();
    }

    @Override
    public void boot(int node) {
        lab.startAgent(node);
    }

    /// A holder that has become the primary keeps the address, so it is moved as an operator would.
    @Override
    public void awaitReady() {
        lab.await(
                "both standbys to be listed",
                () -> lab.get(1, "cluster").split("quorum_standby", -1).length == 3);
        // A node that returns starts its standby before its etcd member. Until then, the failure of
        // another machine would be a double failure.
        lab.await(
                "all etcd members to run",
                () ->
                        MachineLab.NODES.stream()
                                .noneMatch(it -> lab.run(it, "ss -Hltn sport :2479").isBlank()));
        if (lab.holders().contains(primary())) {
            int other = primary() % MachineLab.NODES.size() + 1;
            lab.tamada(1, "edit-config --force -s tamada.virtual_ip_node=n" + other);
            lab.await("the address to move", () -> lab.holders().equals(List.of(other)));
            lab.tamada(1, "edit-config --force -s tamada.virtual_ip_node=");
        }
    }

    @Override
    public void awaitFastestFailover() {
        if (options.contains("--fast-failover")) {
            lab.await(
                    "fast failover to be armed",
                    () ->
                            ApiJson.parse(lab.get(1, "cluster"))
                                    .at("/fast_failover/armed")
                                    .asBoolean());
        }
    }
}
