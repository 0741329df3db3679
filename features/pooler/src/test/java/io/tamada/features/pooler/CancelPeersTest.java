package io.tamada.features.pooler;

import static io.tamada.features.pooler.Fixtures.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.net.HostPort;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CancelPeersTest {

    private static CancelPeers peers(CancelPeers before, String self, Member... members) {
        return before.updated(List.of(members), new MemberName(self), PoolerAccess.READ_ONLY);
    }

    /// The two names have the same hash code.
    @Test
    void allNodesAgreeOnDistinctIds() {
        CancelPeers first = peers(CancelPeers.NONE, "an", member("an"), member("c0"));
        CancelPeers second = peers(CancelPeers.NONE, "c0", member("c0"), member("an"));
        assertThat(first.addresses()).isEqualTo(Map.of(second.ownId(), new HostPort("c0", 6433)));
        assertThat(second.addresses()).isEqualTo(Map.of(first.ownId(), new HostPort("an", 6433)));
    }

    @Test
    void aFailedMemberChangesNothingAndANewOneChangesNoId() {
        CancelPeers before = peers(CancelPeers.NONE, "b", member("b"), member("c"));
        assertThat(peers(before, "b", member("b"))).isEqualTo(before);
        CancelPeers after = peers(before, "b", member("a"), member("b"), member("c"));
        assertThat(after.ownId()).isEqualTo(before.ownId());
        assertThat(after.addresses()).hasSize(2).containsAllEntriesOf(before.addresses());
    }

    @Test
    void membersWithoutAPoolerAreNoPeers() {
        assertThat(
                        peers(
                                        CancelPeers.NONE,
                                        "a",
                                        member("patroni").withIdentity(null),
                                        member("b").withProxyUrl(null))
                                .addresses())
                .isEmpty();
    }
}
