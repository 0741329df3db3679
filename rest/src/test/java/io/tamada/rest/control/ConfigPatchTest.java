package io.tamada.rest.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class ConfigPatchTest {

    private static ObjectNode document(String json) {
        return Objects.requireNonNull(JsonBody.parse(json));
    }

    @Test
    void thePatchBetweenTwoDocumentsTurnsTheFirstIntoTheSecond() {
        ObjectNode before = document("{\"ttl\":1,\"a\":{\"b\":1,\"c\":2},\"d\":[1],\"e\":3}");
        ObjectNode after = document("{\"a\":{\"c\":2,\"f\":4},\"d\":[2],\"e\":{\"g\":5}}");

        assertThat(ConfigPatch.apply(before, ConfigPatch.between(before, after, Set.of())))
                .isTrue();
        assertThat(before).isEqualTo(after);
    }
}
