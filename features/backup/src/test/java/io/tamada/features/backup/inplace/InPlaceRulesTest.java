package io.tamada.features.backup.inplace;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.MemberState;
import io.tamada.features.api.ClusterScene;
import java.util.List;
import org.junit.jupiter.api.Test;

class InPlaceRulesTest {
    private final ClusterScene scene = new ClusterScene();

    @Test
    void aCopyIsNotRemovedFromAMemberThatHasYetToRejoin() {
        scene.change(
                "b", member -> member.withState(MemberState.STOPPED).withReplicationState(null));
        scene.disconnect("c");

        assertThat(List.of("b", "c", "unregistered"))
                .allMatch(name -> InPlaceRules.mayBeRewound(scene.view, name));
    }

    @Test
    void aCopyIsRemovedWhereNoRewindIsAhead() {
        scene.change(
                "c",
                member -> member.withState(MemberState.START_FAILED).withReplicationState(null));
        assertThat(List.of("a", "b", "c"))
                .noneMatch(name -> InPlaceRules.mayBeRewound(scene.view, name));

        scene.disconnect("b");
        scene.expireLeader();
        assertThat(InPlaceRules.mayBeRewound(scene.view, "b")).isFalse();
    }
}
