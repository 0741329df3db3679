package io.tamada.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.cli.view.EtcdVotes;
import io.tamada.command.DistributionServers;
import io.tamada.command.LeaderChangeReader;
import io.tamada.command.LeaderHistory;
import io.tamada.command.MajorityAdvice;
import io.tamada.command.MemberApi;
import io.tamada.command.MemberRows;
import io.tamada.command.MembersAlone;
import io.tamada.command.StoreCommand;
import io.tamada.command.StoreOptions;
import io.tamada.config.AgentSettings;
import io.tamada.config.SettingsResult;
import io.tamada.config.StoreSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.member.Member;
import io.tamada.core.net.HostPort;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.DoctorContext;
import io.tamada.features.api.InstalledFeatures;
import io.tamada.haproxy.HaproxyRuntime;
import io.tamada.haproxy.RuntimeAnswer;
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
public final class DoctorCommand extends StoreCommand {

    private static final Duration PROXY_PATIENCE = Duration.ofSeconds(5);

    @Option(
            names = {"--haproxy-socket"},
            paramLabel = "PATH",
            description = "The runtime socket of a HAProxy: does it send writes to the leader?")
    private @Nullable Path proxy;

    @Override
    public void run(StoreOptions store) throws StoreOptions.Failure {
        Diagnosis diagnosis = new Diagnosis();
        StoreSettings settings = store.settings();
        String scope = StoreOptions.scope(null, settings);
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
                    && (change == null || change.phase() == LeaderChange.Phase.RECONNECTION)) {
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
            throw StoreOptions.Failure.bare(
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
            StoreSettings settings, String scope, Diagnosis diagnosis, boolean managedEtcd) {
        try {
            return StoreOptions.read(settings, scope).view();
        } catch (StoreOptions.Failure failure) {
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
            StoreSettings settings,
            String scope,
            ClusterView view,
            @Nullable LeaderChange change,
            Diagnosis diagnosis)
            throws StoreOptions.Failure {
        MemberApi api = new MemberApi(settings);
        Map<String, MemberChecks.Said> said = new TreeMap<>();
        for (Member member : view.members()) {
            said.put(member.name().value(), ask(api, member));
        }
        MemberChecks checks = new MemberChecks(scope, diagnosis, change);
        checks.times(view);
        checks.leader(view, said);
        checks.absent(view, LeaderHistory.read(settings, scope), Instant.now());
        said.forEach((name, answer) -> checks.member(view, name, answer));
        new StartChecks(diagnosis).run(api, view.members(), said);
        features(api, view.members(), said, diagnosis);
    }

    /// A member that has not answered before is not asked again.
    private static void features(
            MemberApi api,
            List<Member> members,
            Map<String, MemberChecks.Said> said,
            Diagnosis diagnosis) {
        for (Member member : members) {
            MemberChecks.Said answer = said.get(member.name().value());
            if (answer != null && answer.why() != null) {
                FeatureChecks.member(
                        member.name().value(), api.get(member, FeatureReport.PATH), diagnosis);
            }
        }
    }

    /// Without etcd the members that this node knows can be asked all the same.
    private static void alone(StoreOptions store, String scope, Diagnosis diagnosis)
            throws StoreOptions.Failure {
        List<Member> members = MembersAlone.of(store);
        if (members == null) {
            return;
        }
        MemberApi api = new MemberApi(store.settings());
        Map<String, MemberChecks.Said> said = new TreeMap<>();
        Map<String, JsonNode> whys = new TreeMap<>();
        for (Member member : members) {
            MemberChecks.Said answer = ask(api, member);
            said.put(member.name().value(), answer);
            if (answer.why() != null) {
                whys.put(member.name().value(), answer.why());
            }
        }
        ClusterView view = MembersAlone.view(members, whys);
        MemberChecks checks = new MemberChecks(scope, diagnosis);
        said.forEach((name, answer) -> checks.member(view, name, answer));
        new StartChecks(diagnosis).run(api, view.members(), said);
        features(api, members, said, diagnosis);
    }

    private static MemberChecks.Said ask(MemberApi api, Member member) {
        MemberApi.Answer status = api.get(member, "/patroni");
        if (status.status() == 0) {
            return new MemberChecks.Said(null, null, status.text(), Instant.EPOCH);
        }
        Instant before = Instant.now();
        MemberApi.Answer why = api.get(member, "/why");
        Instant middle = before.plus(Duration.between(before, Instant.now()).dividedBy(2));
        JsonNode document = status.json();
        return new MemberChecks.Said(
                document,
                why.isGood() ? why.json() : null,
                document == null ? "it answers " + status.status() + " and no JSON" : "",
                middle);
    }

    private void proxy(Diagnosis diagnosis, @Nullable HostPort leader) {
        if (proxy == null) {
            return;
        }
        switch (new HaproxyRuntime(proxy, PROXY_PATIENCE).send("show stat")) {
            case RuntimeAnswer.Text(String text) ->
                    ProxyChecks.statistics(
                            diagnosis, text, leader == null ? null : resolved(leader));
            case RuntimeAnswer.Failed(String reason) ->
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
