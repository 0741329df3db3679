package io.tamada.chaos.stress;

import io.tamada.chaos.containers.BareMachine;

/// A load that runs on the primary's machine, in a systemd unit of its own.
///
/// @param script is repeated by `postgres` until the load is stopped.
/// @param evidence is a command that describes the running load, and fails if there is none.
record Load(String script, String evidence) {

    static final Load QUERIES =
            new Load(
                    """
                    echo 'SELECT count(*) FROM (SELECT generate_series(1, 20000000)) s' |
                        pgbench --no-vacuum --client 80 --time 86400 --file -
                    """,
                    """
                    runuser -u postgres -- psql -Atc "SELECT count(*) || ' active queries' FROM pg_stat_activity
                        WHERE application_name = 'pgbench' AND state = 'active'" | grep -v '^0 '
                    """);

    /// The writers keep 64 MB in the queue of the disk.
    static final Load DISK =
            new Load(
                    """
                    for n in $(seq 32); do
                        while :; do
                            dd if=/dev/zero of=/var/tmp/load.$n bs=2M count=8 oflag=direct conv=notrunc status=none
                        done &
                    done
                    wait
                    """,
                    """
                    pgrep -x dd >/dev/null &&
                        dd if=/dev/zero of=/var/tmp/sample bs=8k count=1 conv=fdatasync 2>&1 |
                        grep -o 'copied, [0-9.]* s' | sed 's/copied,/one synchronous write took/'
                    """);

    /// A process occupies the free memory except for 100 MB, for which the programs then compete
    /// with the files that are read. The names in `memory.stat` are those of both cgroup versions.
    static final Load MEMORY =
            new Load(
                    """
                    used=$(cat %s 2>/dev/null | awk '
                        { stat[$1] = $2 / 1048576 }
                        END { printf "%%d", "anon" in stat ? stat["anon"] + stat["shmem"] : stat["total_rss"] + stat["total_shmem"] }')
                    stress-ng --temp-path /tmp --vm 1 --vm-bytes $((%d - 100 - used))M --vm-keep --vm-hang 0 --vm-method zero-one &
                    while :; do tar -cf - /var/lib/postgresql /usr 2>/dev/null | cat >/dev/null; done
                    """
                            .formatted(Load.MEMORY_STAT, Contender.MEMORY_MEGABYTES),
                    """
                    pgrep stress-ng-vm >/dev/null && cat %s 2>/dev/null |
                        awk '$1 ~ /pgmajfault$/ { faults = $2 } END { print faults " major page faults since the boot" }'
                    """
                            .formatted(Load.MEMORY_STAT));

    private static final String MEMORY_STAT =
            "/sys/fs/cgroup/memory.stat /sys/fs/cgroup/memory/memory.stat";

    /// @param commands take a full backup and test it.
    static Load backups(String commands) {
        // The shell would ignore `set -e` if the subshell itself were followed by `||`.
        return new Load(
                "(set -e; %s; echo >>/tmp/backups)\n[ $? = 0 ] || sleep 1"
                        .formatted(commands.strip()),
                "echo \"$(cat /tmp/backups 2>/dev/null | wc -l) backups were taken and tested\" | grep -v '^0 '");
    }

    void start(BareMachine machine) {
        machine.write("/run/load.sh", "while :; do\n" + script + "\ndone\n");
        machine.run(
                "systemd-run --unit load --collect --uid postgres -p OOMPolicy=continue sh /run/load.sh");
    }

    String describe(BareMachine machine) {
        return machine.run(evidence).strip();
    }

    void stop(BareMachine machine) {
        machine.run("systemctl stop load && rm -f /var/tmp/load.*");
        machine.peek(
                """
                runuser -u postgres -- psql -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity
                    WHERE application_name = 'pgbench'\"\
                """);
    }
}
