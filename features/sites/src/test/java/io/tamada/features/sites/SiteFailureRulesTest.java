package io.tamada.features.sites;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.NodeRecord;
import io.tamada.features.sites.SiteReport.SiteOutlook;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SiteFailureRulesTest {

    /// The nodes are named 1, 2 and so on, and node 1 is the primary.
    ///
    /// @param layout the site of each node; a capital letter is a witness, and a hyphen no site.
    /// @param synchronous the nodes in the `sync` key.
    private static SiteReport report(String layout, String mode, String synchronous) {
        List<Member> members = new ArrayList<>();
        List<Member> witnesses = new ArrayList<>();
        List<NodeRecord> nodes = new ArrayList<>();
        List<EtcdMember> etcd = new ArrayList<>();
        for (int i = 1; i <= layout.length(); i++) {
            char letter = layout.charAt(i - 1);
            String site = letter == '-' ? null : String.valueOf(Character.toLowerCase(letter));
            var name = new MemberName(Integer.toString(i));
            var id = new NodeId("%032x".formatted(i));
            Member member =
                    Member.at(name, "http://host")
                            .withState(MemberState.RUNNING)
                            .withRole(i == 1 ? MemberRole.PRIMARY : MemberRole.REPLICA)
                            .withReplicationState(i == 1 ? null : Member.STREAMING);
            (Character.isUpperCase(letter) ? witnesses : members).add(member.withSite(site));
            nodes.add(
                    new NodeRecord(
                            id,
                            name,
                            new NodeAddress("host", 8008, 5432, 2379, 2380),
                            true,
                            false,
                            List.of(),
                            0,
                            site,
                            Character.isUpperCase(letter),
                            /* temporary= */ false));
            etcd.add(new EtcdMember(i, id.value(), List.of(), List.of(), false));
        }
        List<String> listed = List.of(synchronous.split(""));
        boolean isStandby = mode.equals("standby");
        RemoteSource source =
                isStandby
                        ? new RemoteSource("east", 5432, null, List.of(), null, null, null)
                        : null;
        var settings =
                new ClusterConfig.SyncSettings(
                        mode.equals("off") || isStandby
                                ? SynchronousMode.OFF
                                : SynchronousMode.QUORUM,
                        mode.equals("strict"),
                        1,
                        -1);
        ClusterView view =
                ClusterView.EMPTY
                        .with()
                        .leader(new LeaderKey(new MemberName("1"), 1, 1, 1))
                        .members(members)
                        .witnesses(witnesses)
                        .config(ClusterConfig.DEFAULTS.withSynchronous(settings).withRemote(source))
                        .sync(new SyncState("1", listed, listed.size() - 1))
                        .build();
        return SiteFailureRules.report(view, nodes, etcd);
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    # layout, mode, sync key, sites whose loss stops writes, sites whose loss costs commits
                    abc,   quorum, 23,  '', ''
                    abc,   strict, 23,  '', ''
                    abc,   off,    2,   '', a
                    abc,   standby, 2,  '', ''
                    aab,   standby, 2,  a,  ''
                    aab,   quorum, 3,   a,  ''
                    abb,   quorum, 23,  b,  ''
                    abC,   quorum, 2,   '', ''
                    abC,   strict, 2,   ab, ''
                    aabbc, quorum, 345, '', ''
                    aabbc, quorum, 234, a,  a
                    ab-,   quorum, 2,   ab, ''
                    """)
    void eachSiteGetsBothAnswers(
            String layout, String mode, String synchronous, String stopping, String losing) {
        List<SiteOutlook> sites = report(layout, mode, synchronous).sites();

        assertThat(
                        sites.stream()
                                .filter(it -> !it.writesContinue())
                                .map(SiteOutlook::name)
                                .collect(Collectors.joining()))
                .isEqualTo(stopping);
        assertThat(
                        sites.stream()
                                .filter(SiteOutlook::canLoseCommits)
                                .map(SiteOutlook::name)
                                .collect(Collectors.joining()))
                .isEqualTo(losing);
        assertThat(sites)
                .allMatch(it ->
                        (it.remedy() == null) == (it.writesContinue() && !it.canLoseCommits()));
    }

    @Test
    void twoSitesAreWarnedAboutAndNoSitesAreNot() {
        assertThat(report("aab", "quorum", "3").warnings())
                .singleElement()
                .asString()
                .contains("cannot fail over automatically", "--witness");
        assertThat(report("abC", "quorum", "2").warnings()).isEmpty();
        assertThat(report("---", "off", "2")).isEqualTo(new SiteReport(List.of(), List.of()));
    }
}
