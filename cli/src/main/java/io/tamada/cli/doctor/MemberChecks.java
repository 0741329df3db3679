package io.tamada.cli.doctor;

import io.tamada.cli.view.EtcdVotes;
import io.tamada.command.AbsentMembers;
import io.tamada.command.PatroniMember;
import io.tamada.config.UnknownKeys;
import io.tamada.config.UnsupportedCheck;
import io.tamada.config.mapping.SettingsAsWritten;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberState;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.features.api.Diagnosis;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Checks a cluster, based on the keys in etcd and the responses of its members.
///
/// @param change the failover or switchover in progress, or null.
record MemberChecks(Diagnosis diagnosis, @Nullable LeaderChange change) {

    private static final Duration CLOCK_WARN = Duration.ofSeconds(1);
    private static final Duration CLOCK_FAIL = Duration.ofSeconds(30);
    private static final long MIB = 1L << 20;
    private static final long SLOT_WARN_BYTES = 256 * MIB;
    private static final int FREE_SPACE_WARN_PERCENT = 15;
    private static final int FREE_SPACE_FAIL_PERCENT = 5;

    /// The responses of one member.
    ///
    /// @param status the response to `/patroni`, or null if there is none.
    /// @param why the response to `/why`, or null if there is none, as with Patroni.
    /// @param unreachableReason why the member did not respond, or empty if it did.
    /// @param askedAt the midpoint of the request for `/why`, by this machine's clock.
    record MemberReport(
            @Nullable JsonNode status,
            @Nullable JsonNode why,
            String unreachableReason,
            Instant askedAt) {}

    MemberChecks(Diagnosis diagnosis) {
        this(diagnosis, null);
    }

    void times(ClusterView view) {
        ClusterConfig config = view.config();
        if (config == null) {
            diagnosis.fail(
                    "dynamic configuration",
                    "is missing from etcd",
                    "start an agent, which creates it; then change it with tamada config edit");
            return;
        }
        List<String> wrong = new ArrayList<>(SettingsAsWritten.of(config.json()).errors());
        for (String unsupported : UnsupportedCheck.in(config.json())) {
            wrong.remove(unsupported);
            diagnosis.fail(
                    "dynamic configuration",
                    unsupported,
                    "the members that run Tamada ignore the setting; remove it with tamada config edit");
        }
        wrong.addAll(UnknownKeys.in(config.json()));
        wrong.forEach(error ->
                diagnosis.warn(
                        "dynamic configuration",
                        error,
                        "the setting does not take effect as written; correct it with tamada config edit"));
        LeaseTiming timing =
                config.timing(
                        view.members().stream().allMatch(Member::isTamada)
                                ? ClusterConfig.MemberKinds.TAMADA_ONLY
                                : ClusterConfig.MemberKinds.WITH_PATRONI);
        String wanted =
                "ttl %d, loop_wait %d, retry_timeout %d"
                        .formatted(
                                config.ttl().toSeconds(),
                                config.loopWait().toSeconds(),
                                config.retryTimeout().toSeconds());
        boolean effective =
                timing.ttl().equals(config.ttl())
                        && timing.loopWait().equals(config.loopWait())
                        && timing.retryTimeout().equals(config.retryTimeout());
        if (effective) {
            diagnosis.ok("times", wanted);
        } else {
            diagnosis.warn(
                    "times",
                    "%s are configured, but the effective values are %d, %d and %d"
                            .formatted(
                                    wanted,
                                    timing.ttl().toSeconds(),
                                    timing.loopWait().toSeconds(),
                                    timing.retryTimeout().toSeconds()),
                    "ttl must be at least loop_wait + 2 * retry_timeout, and values below 20, 1"
                            + " and 3 require that every member runs Tamada; change them with tamada config edit");
        }
        if (config.pause()) {
            diagnosis.warn(
                    "pause",
                    "the cluster is paused, so automatic failover is disabled",
                    "run tamada cluster resume to end the pause");
        }
    }

