package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Runs a dedicated cluster on packaged machines, through a reboot and the replacement of a
/// machine.
@Shipped
@Thorough
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class PackagedClustersTest {

    @RegisterExtension final Machines machines = new Machines();

    @Test
    void aDedicatedClusterHasLimitsAndFollowsTheMachinesOfItsHost() {
        List<BareMachine> all = machines.bootWithPackage(4);
        BareMachine db1 = all.get(0);
        BareMachine db2 = all.get(1);
        BareMachine db3 = all.get(2);
        BareMachine db4 = all.get(3);
        // Six agents on one test machine need a longer lease than the default.
        String join = Machines.setUp(db1, "tamada setup --ttl 20");
        Machines.setUp(db2, join);
        Machines.setUp(db3, join);

        Machines.underWriter(
                db1,
                "setpriv --reuid=postgres psql",
                () -> {
                    long began = System.nanoTime();
                    String created = db3.run("tamada cluster create shop");
                    System.out.printf(
                            "tamada cluster create: %.1f s%n", (System.nanoTime() - began) / 1e9);
                    assertThat(created).contains("Sync Standby").doesNotContain("not enforced");
                    db2.run("tamada db create orders --cluster shop");
                    db2.run("tamada -c shop db psql orders -- -c 'CREATE TABLE kept AS SELECT 42'");
                });
        assertThat(db2.run("systemctl show tamada@shop -p MemoryMax -p CPUWeight -p User"))
                .contains("MemoryMax=1073741824", "CPUWeight=50", "User=postgres");

        db2.powerOff();
        db2.powerOn();
        db2.await("tamada list shop", Machines.TWO_STREAM);

        db3.powerOff();
        db1.await("tamada leave db3", "has been removed");
        Machines.setUp(db4, db1.run("tamada join-command").strip());
        db4.await("tamada cluster list", "shop +\\| running .* db1, db2, db4 ");
        db4.await("tamada -c shop membership", "(\\| voter .*){3}");
        assertThat(db4.run("tamada -c shop membership")).doesNotContain("db3");
        assertThat(db4.run("tamada -c shop db psql orders -- -Atc 'TABLE kept'")).contains("42");

        db4.run("echo shop | tamada cluster destroy shop --no-backup");
        for (BareMachine machine : List.of(db1, db2, db4)) {
            assertThat(
                            machine.run(
                                    "find /etc/tamada /etc/systemd/system /var/lib/postgresql -name '*shop*'"))
                    .isEmpty();
        }
    }
}
