package io.tamada.cli.change;

import io.tamada.cli.haproxy.ProxySurvey;
import io.tamada.cli.node.VoteSettling;
import io.tamada.command.ClusterArgument;
import io.tamada.command.ControlCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.MemberApi;
import io.tamada.command.StopOptionsMixin;
import io.tamada.command.TimeArgument;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.failover.PromotionVerdict;
import io.tamada.core.member.Member;
import io.tamada.core.switchover.CollationPreference;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.control.RequestOptions;
import io.tamada.rest.control.SwitchoverPreview;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The base class of the commands that change the leader.
public abstract class LeaderCommand extends ControlCommand {

    @Mixin ClusterArgument clusterArgument = new ClusterArgument();

    @Option(
            names = {"--candidate"},
            paramLabel = "MEMBER",
            description =
                    "Member that is to become the leader. A failover requires it. Default for a switchover: the most suitable standby.")
    @Nullable String candidate;

    @Override
    protected String memberOptionName() {
        return "--candidate";
    }

    @Command(
            name = "switchover",
            description = {
                "Make a standby the leader, without losing commits.",
                "The primary shuts down cleanly before the standby is promoted, and then rejoins as a standby. Without --yes, the command prompts for the values that you do not give."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada switchover",
                "  tamada switchover --candidate db2 --yes",
                "  tamada switchover --candidate db2 --scheduled '2027-01-31 03:00'"
            })
    public static final class SwitchoverCommand extends LeaderCommand {

        @Option(
                names = {"--leader", "--primary", "--master"},
                paramLabel = "MEMBER",
                description =
                        "Member that you expect to be the leader. The command fails if another member is the leader. Default: the current leader.")
        private @Nullable String leader;

        @Option(
                names = {"--scheduled"},
                paramLabel = "TIME",
                description = "Time of the switchover, such as '2027-01-31 03:00'. Default: now.")
        private @Nullable String scheduled;

        @Option(
                names = "--site",
                paramLabel = "SITE",
                description =
                        "Site from which the candidate is chosen. It cannot be combined with --candidate. Default: any site.")
        private @Nullable String site;

        @Mixin private StopOptionsMixin stop = new StopOptionsMixin();

        @Option(
                names = {"--allow-slot-loss"},
                description =
                        "Switch over even if the candidate has no usable copy of a permanent logical slot. Default: wait 30 s, or for the time given with --wait, and then refuse.")
        private boolean allowSlotLoss;

        @Option(
                names = "--dry-run",
                description =
                        "Only check that a standby can take over, and change nothing. The command does not prompt.")
        private boolean dryRun;

        @Override
        protected boolean prompts() {
            return !dryRun && super.prompts();
        }

        @Override
        public void run(DcsOptions store) throws DcsOptions.CommandException {
            if (site != null && candidate != null) {
                throw DcsOptions.CommandException.usage(
                        "--site: found --candidate too, expected only one of them");
            }
            ClusterContext place = place(store, clusterArgument.name);
            requireSite(place);
            showTopology(place);
            Member now = place.leader();
            if (now == null) {
                throw new DcsOptions.CommandException(1, "This cluster has no leader");
            }
            String from = leader;
            if (from == null) {
                from = now.name().value();
                boolean follows =
                        place.view().config() != null && place.view().config().standbyCluster();
                from =
                        !prompts()
                                ? from
                                : dialogue().prompt(follows ? "Standby Leader" : "Primary", from);
            }
            if (!from.equals(now.name().value())) {
                throw new DcsOptions.CommandException(
                        1,
                        "Member %s is not the leader of cluster %s".formatted(from, place.scope()));
            }
            String to = site == null ? candidate(place, "switchover") : "";
            ProxySurvey.warnAboutCandidate(place.settings(), place.view(), to, this::warn);
            String at = scheduled;
            if (at == null && prompts()) {
                at =
                        dialogue()
                                .prompt(
                                        "When should the switchover take place (e.g. %s ) "
                                                .formatted(TimeArgument.inAnHour()),
                                        "now");
            }
            at = TimeArgument.parse(at, ZoneId.systemDefault());
            if (at != null && place.isPaused()) {
                throw new DcsOptions.CommandException(
                        1, "Can't schedule switchover in the paused state");
            }
            if (at == null) {
                confirm(
                        "Are you sure you want to switchover cluster %s, demoting current leader %s?"
                                .formatted(place.scope(), from),
                        "Aborting switchover");
            } else {
                confirm(
                        ("Are you sure you want to schedule switchover of cluster %s at %s, demoting"
                                        + " current leader %s?")
                                .formatted(place.scope(), at, from),
                        "Aborting scheduled switchover");
            }
            Map<String, Object> body = new LinkedHashMap<>();
            body.put("leader", from);
            if (!to.isEmpty()) {
                body.put("candidate", to);
            }
            if (site != null) {
                body.put("site", site);
            }
            if (at != null) {
                body.put("scheduled_at", at);
            }
            stop.addTo(body);
            if (allowSlotLoss) {
                body.put(RequestOptions.ALLOW_SLOT_LOSS, true);
            }
            if (dryRun) {
                preview(place, from, to, at);
            } else {
                finish(place, "/switchover", body, place.everybody(), stop.waitTime());
            }
        }

