package io.tamada.chaos.simulation;

import io.tamada.core.member.MemberName;
import io.tamada.dcs.codec.TakeoverCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/// Checks fast failover. A deposed primary may run until its deadline, but from the moment of the
/// takeover it must be unable to acknowledge a synchronous commit.
final class TakeoverInvariants {

    private static final String PREFIX = SimWorld.NAMESPACE + "/" + SimWorld.SCOPE + "/";

    private static final Set<String> CLOSING_KEYS =
            Set.of(TakeoverCodec.STATE_KEY, "leader", "sync", "config");

    private final SimWorld world;

    /// The members that have not held the leader lock since a takeover, with the end of their ttl.
    private final Map<String, Long> deposed = new TreeMap<>();

    /// The positions in the published pledges for the open proposal, by member.
    private final Map<String, Long> pledges = new TreeMap<>();

    TakeoverInvariants(SimWorld world) {
        this.world = world;
        world.etcd()
                .watch(changes -> {
                    noteChanges(changes);
                    changes.forEach(this::notePledge);
                });
    }

    /// Whether this member was deposed less than one ttl ago.
    boolean mayStillRun(Node node) {
        return world.nowNanos() < deposed.getOrDefault(node.name(), Long.MIN_VALUE);
    }

    private void noteChanges(List<SimEtcd.Change> changes) {
        for (SimEtcd.Change change : changes) {
            Bytes before = change.before();
            Bytes after = change.after();
            if (!change.key().text().equals(PREFIX + "leader") || world.isRestoringEtcd()) {
                continue;
            }
            if (before != null
                    && after != null
                    && !before.equals(after)
                    && world.options().fastFailover()) {
                world.violation(
                        Violation.Kind.TERM_REUSED,
                        after.text() + " continues the term of " + before.text());
            } else if (after != null) {
                deposed.remove(after.text());
            } else if (before != null) {
                // Only a takeover deletes the leader key and writes the sync key in one
                // transaction.
                changes.stream()
                        .filter(it -> it.key().equals(SimLedger.SYNC) && it.after() != null)
                        .forEach(it -> tookOver(world.node(new MemberName(before.text())), it));
            }
        }
    }

    private void notePledge(SimEtcd.Change change) {
        String name = change.key().text().replace(PREFIX, "");
        Bytes value = change.after();
        if (CLOSING_KEYS.contains(name) || world.isRestoringEtcd()) {
            pledges.clear();
        } else if (name.startsWith(TakeoverCodec.PLEDGE_PREFIX) && value != null) {
            pledges.put(
                    name.replace(TakeoverCodec.PLEDGE_PREFIX, ""),
                    Long.valueOf(value.text().replaceFirst(".* ", "")));
        }
    }

    private static boolean isDetached(Node node) {
        return node.instance().receiver().isDetached()
                && node.instance().receiver().upstream() == null;
    }

    private void tookOver(Node former, SimEtcd.Change sync) {
        deposed.put(former.name(), world.nowNanos() + world.longestTtlNanos());
        world.touchAfter(Duration.ofNanos(world.longestTtlNanos()));
        world.report().takeovers++;
        JsonNode listed = ApiJson.parse(sync.before() == null ? "{}" : sync.before().text());
        List<String> standbys = List.of(listed.path("sync_standby").asString("").split(",", -1));
        List<Node> pledged =
                world.nodes().stream()
                        .filter(it -> standbys.contains(it.name()) && isDetached(it))
                        .toList();
        if (pledged.size() <= listed.path("quorum").asInt(0)) {
            world.violation(
                    Violation.Kind.TAKEOVER_WITHOUT_PLEDGES,
                    "%s is deposed with %d pledges under %s"
                            .formatted(former.name(), pledged.size(), listed));
        }
        String successor =
                ApiJson.parse(Objects.requireNonNull(sync.after()).text())
                        .path("leader")
                        .asString("");
        if (pledged.stream().noneMatch(it -> it.name().equals(successor))) {
            world.violation(
                    Violation.Kind.DEPOSED_PRIMARY_ELIGIBLE, "the sync key names " + successor);
        }
        long position = world.node(new MemberName(successor)).instance().flushedLsn();
        long notAhead =
                pledges.entrySet().stream()
                        .filter(it -> !it.getKey().equals(successor) && it.getValue() <= position)
                        .count();
        if (notAhead < listed.path("quorum").asInt(0)) {
            world.violation(
                    Violation.Kind.TAKEOVER_WITHOUT_PLEDGES,
                    "%s takes over at %d with the pledges %s"
                            .formatted(successor, position, pledges));
        }
    }

    void check(Node node) {
        if (pledges.containsKey(node.name()) && !isDetached(node)) {
            world.violation(
                    Violation.Kind.PLEDGE_BROKEN,
                    node.name() + " can receive WAL while its pledge is valid");
        }
        if (mayStillRun(node)
                && node.instance().acceptsWrites()
                && node.instance().synchronous().canConfirmNewCommits()) {
            world.violation(
                    Violation.Kind.DEPOSED_PRIMARY_COMMITS,
                    node.name() + " is deposed, and still has enough standbys");
        }
    }
}
