package io.tamada.core.membership;

import static io.tamada.core.membership.MembershipPlannerTest.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Departures;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.RemovalCheck.RemovalResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RemovalCheckTest {

    private static final MemberName DB2 = new MemberName("db2");

    private final List<EtcdMember> members = new ArrayList<>();
    private final List<NodeRecord> nodes = new ArrayList<>();
    private final Set<Long> answering = new HashSet<>();
    private final Set<String> runningHosts = new HashSet<>();
    private List<String> remembered = List.of();
    private ClusterView view =
            ClusterView.EMPTY.withLeader(new LeaderKey(new MemberName("db1"), 1, 1, 1));

    private NodeRecord node(int number, String name, String host) {
        NodeRecord node =
                new NodeRecord(
                        id(number),
                        new MemberName(name),
                        new NodeAddress(host, 8008, 5432, 2379, 2380),
                        true,
                        false,
                        List.of(),
                        number);
        nodes.add(node);
        return node;
    }

    private NodeRecord lostVoter(int number) {
        members.add(new EtcdMember(number, id(number).value(), List.of(), List.of(), false));
        return node(number, "db" + number, "db" + number);
    }

    private void runningVoter(int number) {
        lostVoter(number);
        answering.add((long) number);
        register("db" + number);
        runningHosts.add("db" + number);
    }

    private void register(String name) {
        Member member = Member.at(new MemberName(name), "");
        view = view.withMembers(Stream.concat(view.members().stream(), Stream.of(member)).toList());
    }

    private NodeRecord threeWithDb2Lost() {
        runningVoter(1);
        runningVoter(3);
        return lostVoter(2);
    }

    private RemovalResult check(String name) {
        return RemovalCheck.check(
                name,
                new RemovalCheck.RemovalFacts(
                        view,
                        new EtcdMembership(members, answering, nodes),
                        remembered,
                        member -> runningHosts.contains(member.name().value()),
                        node -> runningHosts.contains(node.address().host())));
    }

    private void assertRefused(String name, String reason) {
        assertThat(check(name))
                .isInstanceOfSatisfying(
                        RemovalResult.Refused.class,
                        refused -> assertThat(refused.reason()).contains(reason));
    }

    @Test
    void aLostNodeIsRemovedUnderAnySpellingOfItsName() {
        NodeRecord lost = threeWithDb2Lost();
        assertThat(check("db2")).isEqualTo(new RemovalResult.Allowed(DB2, List.of(lost), false));
        assertThat(check("DB2")).isEqualTo(check("db2"));
    }

    @Test
    void aMachineIsKnownToRunOnlyIfItsEtcdMemberAnswers() {
        threeWithDb2Lost();
        var etcd = new EtcdMembership(members, answering, nodes);

        assertThat(List.of("db1", "db2", "db9"))
                .filteredOn(etcd::isMachineRunning)
                .containsExactly("db1");
        assertThat(etcd.unfinishedJoins()).isEmpty();
        assertThat(new EtcdMembership(members.subList(0, 1), answering, nodes).unfinishedJoins())
                .containsExactlyInAnyOrder("db2", "db3");
    }

    @Test
    void theLeaderAndARunningNodeAreRefused() {
        threeWithDb2Lost();
        assertRefused("db1", "db1 is the leader");
        assertRefused("db3", "db3 still answers");
    }

    @Test
    void aNodeWithoutAMemberKeyIsRefusedWhileItsEtcdOrItsAgentAnswers() {
        threeWithDb2Lost();
        answering.add(2L);
        assertRefused("db2", "still answers");
        answering.remove(2L);
        runningHosts.add("db2");
        assertRefused("db2", "still answers");
    }

    @Test
    void aNodeThatHasJustFailedIsAwaited() {
        threeWithDb2Lost();
        register("db2");
        assertThat(check("db2")).isEqualTo(new RemovalResult.LeaseNotExpired(DB2));
    }

    @Test
    void etcdKeepsItsMajority() {
        threeWithDb2Lost();
        answering.remove(3L);
        assertRefused("db2", "Unreachable nodes: db2, db3");
    }

    @Test
    void nothingIsRemovedWithoutALeader() {
        threeWithDb2Lost();
        view = view.withLeader(null);
        assertRefused("db2", "no leader");
    }

    @Test
    void aReplacementWithTheSameNameAndAddressStays() {
        NodeRecord lost = threeWithDb2Lost();
        node(9, "db2", "db2");
        runningHosts.add("db2");
        RemovalResult onlyTheFormer = new RemovalResult.Allowed(DB2, List.of(lost), true);
        assertThat(check("db2")).isEqualTo(onlyTheFormer);
        register("db2");
        assertThat(check("db2")).isEqualTo(onlyTheFormer);
    }

    @Test
    void withAnExternalEtcdAMemberIsKnownByItsSlotOrByTheEvents() {
        register("db1");
        view =
                view.withStatus(
                        new ClusterStatus(
                                ClusterStatus.EMPTY.optime(), new TreeMap<>(), List.of("db_2")));
        remembered = List.of("db-3");

        assertThat(check("db-2")).isInstanceOf(RemovalResult.Allowed.class);
        assertThat(check("db_3"))
                .isEqualTo(new RemovalResult.Allowed(new MemberName("db-3"), List.of(), false));
        assertThat(check("db4"))
                .isEqualTo(new RemovalResult.Unknown(List.of("db1", "db_2", "db-3")));

        view = view.withDepartures(new Departures(new TreeSet<>(Set.of("db_3")), new TreeSet<>()));
        assertThat(check("db-3")).isEqualTo(new RemovalResult.AlreadyLeft());
    }
}
