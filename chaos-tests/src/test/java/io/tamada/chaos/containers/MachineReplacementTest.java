package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Follows the manual's procedure for replacing a failed machine, on packaged machines and under a
/// writer. CI runs the same procedure without packages in `NodeReplacementTest`.
@Shipped
@Thorough
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class MachineReplacementTest {

    @RegisterExtension final Machines machines = new Machines();

    @Test
    void writesContinueWhenAMachineIsReplacedAndAnotherOneFails() {
        // All four machines boot first, so that the replacement has an address of its own.
        List<BareMachine> all = machines.bootWithPackage(4);
        BareMachine db1 = all.get(0);
        BareMachine db2 = all.get(1);
        BareMachine db3 = all.get(2);
        BareMachine db4 = all.get(3);
        String join = Machines.setUp(db1, "tamada setup --synchronous on");
        Machines.setUp(db2, join);
        Machines.setUp(db3, join);
        db3.await("tamada node list", Machines.THREE_VOTERS);
        db3.await("tamada list", "Sync Standby");
        db1.sql("CREATE ROLE app LOGIN PASSWORD 'app'");
        db1.sql("CREATE DATABASE app OWNER app");
        String psql =
                "psql 'host=%s user=app password=app connect_timeout=2 tcp_user_timeout=2000 keepalives_idle=1 target_session_attrs=read-write sslmode=verify-full sslrootcert=/ca.pem'"
                        .formatted(
                                all.stream()
                                        .map(BareMachine::address)
                                        .collect(Collectors.joining(",")));
        db4.run("echo '%s' >/ca.pem".formatted(db1.run("tamada access ca-certificate")));
        db4.run(psql + " -c 'CREATE TABLE ledger (id int)'; touch /acknowledged");
        db4.runInBackground(
                "root",
                "sh",
                "-c",
                "for id in $(seq 6000); do %s -c \"INSERT INTO ledger VALUES ($id)\" && echo $id >>/acknowledged; sleep 0.1; done"
                        .formatted(psql));
        awaitNewWrites(db4);

        db1.powerOff();
        awaitNewWrites(db4);
        Machines.setUp(db4, db2.run("tamada node join-command").strip());
        db3.await("tamada doctor", "tamada node remove db1");
        assertThat(db3.run("tamada node remove db1")).contains("db1 has been removed");
        db4.await("tamada node list", Machines.THREE_VOTERS);
        db4.await("tamada doctor", Machines.HEALTHY_WITHOUT_BACKUPS);
        assertThat(db4.run("tamada list; tamada node list")).doesNotContain("db1");
        db4.await("tamada list", "Sync Standby");

        BareMachine leader = db2.sql("SELECT pg_is_in_recovery()").equals("f") ? db2 : db3;
        assertThat(leader.sql("SELECT slot_name FROM pg_replication_slots"))
                .contains("db4")
                .doesNotContain("db1");
        leader.powerOff();
        awaitNewWrites(db4);

        List<String> acknowledged = db4.run("cat /acknowledged").lines().toList();
        assertThat(db4.run(psql + " -Atc 'SELECT id FROM ledger'").lines())
                .containsAll(acknowledged);
    }

    /// Waits for two more commits, because one may have been in flight.
    private static void awaitNewWrites(BareMachine client) {
        int before = Integer.parseInt(client.run("wc -l </acknowledged").strip());
        client.await(
                "test $(wc -l </acknowledged) -gt %d && echo yes".formatted(before + 1), "yes");
    }
}
