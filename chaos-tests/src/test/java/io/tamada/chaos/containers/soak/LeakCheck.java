package io.tamada.chaos.containers.soak;

import io.tamada.chaos.cluster.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Looks for what the finished steps have left behind on a healthy cluster.
final class LeakCheck {

    /// A scheduled backup or test restore may still be running.
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private static final String STATE = "/var/lib/postgresql/tamada/main.tamada";

    /// @param command prints a number on a node.
    private record LeakLimit(String subject, long most, String command) {}

    private static final List<LeakLimit> LIMITS =
            List.of(
                    new LeakLimit("Java processes", 1, "pgrep -cx java"),
                    new LeakLimit("guards", 1, "pgrep -cx tamada-guard"),
                    new LeakLimit("etcd processes", 1, "pgrep -cxu postgres etcd"),
                    new LeakLimit("poolers", 2, "pgrep -cx pgbouncer"),
                    new LeakLimit("servers", 1, "pgrep -cf '[c]heckpointer'"),
                    new LeakLimit("zombies", 0, "ps -eo stat | grep -c ^Z"),
                    new LeakLimit("tools", 0, "pgrep -cx 'pg_.*|psql'"),
                    new LeakLimit(
                            "other data directories",
                            0,
                            "find /var/lib/postgresql/tamada /tmp /var/tmp -name pg_control | grep -vc /main/global/"),
                    new LeakLimit("temporary files", 10, "find /tmp /var/tmp -type f | wc -l"),
                    new LeakLimit(
                            "files of the agent", 300, "find %s -type f | wc -l".formatted(STATE)),
                    new LeakLimit(
                            "MiB of the agent's files",
                            600,
                            "du -sm %s | cut -f1".formatted(STATE)),
                    new LeakLimit(
                            "MiB of WAL",
                            2048,
                            "du -sm /var/lib/postgresql/tamada/main/pg_wal | cut -f1"),
                    new LeakLimit(
                            "MiB of the agent's private memory",
                            300,
                            "awk '/^RssAnon/ { print int($2 / 1024) }' /proc/$(pgrep -ox java)/status"),
                    new LeakLimit("threads", 120, "ls /proc/$(pgrep -ox java)/task | wc -l"),
                    new LeakLimit("descriptors", 300, "ls /proc/$(pgrep -ox java)/fd | wc -l"));

    /// The most keys below one prefix. The histories have these limits by design.
    private static final Map<String, Integer> MOST_KEYS =
            Map.of(
                    "/service/main.tamada-audit/change/", 10_001,
                    "/service/main.tamada-audit/password/", 10_001,
                    "/service/main.tamada-audit/refused/", 2_001,
                    "/service/main.tamada-audit/unauthenticated/", 2_001,
                    "/service/main.tamada-operations/", 60);

    private static final int MOST_OTHER_KEYS = 12;

    private final SoakLab lab;
    private final Map<String, Long> peaks = new TreeMap<>();

    LeakCheck(SoakLab lab) {
        this.lab = lab;
    }

    void assertNothingLeaks() {
        var _ =
                Await.value(
                        "the removal of what is no longer needed",
                        TIMEOUT,
                        () -> {
                            List<String> leaks = new ArrayList<>(keys());
                            for (SoakMachine node : lab.nodes) {
                                leaks.addAll(counts(node));
                                leaks.addAll(slots(node));
                            }
                            if (leaks.isEmpty()) {
                                return new Await.Seen.Yes<>(true);
                            }
                            lab.log.note("left behind: " + leaks);
                            Await.pause(Duration.ofSeconds(5));
                            return new Await.Seen.NotYet<>(String.join("\n", leaks));
                        });
    }

    /// Returns the highest value that each figure has had.
    Map<String, Long> peaks() {
        return peaks;
    }

    @SuppressWarnings("MixedMutabilityReturnType")
    private List<String> counts(SoakMachine node) {
        String script = LIMITS.stream().map(LeakLimit::command).collect(Collectors.joining("\n"));
        // Without the privilege, root cannot list the descriptors of another user's process.
        node.bare.write("/leaks", script.replace("ls /proc", "runuser -u postgres -- ls /proc"));
        List<String> values = node.look("sh /leaks 2>/dev/null").output().lines().toList();
        if (values.size() != LIMITS.size()) {
            return List.of("%s cannot be measured: %s".formatted(node, values));
        }
        List<String> leaks = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            LeakLimit limit = LIMITS.get(i);
            long value = Long.parseLong(values.get(i));
            peaks.merge(limit.subject, value, Math::max);
            if (value > limit.most) {
                leaks.add("%s has %d %s: %s".formatted(node, value, limit.subject, limit.command));
            }
        }
        return leaks;
    }

    private List<String> slots(SoakMachine node) {
        List<String> expected = new ArrayList<>(List.of("tamada_wal_archive"));
        lab.nodes.forEach(it -> expected.add(it.name.replace('-', '_')));
        return node.sql("SELECT slot_name FROM pg_replication_slots")
                .output()
                .lines()
                .filter(it -> !expected.contains(it))
                .map(it -> "%s has the slot %s".formatted(node, it))
                .toList();
    }

    @SuppressWarnings("MixedMutabilityReturnType")
    private List<String> keys() {
        SoakMachine node = lab.nodes.getFirst();
        SoakMachine.ShellResult listed =
                node.look(
                        "cd %s/node/tls; etcdctl --endpoints https://%s:2479 --cacert authority.pem --cert node.pem --key node.pem get --prefix --keys-only ''"
                                .formatted(STATE, node.address));
        if (!listed.succeeded()) {
            return List.of("etcd cannot be read: " + listed.output());
        }
        List<String> keys = listed.output().lines().filter(it -> !it.isEmpty()).toList();
        peaks.merge("keys in etcd", (long) keys.size(), Math::max);
        List<String> leaks = new ArrayList<>();
        for (String prefix : List.of("/service/main/members/", "/service/main/tamada/nodes/")) {
            List<String> below = keys.stream().filter(it -> it.startsWith(prefix)).toList();
            if (below.size() != lab.nodes.size()) {
                leaks.add("etcd has %s for %s".formatted(below, lab.nodes));
            }
        }
        keys.stream()
                .collect(Collectors.groupingBy(it -> it.substring(0, it.lastIndexOf('/') + 1)))
                .forEach((prefix, below) -> {
                    if (below.size() > MOST_KEYS.getOrDefault(prefix, MOST_OTHER_KEYS)) {
                        leaks.add("etcd has %d keys in %s".formatted(below.size(), prefix));
                    }
                });
        return leaks;
    }
}
