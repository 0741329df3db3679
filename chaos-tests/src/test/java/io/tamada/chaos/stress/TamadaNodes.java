package io.tamada.chaos.stress;

import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.containers.BareMachine;
import java.nio.file.Path;
import java.util.List;

/// A Debian package of Tamada, with the defaults of `tamada setup`.
record TamadaNodes(Path deb) implements Contender {

    @Override
    public void setUp(List<BareMachine> machines) {
        String line = "tamada setup --superuser-password";
        for (BareMachine machine : machines) {
            machine.install(deb);
            // The command prints the line for the next node, which ends with the same option.
            line = machine.run(line + " " + Sql.PASSWORD).lines().toList().getLast().strip();
        }
    }

    @Override
    public Load prepareBackups(BareMachine primary) {
        primary.run("tamada backup setup --to /mnt/backup --yes");
        // The automatic test restore after the first backup may refuse the first attempts.
        return Load.backups("tamada backup create --full; tamada backup verify");
    }

    @Override
    public String switchBack() {
        return "tamada switchover --force --candidate db1";
    }

    @Override
    public void awaitRedundancy(BareMachine primary) {
        primary.await("tamada doctor", "OK +votes");
    }
}
