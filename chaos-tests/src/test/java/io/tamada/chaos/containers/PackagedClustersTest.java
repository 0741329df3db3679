package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Runs a dedicated cluster, a fork and a follower on packaged machines, through reboots and the
/// replacement of a machine.
@Shipped
@Thorough
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class PackagedClustersTest {

    @RegisterExtension final Machines machines = new Machines();

    @Test
    void dedicatedClustersDoNotDisturbTheirHostAndFollowItsMachines() {
        List<BareMachine> all = machines.bootWithPackage(4, "pgbouncer pgbackrest");
        BareMachine db1 = all.get(0);
        BareMachine db2 = all.get(1);
        BareMachine db3 = all.get(2);
        BareMachine db4 = all.get(3);
        // Eight agents on one test machine need a longer lease than the default.
        String join = Machines.setUp(db1, "tamada setup --ttl 20");
        Machines.setUp(db2, join);
        Machines.setUp(db3, join);
        db1.run("chown postgres: /mnt/backup && tamada backup setup --to /mnt/backup");
        db1.run("tamada db create blog");

        Machines.underWriter(
                db1,
                psqlOfBlog(db1),
                () -> {
                    createAndAttach(db2, db3);
                    forkAndFollow(db1);
                });
        assertThat(db2.run("systemctl show tamada@shop -p MemoryMax -p CPUWeight -p User"))
                .contains("MemoryMax=1073741824", "CPUWeight=50", "User=postgres");

        // These machines have the only nodes of the fork and of the follower.
        for (BareMachine machine : List.of(db2, db3)) {
            machine.powerOff();
            machine.powerOn();
            machine.await("tamada list shop", Machines.TWO_STREAM);
            awaitAllClusters(machine, "db1, db2, db3");
        }
        assertData(db1, 3);

        // This machine has had the primary from which the follower streams.
        db1.powerOff();
        db2.await("tamada node remove db1", "has been removed");
        Machines.setUp(db4, db2.run("tamada node join-command").strip());
        awaitAllClusters(db4, "db2, db3, db4");
        db4.await("tamada -c shop node list", Machines.THREE_VOTERS);
        assertThat(db4.run("tamada -c shop node list")).doesNotContain("db1");
        assertData(db4, 4);

        Machines.underWriter(db4, psqlOfBlog(db4), () -> unfollowAndDestroy(db4));
        for (BareMachine machine : List.of(db2, db3, db4)) {
            assertThat(
                            machine.run(
                                    "find /etc/tamada /etc/systemd/system /var/lib/postgresql -name '*shop*' -o -name 'past*' -o -name '*@past*' -o -name '*reports*'"))
                    .isEmpty();
        }
    }

    /// Returns a command line that reaches the primary of the host cluster.
    private static String psqlOfBlog(BareMachine machine) {
        return "psql '%s'".formatted(machine.run("tamada db url blog 2>/dev/null").strip());
    }

    private static void createAndAttach(BareMachine one, BareMachine other) {
        long began = System.nanoTime();
        String created = one.run("tamada cluster create shop");
        System.out.printf("tamada cluster create: %.1f s%n", (System.nanoTime() - began) / 1e9);
        assertThat(created).contains("Quorum Standby").doesNotContain("not enforced");
        other.run("tamada db create orders --cluster shop");
        other.run("tamada db attach orders --app web");
        query(other, "DATABASE_URL", "CREATE TABLE kept AS SELECT 42");
    }

    private static void forkAndFollow(BareMachine machine) {
        String psql = psqlOfBlog(machine);
        machine.run(psql + " -c 'CREATE TABLE notes AS SELECT 1 AS n'");
        String time = machine.run(psql + " -Atc 'SELECT now()'").strip();
        machine.run(psql + " -c 'INSERT INTO notes VALUES (2)'");
        machine.run("tamada cluster fork main past --nodes 1 --at '%s'".formatted(time));
        machine.run("tamada cluster follow main reports --nodes 1");
        machine.run("tamada db attach blog --app web --as PAST --cluster past");
        machine.run("tamada db attach blog --app web --as REPORTS --cluster reports");
        assertThat(query(machine, "PAST_URL", "SELECT max(n) FROM notes")).isEqualTo("1");
        assertThat(query(machine, "REPORTS_URL", "SELECT max(n), pg_is_in_recovery() FROM notes"))
                .isEqualTo("2|t");
    }

    private static void awaitAllClusters(BareMachine machine, String names) {
        machine.await(
                "tamada cluster list",
                "main +\\| running [^\n]* %1$s .*shop +\\| running [^\n]* %1$s .*past +\\| running [^\n]* db2 .*reports +\\| running [^\n]* db3 .*reports follows main \\(streaming"
                        .formatted(names));
    }

    /// Checks that every cluster has its data, and that the follower receives a new row.
    private static void assertData(BareMachine machine, int row) {
        machine.run("%s -c 'INSERT INTO notes VALUES (%d)'".formatted(psqlOfBlog(machine), row));
        machine.await(queryCommand("REPORTS_URL", "SELECT max(n) FROM notes"), "^" + row);
        assertThat(query(machine, "PAST_URL", "SELECT max(n) FROM notes")).isEqualTo("1");
        assertThat(query(machine, "DATABASE_URL", "TABLE kept")).isEqualTo("42");
    }

    private static void unfollowAndDestroy(BareMachine machine) {
        assertThat(machine.peek("tamada cluster destroy reports --confirm reports 2>&1"))
                .contains("Detach them first");
        machine.run("tamada cluster unfollow reports");
        assertThat(query(machine, "REPORTS_URL", "SELECT max(n), pg_is_in_recovery() FROM notes"))
                .isEqualTo("4|f");
        machine.await(
                psqlOfBlog(machine)
                        + " -Atc \"SELECT count(*) FROM pg_replication_slots WHERE slot_name ~ '^tamada_follower'\"",
                "^0");
        machine.run("tamada cluster destroy reports --confirm reports --no-backup");
        machine.run("tamada cluster destroy past --confirm past --no-backup");
        machine.await("tamada cluster info shop", "Backups: +[1-9]");
        assertThat(machine.run("echo shop | tamada cluster destroy shop"))
                .contains("Its backups are kept in /mnt/backup/clusters/shop-");
    }

    /// Runs a statement with one of the variables of the application `web`.
    private static String query(BareMachine machine, String variable, String sql) {
        return machine.run(queryCommand(variable, sql)).strip();
    }

    private static String queryCommand(String variable, String sql) {
        return "tamada db run web -- sh -c 'psql \"$%s\" -Atc \"%s\"'".formatted(variable, sql);
    }
}
