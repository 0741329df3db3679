package io.tamada.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.cli.view.EtcdVotes;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DistributionServers;
import io.tamada.command.LeaderChangeReader;
import io.tamada.command.LeaderHistory;
import io.tamada.command.MajorityAdvice;
import io.tamada.command.MemberApi;
import io.tamada.command.MemberRows;
import io.tamada.command.MembersWithoutDcs;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.config.SettingsResult;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.member.Member;
import io.tamada.core.net.HostPort;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.DoctorContext;
import io.tamada.features.api.InstalledFeatures;
import io.tamada.haproxy.HaproxyRuntime;
import io.tamada.haproxy.RuntimeResponse;
import io.tamada.node.NodeVolume;
import io.tamada.rest.status.FeatureReport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Looks at everything that can be looked at from here. Exit code 1 when anything fails.
@Command(
        name = "doctor",
        description =
                "Look for what is wrong or may go wrong: etcd, members, clocks, disks, slots, roles,"
                        + " certificates, configuration. Each line says what to do.",
        footer = {"", "Example: tamada -c /etc/patroni/config.yml doctor"})
public final class DoctorCommand extends DcsCommand {

    private static final Duration PROXY_TIMEOUT = Duration.ofSeconds(5);

    @Option(
            names = {"--haproxy-socket"},
            paramLabel = "PATH",
            description = "The runtime socket of a HAProxy: does it send writes to the leader?")
    private @Nullable Path proxy;

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        Diagnosis diagnosis = new Diagnosis();
        DcsSettings settings = store.settings();
        String scope = DcsOptions.scope(null, settings);
        NodeChecks node = new NodeChecks(diagnosis);
        AgentSettings agent = null;
        SettingsResult read = store.agentFile();
        node.configuration(read);
        if (read instanceof SettingsResult.Loaded(AgentSettings loaded, _)) {
            agent = loaded;
            node.certificates(loaded, Instant.now());
            for (Path start :
                    DistributionServers.inTheWay(DistributionServers.USUAL, loaded.postgresql())) {
                diagnosis.warn(
                        "second server",
                        "the unit postgresql starts one on the same port or data at boot",
                        "echo manual >" + start);
            }
        }
        EtcdVotes votes = EtcdVotes.read(settings);
        boolean managedEtcd =
                votes == null
                        ? agent != null && NodeVolume.hasNode(NodeVolume.of(agent))
                        : votes.ofNodes();
        node.etcd(settings.etcd3(), managedEtcd);
        node.votes(votes);
        ClusterView view = view(settings, scope, diagnosis, managedEtcd);
        if (view != null) {
            LeaderChange change = LeaderChangeReader.read(settings, scope, view);
            cluster(settings, scope, view, change, diagnosis);
            FeatureChecks.cluster(
                    InstalledFeatures.providers(),
                    new DoctorContext(view, new MemberApi(settings), agent),
                    diagnosis);
            view.members().forEach(member -> served(node, member));
            Member leader = view.leaderMember();
            HostPort server =
                    leader == null
                            ? null
                            : HostPort.ofUrl(leader.connUrl(), MemberRows.POSTGRES_PORT);
            if (agent != null
                    && server != null
                    && (change == null
                            || change.phase() == LeaderChange.LeaderChangePhase.RECONNECTION)) {
                node.privileges(agent, server);
            }
            ProxyChecks.coverage(diagnosis, settings, view);
            proxy(diagnosis, server);
        } else {
            alone(store, scope, diagnosis);
        }
        int failed = diagnosis.count(Diagnosis.Grade.FAIL);
        print(diagnosis.text());
        if (failed > 0) {
            throw DcsOptions.CommandException.bare(
                    1, "%d of %d lines say FAIL".formatted(failed, diagnosis.findings().size()));
        }
    }

    /// What a member shows to those who connect, whatever lies in its files by now.
    private static void served(NodeChecks node, Member member) {
        HostPort api = HostPort.ofUrl(member.apiUrl(), 443);
        if (api != null && member.apiUrl().startsWith("https://")) {
            served(node, member.name() + " API certificate", api, false);
        }
        HostPort server = HostPort.ofUrl(member.connUrl(), MemberRows.POSTGRES_PORT);
        if (server != null) {
            served(node, member.name() + " PostgreSQL certificate", server, true);
        }
    }

    private static void served(
            NodeChecks node, String about, HostPort address, boolean isPostgres) {
        try {
            List<X509Certificate> chain = ServedCertificate.chain(address, isPostgres);
            if (!chain.isEmpty()) {
                node.expiry(
                        about,
                        chain,
                        Instant.now(),
                        "renew its file there; tamada reload has the member read it again");
            }
        } catch (IOException silent) {
            // A member that does not answer is told of as such.
        }
    }

    private static @Nullable ClusterView view(
            DcsSettings settings, String scope, Diagnosis diagnosis, boolean managedEtcd) {
        try {
            return DcsOptions.read(settings, scope).view();
        } catch (DcsOptions.CommandException failure) {
            diagnosis.fail(
                    "etcd",
                    String.valueOf(failure.getMessage()),
                    managedEtcd
                            ? MajorityAdvice.HINT
                            : "a majority of its members must run and reach each other");
            return null;
        }
    }

    private static void cluster(
            DcsSettings settings,
            String scope,
            ClusterView view,
            @Nullable LeaderChange change,
            Diagnosis diagnosis)
            throws DcsOptions.CommandException {
        MemberApi api = new MemberApi(settings);
        Map<String, MemberChecks.MemberReport> reported = new TreeMap<>();
        for (Member member : view.members()) {
            reported.put(member.name().value(), query(api, member));
        }
        MemberChecks checks = new MemberChecks(scope, diagnosis, change);
        checks.times(view);
        checks.leader(view, reported);
        checks.absent(view, LeaderHistory.read(settings, scope), Instant.now());
        reported.forEach((name, answer) -> checks.member(view, name, answer));
        new StartChecks(diagnosis).run(api, view.members(), reported);
        features(api, view.members(), reported, diagnosis);
    }

    /// A member that has not answered before is not asked again.
    private static void features(
            MemberApi api,
            List<Member> members,
            Map<String, MemberChecks.MemberReport> reported,
            Diagnosis diagnosis) {
        for (Member member : members) {
            MemberChecks.MemberReport answer = reported.get(member.name().value());
            if (answer != null && answer.why() != null) {
                FeatureChecks.member(
                        member.name().value(), api.get(member, FeatureReport.PATH), diagnosis);
            }
        }
    }

    /// Without etcd the members that this node knows can be asked all the same.
    private static void alone(DcsOptions store, String scope, Diagnosis diagnosis)
            throws DcsOptions.CommandException {
        List<Member> members = MembersWithoutDcs.of(store);
        if (members == null) {
            return;
        }
        MemberApi api = new MemberApi(store.settings());
        Map<String, MemberChecks.MemberReport> reported = new TreeMap<>();
        Map<String, JsonNode> whys = new TreeMap<>();
        for (Member member : members) {
            MemberChecks.MemberReport answer = query(api, member);
            reported.put(member.name().value(), answer);
            if (answer.why() != null) {
                whys.put(member.name().value(), answer.why());
            }
        }
        ClusterView view = MembersWithoutDcs.view(members, whys);
        MemberChecks checks = new MemberChecks(scope, diagnosis);
        reported.forEach((name, answer) -> checks.member(view, name, answer));
        new StartChecks(diagnosis).run(api, view.members(), reported);
        features(api, members, reported, diagnosis);
    }

    private static MemberChecks.MemberReport query(MemberApi api, Member member) {
        MemberApi.MemberApiResponse status = api.get(member, "/patroni");
        if (status.status() == 0) {
            return new MemberChecks.MemberReport(null, null, status.text(), Instant.EPOCH);
        }
        Instant before = Instant.now();
        MemberApi.MemberApiResponse why = api.get(member, "/why");
        Instant middle = before.plus(Duration.between(before, Instant.now()).dividedBy(2));
        JsonNode document = status.json();
        return new MemberChecks.MemberReport(
                document,
                why.isSuccess() ? why.json() : null,
                document == null ? "it answers " + status.status() + " and no JSON" : "",
                middle);
    }

    private void proxy(Diagnosis diagnosis, @Nullable HostPort leader) {
        if (proxy == null) {
            return;
        }
        switch (new HaproxyRuntime(proxy, PROXY_TIMEOUT).send("show stat")) {
            case RuntimeResponse.Text(String text) ->
                    ProxyChecks.statistics(
                            diagnosis, text, leader == null ? null : resolved(leader));
            case RuntimeResponse.Failed(String reason) ->
                    diagnosis.fail("HAProxy", reason, "does it run, with a stats socket there?");
        }
    }

    /// HAProxy shows addresses, members may be known by names.
    private static String resolved(HostPort leader) {
        String host = leader.host();
        try {
            host = InetAddress.getByName(host).getHostAddress();
        } catch (UnknownHostException _) {
            // Then the name itself is what can be compared.
        }
        return host + ":" + leader.port();
    }
}
