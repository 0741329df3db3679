package io.tamada.chaos.stress;

import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.containers.BareMachine;
import java.util.List;
import java.util.Map;

/// Debian's PostgreSQL without any agent.
final class DebianServer implements Contender {

    /// `tamada setup` chooses the same `shared_buffers` for the first machine.
    static final Map<String, String> PARAMETERS =
            Map.of(
                    "shared_buffers", "432MB",
                    "archive_mode", "on",
                    "archive_command",
                            "test ! -e /etc/pgbackrest.conf || pgbackrest --stanza=main archive-push %p");

    @Override
    public void setUp(List<BareMachine> machines) {
        BareMachine machine = machines.getFirst();
        machine.run("pg_createcluster 15 main -o listen_addresses='*' -- --data-checksums");
        PARAMETERS.forEach(
                (name, value) -> machine.run("pg_conftool set %s '%s'".formatted(name, value)));
        machine.run(
                "echo 'host all all all scram-sha-256' >>/etc/postgresql/15/main/pg_hba.conf"
                        + " && systemctl start postgresql@15-main");
        machine.sql("ALTER ROLE postgres PASSWORD '%s'".formatted(Sql.PASSWORD));
    }

    @Override
    public Load prepareBackups(BareMachine primary) {
        return preparePgBackRest(primary);
    }

    /// The test restore does the same work as that of Tamada, and also at a low priority.
    static Load preparePgBackRest(BareMachine primary) {
        primary.write(
                "/etc/pgbackrest.conf",
                """
                [global]
                repo1-path=/mnt/backup
                repo1-retention-full=2
                compress-type=zst
                start-fast=y
                [main]
                pg1-path=%s
                """
                        .formatted(primary.sql("SHOW data_directory")));
        primary.run("runuser -u postgres -- pgbackrest --stanza=main stanza-create");
        return Load.backups(
                """
                PATH=/usr/lib/postgresql/15/bin:$PATH
                nice -n 19 pgbackrest --stanza=main --type=full backup
                pg_ctl stop --pgdata /var/tmp/restored --mode immediate || true
                rm -rf /var/tmp/restored
                nice -n 19 pgbackrest --stanza=main --pg1-path=/var/tmp/restored --archive-mode=off \\
                    --type=immediate --target-action=promote restore
                cd /var/tmp/restored
                echo 'port = 5499' >postgresql.conf
                echo 'local all all peer' >pg_hba.conf
                nice -n 19 pg_ctl start --pgdata . --log log --timeout 600
                until psql --port 5499 -c 'CREATE EXTENSION amcheck'; do sleep 1; done
                pg_amcheck --port 5499 postgres
                """);
    }

    @Override
    public String switchBack() {
        return "true";
    }
}
