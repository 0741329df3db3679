package io.tamada.platform.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.ObjectMapper;

class BoundedJsonTest {

    private final ObjectMapper mapper = BoundedJson.mapper().build();

    private static String list(int tokens) {
        return "[" + "0,".repeat(tokens - 3) + "0]";
    }

    @Test
    void aDocumentIsReadUpToTheLimitOfTokens() throws IOException {
        assertThat(mapper.readTree(list(BoundedJson.MAX_TOKENS)))
                .hasSize(BoundedJson.MAX_TOKENS - 2);
        assertThatThrownBy(() -> mapper.readTree(list(BoundedJson.MAX_TOKENS + 1)))
                .isInstanceOf(StreamConstraintsException.class);
    }

    @Test
    void noNameIsKeptFromOneDocumentToTheNext() throws IOException {
        String first = mapper.readTree("{\"name\":1}").propertyNames().iterator().next();

        assertThat(mapper.readTree("{\"name\":2}").propertyNames().iterator().next())
                .isNotSameAs(first);
    }
}
