package io.tamada.rest.control;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.failover.FailsafeRaceRule;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.PeerProbe;
import io.tamada.core.switchover.SlotReadiness;
import io.tamada.core.switchover.SwitchoverCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks whether any member could take over for a switchover or failover request, and explains
/// why not. The members make the final decision themselves.
record CandidateCheck(PeerProbe peers, FailoverRequest request, ClusterView view) {

    private static final Logger LOG = LoggerFactory.getLogger(CandidateCheck.class);

    /// The first timeout is the one that members use among themselves. A member that was too slow
    /// is queried once more with the second.
    private static final List<Duration> PEER_TIMEOUTS =
            List.of(Duration.ofSeconds(2), Duration.ofSeconds(5));

    private static final String SLOT_HINT =
            """
            . A switchover now would lose the position of its consumer. Try again later, wait longer \
            with --wait TIME (REST: "wait"), name another candidate, or proceed with \
            --allow-slot-loss (REST: "allow_slot_loss": true).\
            """;

    /// @param message the text that Patroni uses, which some of its clients compare as a whole.
    /// @param reasons further lines; empty if the message is sufficient.
    /// @param hasOverride whether the reasons name an override, which must be shown to every
    ///     client.
    record CandidateRefusal(String message, String reasons, boolean hasOverride) {

        CandidateRefusal(String message) {
            this(message, "", false);
        }
    }

    /// Returns null if some member appears to be eligible as the leader.
    @Nullable CandidateRefusal refusal() {
        LeaderKey leader = view.leader();
        String action = request.leader() == null ? "failover" : "switchover";
        if (request.leader() != null && (leader == null || !request.isLeader(leader.name()))) {
            return new CandidateRefusal("leader name does not match");
        }
        boolean listedOnly =
                config().synchronous().mode() == SynchronousMode.ON && request.leader() != null;
        List<Member> asked = new ArrayList<>();
        for (Member member : view.members()) {
            boolean leads = leader != null && member.name().equals(leader.name());
            if (request.candidate() == null
                    ? !leads
                            && request.allows(member.name(), view)
                            && (!listedOnly || isListed(member))
                    : request.isCandidate(member.name())) {
                asked.add(member);
            }
        }
        if (request.candidate() != null) {
            if (asked.isEmpty()) {
                return new CandidateRefusal("candidate does not exists");
            }
            if (listedOnly && !isListed(asked.getFirst())) {
                return new CandidateRefusal(
                        "candidate name does not match with sync_standby",
                        synchronousHint(asked.getFirst().name()),
                        false);
            }
        } else if (request.options().site() != null
                && view.members().stream().noneMatch(it -> request.allows(it.name(), view))) {
            return new CandidateRefusal(
                    CommandResponse.plain(
                            action
                                    + " is not possible: can not find members in site "
                                    + request.options().site()));
        } else if (asked.isEmpty()) {
            return new CandidateRefusal(
                    action
                            + (listedOnly
                                    ? " is not possible: can not find sync_standby"
                                    : " is not possible: cluster does not have members except leader"));
        }
        String message = action + " is not possible: no good candidates have been found";
        String unfit = whyAllUnfit(asked);
        String failsafe =
                request.leader() == null
                        ? failsafeNote(asked.getFirst().name(), unfit != null)
                        : null;
        if (failsafe != null) {
            return new CandidateRefusal(
                    message, unfit == null ? failsafe : unfit + "\n" + failsafe, true);
        }
        return unfit == null ? null : new CandidateRefusal(message, unfit, false);
    }

    private String synchronousHint(MemberName candidate) {
        List<String> eligible = view.sync() == null ? List.of() : view.sync().standbys();
        String site = view.siteOf(candidate);
        if (site != null
                && site.equals(view.leaderSite())
                && config().sites().synchronous()
                && view.status().sites().holders().values().stream()
                        .anyMatch(it -> !it.equals(site))) {
            return CommandResponse.plain(
                    "In synchronous mode the candidate must be a synchronous standby (currently: %s), and %s is in the leader's site. Switch over to another site first, or use synchronous_mode=quorum, in which every standby can be the candidate."
                            .formatted(
                                    eligible.isEmpty() ? "none" : String.join(", ", eligible),
                                    candidate));
        }
        return CommandResponse.plain(
                "In synchronous mode the candidate must be a synchronous standby (currently: %s). To make %s one, give it the highest sync_priority tag in its configuration file and run tamada config reload.%s"
                        .formatted(
                                eligible.isEmpty() ? "none" : String.join(", ", eligible),
                                candidate,
                                config().sites().preferred().isEmpty()
                                        ? ""
                                        : " The order of tamada.sites.preferred overrides that tag."));
    }

