package io.tamada.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.MemberName;
import io.tamada.core.membership.DiscoveryResult;
import io.tamada.core.membership.DiscoveryResult.Location;
import io.tamada.core.membership.Handshake;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.membership.StableHostName;
import io.tamada.core.membership.ThisNode;
import io.tamada.core.port.HandshakePeers;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KnownNodesTest {

    private static final NodeId SELF = new NodeId("0123456789abcdef0123456789abcdef");
    private static final String INNER = "172.17.0.2";
    private static final ThisNode ME = called(null);

    private static final List<DiscoveryResult> LIST =
            List.of(
                    new DiscoveryResult.Listed(
                            "list",
                            List.of(new Location(INNER, 0), new Location("172.17.0.3", 0))));

    private static ThisNode called(@Nullable StableHostName lasting) {
        return new ThisNode(
                SELF,
                new MemberName("node1"),
                new NodeAddress(INNER, 8008, 5432, 2379, 2380),
                lasting,
                false,
                true,
                false,
                null,
                null,
                false,
                List.of(),
                List.of(),
                null,
                false,
                false);
    }

    @Test
    void behindATranslationOfAddressesTheListedOneIsOurs() {
        KnownNodes knownNodes = met(List.of("203.0.113.7", "203.0.113.8"), INNER, "203.0.113.7");

        assertThat(knownNodes.address(ME).host()).isEqualTo("203.0.113.7");
        assertThat(knownNodes.listed(ME)).isEqualTo(2);
    }

    @Test
    void theGuessedAddressIsKnownToBeOursWhenItIsListedAndAnswers() {
        KnownNodes knownNodes = met(List.of(INNER, "172.17.0.3"), INNER);

        assertThat(knownNodes.knowsAddress(ME)).isTrue();
        assertThat(knownNodes.address(ME).host()).isEqualTo(INNER);
    }

    @Test
    void anAddressOfOursThatNobodyListsStaysWhileNoListedOneAnswers() {
        KnownNodes knownNodes = met(List.of("203.0.113.7"), INNER);

        assertThat(knownNodes.address(ME).host()).isEqualTo(INNER);
        assertThat(knownNodes.knowsAddress(ME)).isFalse();
    }

    @Test
    void aNameThatOutlastsTheAddressTakesItsPlaceWhereTheAddressIsUsed() {
        ThisNode container = called(new StableHostName(INNER, "db-1"));

        assertThat(met(List.of(INNER), INNER).address(container).host()).isEqualTo("db-1");
        assertThat(met(List.of("203.0.113.7"), "203.0.113.7").address(container).host())
                .as("from outside, nobody knows that name")
                .isEqualTo("203.0.113.7");
    }

    /// As Docker gives them, and clouds.
    @Test
    void anAddressThatAnotherNodeHasNowIsNoSignOfItsFormerOne() {
        NodeId former = new NodeId("1".repeat(32));
        NodeId present = new NodeId("2".repeat(32));
        Map<String, NodeId> residents = new HashMap<>(Map.of(INNER, SELF, "172.17.0.3", former));
        KnownNodes knownNodes = new KnownNodes(_ -> LIST, new Residents(residents));
        knownNodes.discover();
        knownNodes.handshake(ME, List.of(), null, new Monotonic(0), 0);
        assertThat(knownNodes.places(ME, List.of()).get("172.17.0.3")).containsExactly(former);

        residents.remove("172.17.0.3");
        knownNodes.handshake(ME, List.of(), null, new Monotonic(1), 0);
        assertThat(knownNodes.places(ME, List.of()).get("172.17.0.3")).containsExactly(former);

        residents.put("172.17.0.3", present);
        knownNodes.handshake(ME, List.of(), null, new Monotonic(2), 0);
        assertThat(knownNodes.places(ME, List.of()).get("172.17.0.3")).containsExactly(present);
    }

    /// The list has addresses, the records have names: who is in the list is known all the same.
    @Test
    void aNodeIsKnownByItsNameAndByItsAddress() {
        NodeId other = new NodeId("1".repeat(32));
        NodeRecord record =
                new NodeRecord(
                        other,
                        new MemberName("node2"),
                        new NodeAddress("db-2", 8008, 5432, 2379, 2380),
                        true,
                        false,
                        List.of(),
                        0);
        KnownNodes knownNodes =
                new KnownNodes(
                        _ -> LIST,
                        new Residents(Map.of(INNER, SELF, "172.17.0.3", other, "db-2", other)));
        knownNodes.discover();
        knownNodes.handshake(ME, List.of(record), null, new Monotonic(0), 0);

        var places = knownNodes.places(ME, List.of(record));
        assertThat(places.get("172.17.0.3")).containsExactly(other);
        assertThat(places.get("db-2")).containsExactly(other);
    }

    @Test
    void aFailedRequestDoesNotShortenTheSeedList() {
        var own = new DiscoveryResult.Listed("own", List.of(new Location(INNER, 0)));
        List<DiscoveryResult> answers = new ArrayList<>(List.of(own, LIST.getFirst()));
        var knownNodes = new KnownNodes(_ -> answers, new Residents(Map.of(INNER, SELF)));
        knownNodes.discover();

        answers.set(1, new DiscoveryResult.Unusable("list", "503"));
        knownNodes.discover();
        assertThat(knownNodes.listed(ME)).isEqualTo(2);

        answers.set(1, new DiscoveryResult.Listed("list", own.locations()));
        knownNodes.discover();
        assertThat(knownNodes.listed(ME)).isEqualTo(1);
    }

    /// @param ours the hosts at which this node answers itself.
    private static KnownNodes met(List<String> listed, String... ours) {
        List<Location> locations = listed.stream().map(host -> new Location(host, 0)).toList();
        KnownNodes knownNodes =
                new KnownNodes(
                        _ -> List.of(new DiscoveryResult.Listed("list", locations)),
                        new Residents(
                                Stream.of(ours)
                                        .collect(Collectors.toMap(host -> host, _ -> SELF))));
        knownNodes.discover();
        knownNodes.handshake(ME, List.of(), null, new Monotonic(0), 0);
        return knownNodes;
    }

    /// Who answers at which host.
    private record Residents(Map<String, NodeId> byHost) implements HandshakePeers {

        @Override
        public void setOwnHandshake(Handshake own) {}

        @Override
        public List<HandshakeResult> handshake(List<NodeEndpoint> doors, Duration timeout) {
            return doors.stream().map(this::reached).toList();
        }

        private HandshakeResult reached(NodeEndpoint endpoint) {
            NodeId who = byHost.get(endpoint.host());
            return new HandshakeResult(
                    endpoint,
                    who == null
                            ? null
                            : new Handshake(
                                    who,
                                    ME.name(),
                                    ME.address(),
                                    0,
                                    null,
                                    List.of(who),
                                    null,
                                    true));
        }

        @Override
        public List<NodeAddress> unreachable(List<NodeAddress> addresses, Duration timeout) {
            return addresses;
        }
    }
}
