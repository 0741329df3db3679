package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Sets up witnesses on packaged machines, with and without the packages of PostgreSQL.
@Shipped
@Thorough
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class PackagedWitnessTest {

    @RegisterExtension final Machines machines = new Machines();

    @Test
    void aWitnessIsReplacedAndRebootedAndThenDecidesAFailover() {
        List<BareMachine> packaged = machines.bootWithPackage(3);
        BareMachine primary = packaged.get(0);
        BareMachine standby = packaged.get(1);
        BareMachine withServer = packaged.get(2);
        BareMachine withoutServer = machines.boot(4, "etcd-server openssl").getLast();
        withoutServer.copy(BareMachine.shipped("*.tar.gz"), "/tamada.tar.gz");
        withoutServer.run(
                "! id postgres && tar -C /opt -xf /tamada.tar.gz && ln -s /opt/tamada/bin/tamada /usr/local/bin");
        String join = Machines.setUp(primary, "tamada setup --site a");
        Machines.setUp(standby, join + " --site b");
        String witness = join + " --witness --site c";

        assertThat(withoutServer.run(witness)).contains("Created the user postgres");
        withoutServer.await("tamada doctor", "OK +site a: if it fails, writes continue");
        assertThat(withoutServer.run("tamada doctor")).contains("OK    db4: is a witness");

        withoutServer.powerOff();
        primary.await("tamada node remove db4", "has been removed");
        assertThat(withServer.run(witness)).contains("Stopped the empty PostgreSQL server");
        withServer.await("tamada node list", Machines.THREE_VOTERS);
        withServer.powerOff();
        withServer.powerOn();
        withServer.await("tamada doctor", "OK +votes");
        assertThat(withServer.run("pg_lsclusters")).contains(" down ");

        primary.sql("CREATE TABLE kept AS SELECT 42 AS a");
        primary.powerOff();
        standby.await("tamada list", "db2 [^\n]*Leader");
        assertThat(standby.sql("SELECT a FROM kept")).isEqualTo("42");
    }
}
