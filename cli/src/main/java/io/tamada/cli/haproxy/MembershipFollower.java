package io.tamada.cli.haproxy;

import io.tamada.command.cluster.ReportedCluster;
import io.tamada.haproxy.ProxyMember;
import io.tamada.platform.os.FileFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps an external HAProxy in line with the members of a cluster. It needs only the members' REST
/// API, so it also runs on a machine that is not a node. No error ends the loop.
final class MembershipFollower {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private final List<URI> seeds;
    private final ClusterPoller poller;
    private final ProxyUpdater proxy;
    private final MembersFile file;
    private final Consumer<String> log;
    private final KnownMembers known;
    private String scope;
    private String loggedMembers = "";
    private Set<String> loggedProblems = Set.of();

    MembershipFollower(
            List<URI> seeds,
            ClusterPoller poller,
            ProxyUpdater proxy,
            MembersFile file,
            Consumer<String> log) {
        this.seeds = seeds;
        this.poller = poller;
        this.proxy = proxy;
        this.file = file;
        this.log = log;
        MembersFile.StoredMembers stored = MembersFile.StoredMembers.EMPTY;
        try {
            stored = file.read();
        } catch (IOException damaged) {
            log.accept("ignoring %s, which cannot be read".formatted(file.path()));
        }
        this.known = new KnownMembers(stored.members());
        this.scope = stored.scope();
    }

    void run() throws InterruptedException {
        long started = System.nanoTime();
        while (true) {
            cycle(Duration.ofNanos(System.nanoTime() - started));
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /// Polls the cluster once and applies the result. A problem is logged when it first appears.
    ///
    /// @param now the time since the command started.
    void cycle(Duration now) throws InterruptedException {
        Set<String> problems = new LinkedHashSet<>();
        ClusterPoller.PolledCluster answer = mostRecentAnswer(problems::add);
        if (answer != null) {
            scope = answer.cluster().scope();
            known.update(entries(answer.cluster(), problems::add), answer.isFromLeader(), now);
        }
        // Without a first answer since the start, the file may be newer than the stored members.
        if (!known.entries().isEmpty() && (answer != null || !loggedMembers.isEmpty())) {
            logMembers();
            proxy.apply(known.servers(), now, log, problems::add);
            try {
                file.write(new MembersFile.StoredMembers(scope, known.entries()));
            } catch (IOException failed) {
                problems.add("cannot store the list of members: " + FileFailure.text(failed));
            }
        }
        problems.stream().filter(problem -> !loggedProblems.contains(problem)).forEach(log);
        if (problems.isEmpty() && !loggedProblems.isEmpty()) {
            log.accept("HAProxy is up to date");
        }
        loggedProblems = problems;
    }

    private void logMembers() {
        String members =
                String.join(
                        ", ",
                        known.servers().stream()
                                .map(server -> server.name() + " (" + server.host() + ")")
                                .toList());
        if (!members.equals(loggedMembers)) {
            log.accept("members of cluster %s: %s".formatted(scope, members));
            loggedMembers = members;
        }
    }

    /// Polls the seeds and the known members, and then any other members that they list.
    private ClusterPoller.@Nullable PolledCluster mostRecentAnswer(Consumer<String> problems)
            throws InterruptedException {
        Set<URI> first = new LinkedHashSet<>();
        seeds.forEach(seed -> first.add(ClusterPoller.apiRoot(seed)));
        known.entries().forEach(entry -> first.add(entry.api()));
        ClusterPoller.PollResult result = poller.poll(first);
        List<ClusterPoller.PolledCluster> answers = ofThisCluster(result.answers(), problems);
        List<URI> others =
                answers.stream()
                        .flatMap(answer -> answer.cluster().members().stream())
                        .filter(member -> !member.apiUrl().isEmpty())
                        .map(MembershipFollower::api)
                        .filter(api -> !first.contains(api))
                        .distinct()
                        .toList();
        answers.addAll(ofThisCluster(poller.poll(others).answers(), problems));
        if (answers.isEmpty()) {
            problems.accept(
                    "no member of the cluster responds, so HAProxy keeps its servers: "
                            + String.join("; ", result.errors()));
        }
        return answers.stream().max(ClusterPoller.OLDEST_FIRST).orElse(null);
    }

    /// A machine that has left the cluster may have joined another one.
    private List<ClusterPoller.PolledCluster> ofThisCluster(
            List<ClusterPoller.PolledCluster> answers, Consumer<String> problems) {
        List<ClusterPoller.PolledCluster> own = new ArrayList<>();
        for (ClusterPoller.PolledCluster answer : answers) {
            if (scope.isEmpty()) {
                scope = answer.cluster().scope();
            }
            if (answer.cluster().scope().equals(scope)) {
                own.add(answer);
            } else {
                problems.accept(
                        "ignoring %s, which belongs to cluster %s instead of %s"
                                .formatted(answer.source(), answer.cluster().scope(), scope));
            }
        }
        return own;
    }

    private List<KnownMembers.KnownMember> entries(
            ReportedCluster cluster, Consumer<String> problems) {
        List<KnownMembers.KnownMember> entries = new ArrayList<>();
        for (ReportedCluster.ReportedMember member : cluster.members()) {
            KnownMembers.KnownMember entry = known.named(member.name());
            try {
                ProxyMember server = ProxyMembers.of(member, problems);
                if (server != null) {
                    entry = new KnownMembers.KnownMember(resolved(server, entry), api(member));
                }
            } catch (UnknownHostException unknown) {
                problems.accept(
                        "member %s: cannot resolve the host name %s"
                                .formatted(member.name(), member.host()));
            } catch (IllegalArgumentException unusable) {
                problems.accept(String.valueOf(unusable.getMessage()));
            }
            // A member without a usable address keeps its previous one.
            if (entry != null) {
                entries.add(entry);
            }
        }
        return entries;
    }

    /// HAProxy's runtime socket accepts only addresses. If a name has several, the one in use
    /// stays.
    private static ProxyMember resolved(
            ProxyMember server, KnownMembers.@Nullable KnownMember previous)
            throws UnknownHostException {
        if (server.hasLiteralAddress()) {
            return server;
        }
        List<String> addresses =
                Stream.of(InetAddress.getAllByName(server.host()))
                        .map(InetAddress::getHostAddress)
                        .toList();
        return server.at(
                previous != null && addresses.contains(previous.server().host())
                        ? previous.server().host()
                        : addresses.getFirst());
    }

    private static URI api(ReportedCluster.ReportedMember member) {
        return ClusterPoller.apiRoot(URI.create(member.apiUrl()));
    }
}