    private void vacant(ClusterView view) {
        String operation = view.restore().stoppedBy();
        if (operation != null) {
            diagnosis.fail(
                    "leader",
                    "the cluster has no leader, because operation %s keeps all servers stopped"
                            .formatted(operation),
                    "run tamada operation show " + operation);
            return;
        } else if (view.awaitsRestoredPrimary() && view.runningServers().isEmpty()) {
            diagnosis.fail(
                    "leader",
                    "the cluster has no leader, because the primary of an in-place restore has not started on timeline %s, and no other member can be promoted"
                            .formatted(view.restore().minimumTimeline()),
                    "start the member that has restored the backup; if it is lost, abandon the restore if it is still active, and repeat tamada restore --in-place");
            return;
        }
        // After a change of the major version, only a member with the present data starts its
        // server, so a failover would find no candidate.
        boolean lacksCandidate =
                view.versionChange() != null
                        && view.memberNames(member -> member.state() == MemberState.RUNNING)
                                .isEmpty();
        String only = lacksCandidate ? null : onlyOneThatMayLead(view);
        if (only == null) {
            diagnosis.fail(
                    "leader",
                    "the cluster has no leader",
                    "run tamada why to see why each member is not eligible"
                            + (lacksCandidate
                                    ? ""
                                    : "; tamada failover --candidate NAME --dry-run shows what a manual failover may lose"));
            return;
        }
        diagnosis.fail(
                "leader",
                "the cluster has no leader, and only %s is known to have every acknowledged commit"
                        .formatted(only),
                "start that member, or accept the loss of the commits that another member lacks: tamada failover --candidate NAME");
    }

    private static @Nullable String onlyOneThatMayLead(ClusterView view) {
        ClusterConfig config = view.config();
        SyncState sync = view.sync();
        return config != null
                        && config.synchronous().isOn()
                        && sync != null
                        && sync.standbys().isEmpty()
                ? sync.leader()
                : null;
    }

    void leader(ClusterView view, Map<String, MemberReport> reported) {
        if (change != null) {
            LeaderChangeCheck.report(change, diagnosis);
            if (change.phase() != LeaderChange.LeaderChangePhase.RECONNECTION) {
                return;
            }
        }
        if (view.leader() == null) {
            vacant(view);
            return;
        }
        String leader = view.leader().name().value();
        if (view.leader().isPinned() && view.leaderMember() == null) {
            diagnosis.fail(
                    "leader",
                    "%s has the leader lock, but its agent is not running or cannot write to etcd"
                            .formatted(leader),
                    "check the agent's log on that node, and start the agent if it is down");
            return;
        }
        MemberReport own = reported.get(leader);
        if (own != null && own.status() == null) {
            LeaderChangeCheck.reportUnreachableLeader(view, leader, diagnosis);
        }
        boolean agreed = true;
        for (Map.Entry<String, MemberReport> member : reported.entrySet()) {
            JsonNode why = member.getValue().why();
            String other = why == null ? leader : why.path("leader").asString("");
            if (!other.equals(leader)) {
                agreed = false;
                diagnosis.fail(
                        "leader",
                        "%s reports %s as the leader, but the leader in etcd is %s"
                                .formatted(
                                        member.getKey(),
                                        other.isEmpty() ? "no member" : other,
                                        leader),
                        "read the log of that member, which may be unable to reach etcd");
            }
        }
        if (agreed) {
            diagnosis.ok("leader", leader + ", and all reachable members agree");
        }
        boolean anyNext =
                reported.entrySet().stream()
                        .anyMatch(member ->
                                !member.getKey().equals(leader)
                                        && canBeNext(view, member.getKey(), member.getValue()));
        if (!anyNext) {
            diagnosis.warn(
                    "successor",
                    "no standby is known to be eligible for failover",
                    "run tamada why to see why each member is not eligible");
        }
    }

    private static boolean canBeNext(ClusterView view, String name, MemberReport reported) {
        if (reported.why() != null) {
            return !reported.why().has("why_not");
        }
        Member member = view.member(name);
        return reported.status() != null
                && member != null
                && !member.isTamada()
                && PatroniMember.whyNot(view, member) == null;
    }

