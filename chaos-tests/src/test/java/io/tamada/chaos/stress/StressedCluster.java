package io.tamada.chaos.stress;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.containers.BareMachine;
import io.tamada.chaos.stress.CommitLog.Outages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The machines of one contender.
///
/// The first machine has one processor, limited memory and a disk with a limited throughput. The
/// others share a second processor, and the limits of the first do not slow them down.
final class StressedCluster implements AutoCloseable {

    private static final String PACKAGES =
            "postgresql etcd-server pgbackrest patroni python3-etcd stress-ng procps";

    /// A slow reaction to a fault, such as an expiring lease, must still be counted.
    private static final Duration AFTERMATH = Duration.ofSeconds(15);

    private final Contender contender;
    private final List<BareMachine> machines = new ArrayList<>();
    private List<String> addresses = List.of();

    StressedCluster(Contender contender) {
        this.contender = contender;
    }

    void setUp(int count) {
        String disk = dockersDisk();
        machines.add(
                boot(
                        "--cpuset-cpus=0",
                        "--memory=%dm".formatted(Contender.MEMORY_MEGABYTES),
                        "--memory-swap=%dm".formatted(Contender.MEMORY_MEGABYTES),
                        "--device-write-bps=" + disk + ":50mb",
                        "--device-read-bps=" + disk + ":100mb"));
        while (machines.size() < count) {
            machines.add(
                    boot("--cpuset-cpus=1", "--memory=%dm".formatted(Contender.MEMORY_MEGABYTES)));
        }
        // Cached pages count against the machine that has read them first, which must be the
        // primary.
        primary()
                .run(
                        "find /usr/bin/etcd /usr/bin/python3* /usr/lib/postgresql/15/bin -type f"
                                + " -exec dd if={} iflag=nocache count=0 status=none ';'");
        addresses = machines.stream().map(BareMachine::address).toList();
        contender.setUp(machines);
        settle();
        primary().run("runuser -u postgres -- pgbench --initialize --quiet --scale 10 2>&1");
        primary().sql("CREATE TABLE probe (at timestamptz DEFAULT now())");
        primary().sql("CHECKPOINT");
        System.out.println("shared_buffers is " + primary().sql("SHOW shared_buffers"));
    }

    private BareMachine boot(String... options) {
        BareMachine machine =
                BareMachine.boot(
                        "db" + (machines.size() + 1),
                        "bookworm",
                        PACKAGES,
                        machines.isEmpty() ? null : primary(),
                        options);
        machine.run(
                "pg_dropcluster --stop 15 main && systemctl disable --now etcd patroni"
                        + " && rm /etc/pgbackrest.conf && chown postgres: /mnt/backup");
        return machine;
    }

    /// Returns the whole device, because a partition cannot be limited.
    private static String dockersDisk() {
        return Launched.run(
                        Launched.As.CALLER,
                        Path.of("/"),
                        Duration.ofMinutes(1),
                        List.of(
                                "sh",
                                "-c",
                                """
                                device=$(df --output=source "$(docker info --format '{{.DockerRootDir}}')" | tail -n 1)
                                lsblk --inverse --list --paths --noheadings --output NAME "$device" | tail -n 1
                                """))
                .strip();
    }

    private BareMachine primary() {
        return machines.getFirst();
    }

    Outages underBackups(Duration length) {
        settle();
        return under(contender.prepareBackups(primary()), length);
    }

    Outages under(Load load, Duration length) {
        return observe(() -> {
            load.start(primary());
            Await.pause(length);
            System.out.println("  " + load.describe(primary()));
            load.stop(primary());
        });
    }

    Outages stall(Duration length) {
        return observe(() -> primary().stall(length));
    }

    Outages powerOff() {
        Outages outages = observe(primary()::unplug);
        primary().plugIn();
        return outages;
    }

    private Outages observe(Runnable stress) {
        settle();
        try (CommitProbe probe = new CommitProbe(addresses)) {
            stress.run();
            Await.pause(AFTERMATH);
            return probe.outages();
        }
    }

    /// Waits until the first machine is the primary again, and the others stream from it.
    private void settle() {
        primary()
                .await(
                        """
                        ask() { runuser -u postgres -- psql -Atc "$1"; }
                        [ "$(ask 'SELECT status FROM pg_stat_wal_receiver')" != streaming ] || %s
                        ask "SELECT 'standbys: ' || count(*) FROM pg_stat_replication
                            WHERE state = 'streaming' HAVING NOT pg_is_in_recovery()\"\
                        """
                                .formatted(contender.switchBack()),
                        "standbys: " + (machines.size() - 1));
        if (machines.size() > 1) {
            contender.awaitRedundancy(primary());
        }
    }

    void writeLogs(Path file) throws IOException {
        List<String> logs = new ArrayList<>();
        for (BareMachine machine : machines) {
            logs.add(machine.peek("journalctl --output short-precise"));
        }
        Files.write(file, logs);
    }

    @Override
    public void close() {
        machines.reversed().forEach(BareMachine::close);
    }
}
