package io.tamada.cli.haproxy;

import io.tamada.command.DcsOptions;
import io.tamada.command.MemberApi;
import io.tamada.command.WatchOptions;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.platform.runtime.Deadline;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/// Asks the members which proxies check them, for the warnings of [ProxyCoverage].
public final class ProxySurvey {

    /// An unreachable member delays a switchover by this time.
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    /// How long a proxy may need to check a member whose agent has just started.
    private static final Duration FIRST_CHECK_TIMEOUT = Duration.ofSeconds(3);

    /// How long a proxy may need to check a new member, which `tamada-haproxy.service` has to add
    /// first.
    private static final Duration NEW_MEMBER_TIMEOUT = Duration.ofSeconds(8);

    private static final double POLL_INTERVAL_SECONDS = 0.5;

    private ProxySurvey() {}

    /// The gaps that concern any member that can become the leader.
    public static List<ProxyCoverage.Gap> gaps(DcsSettings settings, ClusterView view)
            throws DcsOptions.CommandException {
        List<String> possibleLeaders =
                view.memberNames(member ->
                        !member.tags().neverLeads() || member.equals(view.leaderMember()));
        return gaps(settings, view, possibleLeaders, FIRST_CHECK_TIMEOUT);
    }

    /// Warns about the member that is to become the leader.
    ///
    /// @param candidate empty if any eligible member may be chosen.
    public static void warnAboutCandidate(
            DcsSettings settings, ClusterView view, String candidate, Consumer<String> warnings)
            throws DcsOptions.CommandException {
        List<String> candidates =
                candidate.isEmpty()
                        ? view.memberNames(member ->
                                !member.tags().neverLeads() && !member.equals(view.leaderMember()))
                        : List.of(candidate);
        warn(gaps(settings, view, candidates, Duration.ZERO), warnings);
    }

    /// Warns at the end of `setup --join`. The node runs by then, so an error is only a warning.
    ///
    /// @param file the configuration file of the new member.
    public static void warnAboutNewMember(Path file, Consumer<String> warnings) {
        try {
            DcsOptions store = DcsOptions.of(file, null);
            DcsSettings settings = store.settings();
            ClusterView view = DcsOptions.read(settings, null).view();
            List<String> self = List.of(store.requireAgent().name().value());
            warn(gaps(settings, view, self, NEW_MEMBER_TIMEOUT), warnings);
        } catch (DcsOptions.CommandException failure) {
            warnings.accept(
                    "could not determine whether every proxy checks this node; run tamada doctor: "
                            + failure.getMessage());
        }
    }

    private static void warn(List<ProxyCoverage.Gap> gaps, Consumer<String> warnings) {
        gaps.forEach(gap -> warnings.accept(gap.text() + "; " + ProxyCoverage.ADVICE));
    }

    /// @param timeout how long to wait for a gap to close.
    private static List<ProxyCoverage.Gap> gaps(
            DcsSettings settings, ClusterView view, List<String> members, Duration timeout)
            throws DcsOptions.CommandException {
        MemberApi api = new MemberApi(settings, REQUEST_TIMEOUT);
        Deadline deadline = Deadline.after(timeout);
        List<ProxyCoverage.Gap> gaps;
        do {
            gaps = coverage(api, view).gaps(members);
        } while (!gaps.isEmpty()
                && !deadline.hasPassed()
                && WatchOptions.slept(POLL_INTERVAL_SECONDS));
        return gaps;
    }

    private static ProxyCoverage coverage(MemberApi api, ClusterView view) {
        ProxyCoverage coverage = new ProxyCoverage();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Member member : view.members()) {
                if (member.isTamada()) {
                    threads.execute(() -> add(coverage, api, member));
                }
            }
        }
        return coverage;
    }

    private static void add(ProxyCoverage coverage, MemberApi api, Member member) {
        JsonNode overview = api.get(member, "/ui/overview").json();
        if (overview != null && overview.path("proxies").isArray()) {
            String address = address(member);
            synchronized (coverage) {
                coverage.add(member.name().value(), address, overview.path("proxies"));
            }
        }
    }

    private static String address(Member member) {
        try {
            return InetAddress.getByName(URI.create(member.apiUrl()).getHost()).getHostAddress();
        } catch (UnknownHostException unknown) {
            return "";
        }
    }
}