        private void preview(ClusterContext place, String from, String to, @Nullable String at)
                throws DcsOptions.CommandException {
            var preview =
                    new SwitchoverPreview(
                            FailoverRisk.peers(place),
                            place.view(),
                            from,
                            to.isEmpty() ? null : to,
                            site);
            String refusal = preview.whyRefused(at, Instant.now());
            if (refusal != null) {
                throw new DcsOptions.CommandException(
                        1, "A switchover is not possible now: " + refusal);
            }
            String slots = allowSlotLoss ? null : preview.whySlotsAreNotReady();
            if (slots != null) {
                warn(slots);
            }
            String anyStandby = site == null ? "the most suitable standby" : "a standby in " + site;
            print(
                    "%s would step down%s, and %s would become the leader.\nThis was a dry run. Nothing was changed.\n"
                            .formatted(
                                    from,
                                    at == null ? "" : " at " + at,
                                    to.isEmpty() ? anyStandby : to));
        }

        private void requireSite(ClusterContext place) throws DcsOptions.CommandException {
            List<String> sites =
                    place.view().members().stream()
                            .flatMap(member -> Stream.ofNullable(member.site()))
                            .distinct()
                            .sorted()
                            .toList();
            if (site != null && !sites.contains(site)) {
                throw DcsOptions.CommandException.invalid(
                        "--site",
                        "'%.70s'".formatted(site),
                        sites.isEmpty()
                                ? "no site, because no member has one"
                                : "one of " + String.join(", ", sites));
            }
        }
    }

