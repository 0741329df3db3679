package io.tamada.dcs.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.ControlStore.ClusterReadResult;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.audit.AuditStore;
import io.tamada.dcs.etcd.EtcdServer;
import io.tamada.platform.audit.AuditCategory;
import io.tamada.platform.audit.AuditEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Takes a cluster out of a real etcd.
@Tag("slow")
class RemoveClusterTest {

    private static final Duration SOON = Duration.ofSeconds(5);

    @Test
    void allKeysOfAClusterGoAndThoseOfItsNeighboursStay() throws IOException {
        try (EtcdServer server = EtcdServer.started();
                EtcdConnection etcd = EtcdConnection.open(server.settings())) {
            for (int i = 0; i < 120; i++) {
                server.ctl("put", "/service/a/members/n" + i, "{}");
            }
            server.ctl("put", "/service/a/config", "{}");
            server.ctl("put", "/service/a.tamada-operations/0a1b2c3d", "{}");
            server.ctl("put", "/service/a.tamada-access/ann", "{}");
            var audit = new AuditStore(etcd.kv(), new ClusterKeys("service", "a"), SOON);
            for (int i = 0; i < 5; i++) {
                audit.append(
                        Collections.nCopies(
                                AuditStore.MAX_BATCH,
                                AuditEntry.begin(AuditCategory.CHANGE, "x").build()));
            }
            server.ctl("put", "/service/ab/config", "{}");
            var store = new PatroniControlStore(etcd.kv(), "service", "a");

            assertThat(store.read(SOON)).isInstanceOf(ClusterReadResult.Seen.class);
            assertThat(server.ctl("get", "--prefix", "--keys-only", "/service/a/members/").lines())
                    .filteredOn(line -> !line.isBlank())
                    .hasSize(120)
                    .contains("/service/a/members/n7");
            assertThat(store.removeCluster(SOON)).isEqualTo(new WriteResult.Done());

            assertThat(server.ctl("get", "--prefix", "--keys-only", "/service").strip())
                    .isEqualTo("/service/ab/config");
        }
    }
}
