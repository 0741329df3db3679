package io.tamada.core.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Scene;
import java.util.List;
import org.junit.jupiter.api.Test;

class WitnessRulesTest {

    @Test
    void aWitnessNeitherCompetesNorCreatesACluster() {
        for (Scene scene : List.of(Scene.leaderless(), Scene.empty())) {
            assertThat(scene.witness().decide().plan())
                    .hasOnlyElementsOfTypes(Action.KeepSession.class, Action.PublishMember.class);
        }
    }
}