    @Command(
            name = "failover",
            description = {
                "Promote a standby when the leader has failed.",
                "The candidate first fetches missing WAL from the other members. Commits that it still lacks are lost, and the command says beforehand whether that can happen. The command refuses to run while the leader responds as a primary; use switchover in that case."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tamada failover --candidate db2"})
    public static final class FailoverCommand extends LeaderCommand {

        @Option(
                names = {"--former-primary-is-off"},
                description =
                        "Confirm that the former primary is off, so that a member that is missing from the failsafe key can be promoted. If it still runs, there will be two primaries.")
        private boolean formerPrimaryIsOff;

        @Option(
                names = "--skip-leader-check",
                description =
                        "Fail over even if the leader responds as a primary. Default: refuse.")
        private boolean skipsLeaderCheck;

        @Option(
                names = "--dry-run",
                description = "Only show whether commits may be lost, and change nothing.")
        private boolean dryRun;

        @Override
        public void run(DcsOptions store) throws DcsOptions.CommandException {
            ClusterContext place = place(store, clusterArgument.name);
            showTopology(place);
            String to = candidate(place, "failover");
            if (to.isEmpty()) {
                throw new DcsOptions.CommandException(
                        1, "Failover could be performed only to a specific candidate");
            }
            Member wanted = place.member(to);
            Member leader = place.leader();
            if (leader != null && !force && !skipsLeaderCheck) {
                MemberApi.MemberApiResponse alive = place.api().get(leader, "/primary");
                if (alive.isSuccess()) {
                    throw new DcsOptions.CommandException(
                            1,
                            "%s is the leader and is healthy (%s/primary: %d); use tamada switchover, which loses no commits, or add --skip-leader-check"
                                    .formatted(
                                            leader.name(),
                                            leader.apiUrl().replaceFirst("/patroni$", ""),
                                            alive.status()));
                }
                print(
                        "%s does not answer as a primary: %s%n"
                                .formatted(
                                        leader.name(),
                                        alive.status() == 0 ? alive.text() : alive.status()));
            }
            Map<String, Object> body = new LinkedHashMap<>();
            body.put("candidate", to);
            PromotionVerdict verdict = FailoverRisk.of(place, wanted.name());
            if (verdict.isSafe()) {
                print("%s has every acknowledged commit.%n".formatted(to));
                body.put(RequestOptions.LOSSLESS, true);
            } else {
                warn(verdict.warning());
            }
            if (dryRun) {
                print("This was a dry run. Nothing was changed.\n");
                return;
            }
            confirmAsynchronous(place, wanted);
            if (formerPrimaryIsOff) {
                confirm(
                        "Have you made sure that the former primary is off? If it still runs, there will be two primaries.",
                        "Aborting failover");
                body.put(RequestOptions.FORMER_PRIMARY_IS_OFF, true);
            }
            confirm(
                    "Are you sure you want to failover cluster %s%s?"
                            .formatted(
                                    place.scope(),
                                    leader == null
                                            ? ""
                                            : ", demoting current leader " + leader.name()),
                    "Aborting failover");
            List<Member> asked = new ArrayList<>(place.view().members());
            asked.remove(wanted);
            asked.addFirst(wanted);
            finish(place, "/failover", body, asked, Duration.ZERO);
            // The dead leader would delay the survey, so it comes after the failover.
            ProxySurvey.warnAboutCandidate(place.settings(), place.view(), to, this::warn);
        }
    }

    void confirmAsynchronous(ClusterContext place, Member candidate)
            throws DcsOptions.CommandException {
        ClusterConfig config = place.view().config();
        SyncState sync = place.view().sync();
        if (config != null
                && config.synchronous().mode() != SynchronousMode.OFF
                && sync != null
                && !sync.lists(candidate.name())) {
            confirm(
                    "Are you sure you want to failover to the asynchronous node %s?"
                            .formatted(candidate.name()),
                    "Aborting failover");
        }
    }

    /// Returns the candidate, and prompts for it if none is named. An empty string leaves the
    /// choice to the cluster.
    String candidate(ClusterContext place, String action) throws DcsOptions.CommandException {
        String now = place.view().leader() == null ? "" : place.view().leader().name().value();
        List<String> others =
                place.view().members().stream()
                        .filter(member -> !member.tags().neverLeads())
                        .map(member -> member.name().value())
                        .filter(name -> !name.equals(now))
                        .sorted()
                        .toList();
        if (others.isEmpty()) {
            throw new DcsOptions.CommandException(1, "No candidates found to " + action + " to");
        }
        String to = candidate;
        if (to == null) {
            to = !prompts() ? "" : dialogue().prompt("Candidate " + quoted(others), "");
        }
        if (!to.isEmpty() && to.equals(now)) {
            throw new DcsOptions.CommandException(
                    1,
                    "Member %s is already the leader of cluster %s".formatted(to, place.scope()));
        }
        if (!to.isEmpty() && !others.contains(to)) {
            throw new DcsOptions.CommandException(
                    1,
                    "Member %s does not exist in cluster %s or is tagged as nofailover"
                            .formatted(to, place.scope()));
        }
        // Without a prompt, the response of the member contains the warning.
        String collations = CollationPreference.warning(to, place.view());
        if (collations != null && prompts()) {
            warn(collations);
        }
        return to;
    }

    private static String quoted(List<String> names) {
        return "['" + String.join("', '", names) + "']";
    }

    void finish(
            ClusterContext place,
            String path,
            Map<String, Object> body,
            List<Member> asked,
            Duration waitTime)
            throws DcsOptions.CommandException {
        MemberApi.MemberApiResponse answer =
                place.api()
                        .waitingLonger(waitTime)
                        .sendToAny(asked, "POST", path, ApiJson.text(body), this::warn);
        if (!answer.isSuccess()) {
            throw new DcsOptions.CommandException(
                    1,
                    "%s failed, details: %d, %s"
                            .formatted(
                                    path.equals("/failover") ? "Failover" : "Switchover",
                                    answer.status(),
                                    answer.text()));
        }
        if (answer.status() == 200) {
            new PromotionWait(place, this::print).run();
        }
        print(TimeArgument.stamp() + " " + answer.text() + "\n");
        if (place.view().members().size() == 2) {
            new VoteSettling(place.settings(), line -> print(line + "\n")).afterLeaderChange();
        }
        printTable(place);
    }
}
