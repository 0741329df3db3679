package io.tamada.core.decision;

import static io.tamada.core.Facts.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Scene;
import org.junit.jupiter.api.Test;

class PublishedPoolerTest {

    @Test
    void aMemberPublishesItsPoolerOnlyInCyclesThatSeePoolingEnabled() {
        assertThat(Plans.self(Scene.leading().config(config().pooling()).observation()).proxyUrl())
                .isEqualTo("postgres://10.0.0.1:6432/postgres");
        assertThat(Plans.self(Scene.leading().observation()).proxyUrl()).isNull();
    }
}
