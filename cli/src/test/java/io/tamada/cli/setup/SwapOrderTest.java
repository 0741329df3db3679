package io.tamada.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.ClusterViews;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SwapOrderTest {

    private static final NodeService SERVICE = new NodeService(NodeService.USUAL, "tamada");

    private static Member patroni(String name) {
        return ClusterViews.member(name, MemberRole.REPLICA);
    }

    private static Member tamada(String name) {
        return patroni(name).withIdentity("an installation");
    }

    private static String text(@Nullable String leader, String self, Member... members) {
        return new SwapOrder("main", ClusterViews.view(leader, members), self)
                .text("patroni", SERVICE);
    }

    @Test
    void standbysComeFirst() {
        String text = text("a", "b", patroni("a"), patroni("b"), patroni("c"));

        assertThat(text)
                .containsSubsequence("b  standby", "<- this node", "c  standby", "a  leader")
                .containsSubsequence(
                        "systemctl disable --now patroni",
                        "systemctl enable --now tamada",
                        "when b is streaming, continue with c",
                        "To roll back to Patroni",
                        "systemctl disable --now tamada",
                        "systemctl enable --now patroni")
                .doesNotContain("switchover");
        assertThat(text("a", "c", patroni("a"), tamada("b"), patroni("c")))
                .contains("continue with a, which is the leader");
    }

    @Test
    void theLeaderWaitsForTheOthersAndThenHandsOver() {
        assertThat(text("a", "a", patroni("a"), tamada("b"), patroni("c")))
                .contains("migrate it last. Next node: c.")
                .doesNotContain("systemctl");
        assertThat(text("a", "a", patroni("a"), tamada("b"), tamada("c")))
                .containsSubsequence(
                        "switchover --leader a --yes",
                        "systemctl disable --now patroni",
                        "until a is streaming");
    }

    @Test
    void aSingleNodeHasNobodyToHandOverTo() {
        assertThat(text("a", "a", patroni("a")))
                .contains("systemctl disable --now patroni", "until a is the leader")
                .doesNotContain("switchover");
    }

    @Test
    void nothingIsSwappedWhileNobodyLeads() {
        assertThat(text(null, "a", patroni("a"), patroni("b")))
                .contains("The cluster has no leader")
                .doesNotContain("systemctl");
    }

    @Test
    void aNodeThatIsDoneNamesTheNext() {
        assertThat(text("a", "b", patroni("a"), tamada("b")))
                .contains("already runs Tamada. Next node: a.");
        assertThat(text("b", "b", tamada("a"), tamada("b"))).contains("Every node runs Tamada.");
    }

    @Test
    void withoutSystemdTheAgentIsStartedByItsCommand() {
        String text =
                new SwapOrder("main", ClusterViews.view("a", patroni("a"), patroni("b")), "b")
                        .text("patroni", new NodeService(Path.of("/x/db.yml"), null));

        assertThat(text)
                .contains("stop Patroni", "agent /x/db.yml", "list -c /x/db.yml")
                .doesNotContain("systemctl");
    }
}
