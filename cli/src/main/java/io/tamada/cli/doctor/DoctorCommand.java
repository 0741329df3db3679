package io.tamada.cli.doctor;

import io.tamada.cli.view.EtcdVotes;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DistributionServers;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.EtcdMembershipReader;
import io.tamada.command.LeaderChangeReader;
import io.tamada.command.LeaderHistory;
import io.tamada.command.MajorityAdvice;
import io.tamada.command.MemberApi;
import io.tamada.command.MemberRows;
import io.tamada.command.MembersWithoutDcs;
import io.tamada.command.NodeOnly;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.config.SettingsResult;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.core.net.HostPort;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.DoctorContext;
import io.tamada.features.api.InstalledFeatures;
import io.tamada.haproxy.HaproxyRuntime;
import io.tamada.haproxy.RuntimeResponse;
import io.tamada.node.NodeVolume;
import io.tamada.platform.http.ServedCertificate;
import io.tamada.rest.api.Unaudited;
import io.tamada.rest.status.FeatureReport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/// Runs all checks that are possible from this machine. The exit code is 1 if any check fails.
@Unaudited
@NodeOnly
@Command(
        name = "doctor",
        description = {
            "Check the cluster for problems and recommend fixes.",
            "The checks cover etcd, the members, clocks, disks, replication, wraparound, sequences, checksums, collations, roles, certificates and the configuration. Each line starts with OK, WARN or FAIL. The exit code is 1 if any check fails."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada doctor", "  tamada doctor --haproxy-socket /run/haproxy/admin.sock"})
public final class DoctorCommand extends DcsCommand {

    private static final Duration PROXY_TIMEOUT = Duration.ofSeconds(5);
    private static final String EXTERNAL_ETCD_HINT =
            "make sure that a majority of the etcd members are running and can reach each other";

    @Option(
            names = {"--haproxy-socket"},
            paramLabel = "PATH",
            description =
                    "Runtime socket of HAProxy, for checking that it routes writes to the leader. Default: skip this check.")
    private @Nullable Path proxy;

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    /// The output for a program.
    record DoctorDocument(String cluster, int failed, List<Diagnosis.DoctorFinding> findings) {}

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
            AgentExitCheck.run(diagnosis, loaded, new MemberApi(settings));
            node.certificates(loaded, Instant.now());
            for (Path start : DistributionServers.inTheWay(DistributionServers.USUAL, loaded)) {
                diagnosis.warn(
                        "second server",
                        "at boot, the systemd unit postgresql starts another server with the same port or data directory",
                        "disable it with: echo manual >" + start);
            }
        }
        EtcdMembership etcd = EtcdMembershipReader.read(settings);
        EtcdVotes votes = etcd == null ? null : EtcdVotes.of(etcd);
        boolean managedEtcd =
                votes == null
                        ? agent != null && NodeVolume.hasNode(NodeVolume.of(agent))
                        : votes.ofNodes();
        node.etcd(
                settings.etcd3(),
                managedEtcd,
                agent != null && NodeVolume.isOnlyEtcdMember(NodeVolume.of(agent)),
                votes != null);
        node.votes(votes);
        node.joins(etcd);
        ClusterView view =
                view(
                        settings,
                        scope,
                        diagnosis,
                        managedEtcd ? MajorityAdvice.hint(agent) : EXTERNAL_ETCD_HINT);
        if (view != null && votes == null && managedEtcd) {
            diagnosis.warn(
                    "votes",
                    "not checked: etcd has not listed its members in time",
                    "run tamada doctor again");
        }
        if (agent != null) {
            ClusterConfig config = view == null ? null : view.config();
            new VersionChecks(diagnosis)
                    .run(agent, managedEtcd, config != null && config.pooling().enabled());
        }
        if (view != null) {
            LeaderChange change = LeaderChangeReader.read(settings, scope, view);
            cluster(settings, scope, view, change, etcd, diagnosis);
            FeatureChecks.cluster(
                    InstalledFeatures.providers(),
                    new DoctorContext(view, etcd, new MemberApi(settings), agent),
                    diagnosis);
            view.agents().forEach(member -> served(node, member));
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
            ToleranceCheck.run(diagnosis, view, votes);
            EtcdPermissionCheck.run(diagnosis, settings, scope);
            LongerLeaseCheck.run(diagnosis, settings, scope);
            FastFailoverCheck.run(diagnosis, settings, view);
            ProxyChecks.coverage(diagnosis, settings, view);
            proxy(diagnosis, server);
        } else {
            withoutEtcd(store, diagnosis);
        }
        int failed = diagnosis.count(Diagnosis.Grade.FAIL);
        print(
                output.write(
                        new DoctorDocument(scope, failed, diagnosis.findings()), diagnosis.text()));
        if (failed > 0) {
            throw DcsOptions.CommandException.bare(
                    1, "%d of %d checks failed".formatted(failed, diagnosis.findings().size()));
        }
    }

    /// Checks the certificates that a member presents, which may differ from those in its files.
    private static void served(NodeChecks node, Member member) {
        HostPort api = HostPort.ofUrl(member.apiUrl(), 443);
        if (api != null && member.apiUrl().startsWith("https://")) {
            served(node, member.name() + " API certificate", api, false);
        }
        HostPort server = HostPort.ofUrl(member.connUrl(), MemberRows.POSTGRES_PORT);
        if (server != null && member.role() != MemberRole.UNINITIALIZED) {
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
                        "renew the certificate file on that member, and run tamada config reload");
            }
        } catch (IOException _) {
            // Another check reports an unreachable member.
        }
    }

    private static @Nullable ClusterView view(
            DcsSettings settings, String scope, Diagnosis diagnosis, String hint) {
        try {
            return DcsOptions.read(settings, scope).view();
        } catch (DcsOptions.CommandException failure) {
            diagnosis.fail("etcd", String.valueOf(failure.getMessage()), hint);
            return null;
        }
    }

    private static void cluster(
            DcsSettings settings,
            String scope,
            ClusterView view,
            @Nullable LeaderChange change,
            @Nullable EtcdMembership etcd,
            Diagnosis diagnosis)
            throws DcsOptions.CommandException {
        MemberApi api = new MemberApi(settings);
        Map<String, MemberChecks.MemberReport> reported = new TreeMap<>();
        for (Member member : view.members()) {
            reported.put(member.name().value(), query(api, member));
        }
        MemberChecks checks = new MemberChecks(diagnosis, change);
        checks.times(view);
        RoleSettingsCheck.run(diagnosis, view, api);
        checks.leader(view, reported);
        checks.absent(view, LeaderHistory.read(settings, scope), etcd, Instant.now());
        reported.forEach((name, answer) -> checks.member(view, name, answer));
        new StartChecks(diagnosis).run(api, view.members(), reported);
        features(api, view.members(), reported, diagnosis);
        for (Member witness : view.witnesses()) {
            MemberChecks.MemberReport answer = query(api, witness);
            checks.witness(witness.name().value(), answer);
            features(api, List.of(witness), Map.of(witness.name().value(), answer), diagnosis);
        }
    }

    /// A member that did not respond earlier is not queried again.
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

    /// Checks the members that this node knows, when etcd is unavailable.
    private static void withoutEtcd(DcsOptions store, Diagnosis diagnosis)
            throws DcsOptions.CommandException {
        List<Member> known = MembersWithoutDcs.of(store);
        if (known == null) {
            return;
        }
        MemberApi api = new MemberApi(store.settings());
        MemberChecks checks = new MemberChecks(diagnosis);
        AgentSettings agent = store.agent();
        List<Member> members = new ArrayList<>();
        for (Member member : known) {
            if (agent != null && agent.tamada().witness() && member.name().equals(agent.name())) {
                checks.witness(member.name().value(), query(api, member));
            } else {
                members.add(member);
            }
        }
        Map<String, MemberChecks.MemberReport> reported = new TreeMap<>();
        Map<String, JsonNode> whys = new TreeMap<>();
        for (Member member : members) {
            MemberChecks.MemberReport answer = query(api, member);
            reported.put(member.name().value(), answer);
            if (answer.why() != null) {
                whys.put(member.name().value(), answer.why());
            }
        }
        for (Member member : members) {
            if (whys.containsKey(member.name().value())) {
                new EtcdStartCheck(diagnosis)
                        .report(member.name().value(), api.get(member, "/cluster").json());
            }
        }
        ClusterView view = MembersWithoutDcs.view(members, whys);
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
                document == null ? "the response (HTTP " + status.status() + ") is not JSON" : "",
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
                    diagnosis.fail(
                            "HAProxy",
                            reason,
                            "check that HAProxy is running and has a stats socket at this path");
        }
    }

    /// HAProxy reports IP addresses, but a member may publish a host name.
    private static String resolved(HostPort leader) {
        String host = leader.host();
        try {
            host = InetAddress.getByName(host).getHostAddress();
        } catch (UnknownHostException _) {
            // The name is compared as it is.
        }
        return host + ":" + leader.port();
    }
}