    /// @param terms the recorded leader terms, the newest last.
    void absent(
            ClusterView view, List<LeaderTerm> terms, @Nullable EtcdMembership etcd, Instant now) {
        AbsentMembers.of(view, terms, now)
                .forEach((name, left) ->
                        diagnosis.warn(
                                name,
                                "its agent is stopped or cannot reach etcd (" + left + ")",
                                etcd != null && etcd.isMachineRunning(name)
                                        ? EtcdVotes.MACHINE_RUNS
                                        : "start its agent, or read its log if it is running; if the member is permanently lost, run: tamada node remove "
                                                + name));
    }

    void witness(String name, MemberReport reported) {
        if (reported.status() == null) {
            diagnosis.fail(
                    name,
                    "the REST API of this witness does not answer: " + reported.unreachableReason(),
                    "check that its agent is running, and that no firewall blocks the port");
        } else {
            diagnosis.ok(name, "is a witness");
            clock(name, reported);
        }
    }

    void member(ClusterView view, String name, MemberReport reported) {
        JsonNode status = reported.status();
        if (status == null) {
            diagnosis.fail(
                    name,
                    "its REST API does not answer: " + reported.unreachableReason(),
                    "check that its agent is running; if the node has a new address, correct"
                            + " restapi.connect_address and postgresql.connect_address there and"
                            + " restart the service");
            return;
        }
        String state = status.path("state").asString("");
        boolean leads = view.leader() != null && view.leader().name().value().equals(name);
        Member published = view.member(name);
        // The member's own response is used if etcd does not have the state.
        String replication =
                published == null || published.replicationState() == null
                        ? status.path("replication_state").asString(null)
                        : published.replicationState();
        String rejoin = status.at("/tamada/rejoin/reason").asString("");
        String cause = rejoin.isEmpty() ? "" : " (" + rejoin + ")";
        if (change != null && change.inTransition().contains(name)) {
            diagnosis.ok(name, "is waiting for the " + change.kind().label() + " to finish");
        } else if (!state.equals("running") && !state.equals("streaming")) {
            String decided =
                    reported.why() == null
                            ? ""
                            : reported.why().at("/decision/because").asString("");
            diagnosis.fail(
                    name,
                    "the state of PostgreSQL is "
                            + state
                            + (cause.isEmpty() && !decided.isEmpty()
                                    ? " (" + decided + ")"
                                    : cause),
                    "run tamada events " + name + " to see why");
        } else if (status.path("tamada").has("login_failure")) {
            diagnosis.fail(
                    name,
                    "every new login fails: " + status.at("/tamada/login_failure").asString(""),
                    "see the PostgreSQL log of this member");
        } else if (!leads && !"streaming".equals(replication) && view.leader() != null) {
            diagnosis.warn(
                    name,
                    "is not streaming" + (replication == null ? "" : ": " + replication) + cause,
                    "run tamada why " + name + " to see what its agent is doing");
        } else {
            String standby = "streaming".equals(replication) ? "is streaming" : "is running";
            diagnosis.ok(name, leads ? "is the leader" : standby);
        }
        if (status.path("pending_restart").asBoolean(false)) {
            diagnosis.warn(
                    name,
                    "a parameter change is pending a restart",
                    "run tamada restart --member " + name);
        }
        JsonNode guard = status.at("/tamada/guard");
        JsonNode watchdog = status.at("/tamada/watchdog");
        layer(name, "guard", guard, watchdog.path("state").asString(""));
        layer(name, "watchdog", watchdog, guard.path("state").asString(""));
        storage(name, status.at("/tamada/storage"));
        long walFree = status.at("/tamada/storage/wal_free_bytes").asLong(-1);
        status.at("/tamada/slots").forEach(slot -> slot(name, slot, walFree));
        clock(name, reported);
    }