    /// One line for each member; null if one of them can take over.
    private @Nullable String whyAllUnfit(List<Member> candidates) {
        Member leader = view.leaderMember();
        SwitchoverCheck.Leader position =
                leader == null
                        ? null
                        : new SwitchoverCheck.Leader(leader.timeline(), view.leaderPosition());
        Map<MemberName, String> reasons = new TreeMap<>();
        List<Member> open = new ArrayList<>(candidates);
        for (Duration timeout : PEER_TIMEOUTS) {
            if (open.isEmpty()) {
                break;
            }
            Set<MemberName> unreachable = new HashSet<>();
            for (PeerReport report : peers.query(open, timeout)) {
                String why =
                        SwitchoverCheck.whyNot(
                                request, config(), view.withFailover(request), position, report);
                if (why == null) {
                    return null;
                }
                LOG.warn("Not eligible as the leader: {} {}", report.name(), why);
                reasons.put(report.name(), CommandResponse.plain(report.name() + " " + why + "."));
                if (report instanceof PeerReport.Unreachable) {
                    unreachable.add(report.name());
                }
            }
            open.removeIf(member -> !unreachable.contains(member.name()));
        }
        return String.join("\n", reasons.values());
    }

    /// Returns the explanation for a candidate that the `failsafe` key does not name. Returns null
    /// if the key names the candidate, or if the override is given and nothing contradicts it.
    private @Nullable String failsafeNote(MemberName candidate, boolean unfit) {
        if (FailsafeRaceRule.whyNotAsked(candidate, config(), view.withFailover(null)) == null) {
            return null;
        }
        LeaderKey leader = view.leader();
        if (leader != null) {
            return CommandResponse.plain(
                    ("%s still holds the leader lock. If it is running, it adds %s to the failsafe key"
                                    + " within loop_wait. If it is off, wait until the lock has expired, and"
                                    + " repeat the failover with --former-primary-is-off.")
                            .formatted(leader.name(), candidate));
        }
        MemberName running = runningPrimary();
        if (running != null) {
            return CommandResponse.plain(
                    "%s is not off: it responds and is running as a primary. Stop it before you promote %s."
                            .formatted(running, candidate));
        }
        return unfit && request.options().formerPrimaryOff() == null
                ? CommandResponse.plain(
                        """
                        A primary that has lost etcd keeps accepting writes as long as the members in the \
                        failsafe key answer it, so promoting %s could cause a split brain. If you have made sure \
                        that the former primary is off, repeat the failover with --former-primary-is-off \
                        (REST: "former_primary_is_off": true).\
                        """
                                .formatted(candidate))
                : null;
    }

    /// A primary without etcd has no member key, but the `failsafe` key has its address.
    private @Nullable MemberName runningPrimary() {
        List<Member> named = new ArrayList<>();
        view.failsafe()
                .urls()
                .forEach((name, url) -> named.add(Member.at(new MemberName(name), url)));
        for (PeerReport report : peers.query(named, PEER_TIMEOUTS.getFirst())) {
            if (report instanceof PeerReport.Answered peer && peer.runsAsPrimary()) {
                return peer.name();
            }
        }
        return null;
    }

    /// Why the leader refuses a switchover because of logical slots; null if it does not.
    @Nullable String slotRefusal() {
        Member leader = view.leaderMember();
        if (leader == null || request.leader() == null || request.options().allowSlotLoss()) {
            return null;
        }
        String why =
                SlotReadiness.whyNotReady(leader, SwitchoverCheck.meant(request, config(), view));
        return why == null ? null : CommandResponse.plain(why) + SLOT_HINT;
    }

    private ClusterConfig config() {
        return view.config() == null ? ClusterConfig.DEFAULTS : view.config();
    }

    private boolean isListed(Member member) {
        SyncState sync = view.sync();
        return sync != null && sync.lists(member.name());
    }
}
