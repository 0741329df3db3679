package io.tamada.core.membership;

import static io.tamada.core.membership.MembershipPlannerTest.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.MemberName;
import io.tamada.core.membership.MembershipFacts.Absence;
import io.tamada.core.membership.MembershipFacts.ObservedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TemporaryVotesTest {

    private static final Duration REMOVAL_DELAY = Duration.ofHours(3);

    /// The nodes are in the order of their IDs, and each is a list of properties. Without one, a
    /// node is permanent, requests a vote, and has no member.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    self                                                                   | true
                    voter; voter; self                                                     | true
                    self; voter; voter; voter                                              | false
                    self voter; new; new; new                                              | false
                    self; voter; voter; voter leaving                                      | true
                    self; voter; voter; client                                             | true
                    self; voter; voter; voter silent                                       | false
                    self; voter; voter; voter lost                                         | true
                    self; voter; voter; new silent                                         | true
                    self; voter; voter; temporary                                          | true
                    temporary; voter; voter; self                                          | false
                    self; voter; voter; temporary voter                                    | false
                    temporary; voter; voter; self voter                                    | true
                    temporary voter; temporary voter; temporary voter; self voter          | false
                    """)
    void aTemporaryNodeVotesOnlyIfThreeOthersCannot(String cluster, boolean isNeeded) {
        List<ObservedNode> nodes = new ArrayList<>();
        List<EtcdMember> members = new ArrayList<>();
        int self = 0;
        for (String node : cluster.split(";", -1)) {
            int number = nodes.size() + 1;
            self = node.contains("self") ? number : self;
            Duration silence =
                    node.contains("lost")
                            ? REMOVAL_DELAY
                            : Duration.ofMinutes(node.contains("silent") ? 10 : 0);
            nodes.add(new ObservedNode(record(number, node), silence, Absence.NONE));
            if (node.contains("voter")) {
                members.add(
                        new EtcdMember(number, id(number).value(), List.of(), List.of(), false));
            }
        }

        assertThat(TemporaryVotes.isNeeded(id(self), nodes, members, REMOVAL_DELAY))
                .isEqualTo(isNeeded);
    }

    private static NodeRecord record(int number, String node) {
        return new NodeRecord(
                id(number),
                new MemberName("node" + number),
                new NodeAddress("10.0.0." + number, 8008, 5432, 2379, 2380),
                !node.contains("client"),
                node.contains("leaving"),
                List.of(),
                0,
                null,
                /* witness= */ false,
                node.contains("temporary") || node.contains("self"));
    }
}