    /// @param other the state of the other fencing layer. Either layer is sufficient to fence a
    ///     primary.
    private void layer(String member, String layer, JsonNode reported, String other) {
        String state = reported.path("state").asString("");
        String about = member + ", " + layer;
        if (reported.isMissingNode() || state.equals("off")) {
            return;
        }
        if (state.equals("unavailable") || state.equals("fired")) {
            String text = state + ": " + reported.path("reason").asString("no reason given");
            boolean required = reported.path("mode").asString("").equals("required");
            if (required || state.equals("fired")) {
                diagnosis.fail(about, text, "this member cannot be the leader until this is fixed");
            } else if (other.equals("ready") || other.equals("armed")) {
                diagnosis.ok(
                        about,
                        text
                                + "; the %s provides fencing instead, which is sufficient"
                                        .formatted(
                                                layer.equals("watchdog") ? "guard" : "watchdog"));
            } else {
                diagnosis.warn(
                        about,
                        text + "; a primary on this member runs without this fencing layer",
                        layer.equals("watchdog")
                                ? "load the kernel module softdog and let the agent's user write"
                                        + " to /dev/watchdog, or set watchdog: {mode: off}"
                                : "read the agent's log, or set tamada: {guard: off}");
            }
        } else {
            diagnosis.ok(about, state);
        }
    }

    private void storage(String member, JsonNode reported) {
        if (reported.has("trouble")) {
            diagnosis.fail(
                    member + ", storage",
                    reported.path("trouble").asString(""),
                    "free disk space or repair the disk; a primary with failed storage steps down");
        }
        freeSpace(member + ", data", reported.path("free_bytes"), reported.path("total_bytes"));
        freeSpace(
                member + ", WAL",
                reported.path("wal_free_bytes"),
                reported.path("wal_total_bytes"));
    }

    private void freeSpace(String about, JsonNode free, JsonNode total) {
        if (free.asLong(-1) < 0 || total.asLong(0) <= 0) {
            return;
        }
        long percent = free.asLong(0) * 100 / total.asLong(0);
        String text = "%d MiB free, %d %%".formatted(free.asLong(0) / MIB, percent);
        String hint = "free disk space, because PostgreSQL stops when the disk is full";
        if (percent < FREE_SPACE_FAIL_PERCENT) {
            diagnosis.fail(about, text, hint);
        } else if (percent < FREE_SPACE_WARN_PERCENT) {
            diagnosis.warn(about, text, hint);
        } else {
            diagnosis.ok(about, text);
        }
    }

    private void slot(String member, JsonNode slot, long walFreeBytes) {
        String about = member + ", slot " + slot.path("name").asString("");
        long retained = slot.path("retained_bytes").asLong(0);
        String text =
                "%s, retains %d MiB of WAL"
                        .formatted(
                                slot.path("active").asBoolean(false) ? "active" : "inactive",
                                retained / MIB);
        String hint =
                "make its consumer catch up, or drop the slot; max_slot_wal_keep_size limits the WAL that slots retain";
        if (slot.path("lost").asBoolean(false)) {
            diagnosis.fail(
                    about,
                    "is invalidated, because the WAL that it needs has been removed",
                    "drop the slot and reinitialize its consumer");
        } else if (walFreeBytes >= 0 && retained > walFreeBytes && retained > SLOT_WARN_BYTES) {
            diagnosis.fail(about, text + ", which is more than the free disk space", hint);
        } else if (retained > SLOT_WARN_BYTES) {
            diagnosis.warn(about, text, hint);
        }
    }

    private void clock(String member, MemberReport reported) {
        if (reported.why() == null) {
            return;
        }
        try {
            Instant there = Instant.parse(reported.why().path("time").asString(""));
            Duration apart = Duration.between(reported.askedAt(), there).abs();
            String text = "differs from this machine's clock by %d ms".formatted(apart.toMillis());
            String hint =
                    "synchronize the clocks with chrony or ntpd, because event times and scheduled actions depend on them";
            if (apart.compareTo(CLOCK_FAIL) > 0) {
                diagnosis.fail(member + ", clock", text, hint);
            } else if (apart.compareTo(CLOCK_WARN) > 0) {
                diagnosis.warn(member + ", clock", text, hint);
            } else {
                diagnosis.ok(member + ", clock", text);
            }
        } catch (DateTimeException unreadable) {
            diagnosis.warn(
                    member + ", clock",
                    "the time that the member reports cannot be parsed",
                    "check whether its agent runs a newer release than this command");
        }
    }
}
