package io.tamada.features.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.rest.api.ApiJson;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class DeclaredConfigTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"ttl":5}                             | {"ttl":5}       | {}
                    {"ttl":5,"a":[1]}                     | {"ttl":5,"a":[2]} | {"a":[2]}
                    {}                                    | {"slots":{"s":{}}} | {"slots":{"s":{}}}
                    {"postgresql":{"parameters":{"a":1}}} | {}              | {"postgresql":{"parameters":{"a":null}}}
                    {"slots":{"s":{"type":"logical"}}}    | {}              | {"slots":{"s":null}}
                    {"standby_cluster":{"host":"h"}}      | {}              | {"standby_cluster":null}
                    """)
    void onlyChangedDeclarationsArePatched(String before, String after, String patch) {
        assertThat(DeclaredConfig.patch(ApiJson.parse(before), ApiJson.parse(after)))
                .hasToString(patch);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {}                            | {"synchronous_mode":"quorum"}
                    {"synchronous_mode":true}     | {}
                    {"synchronous_mode":"quorum"} | {}
                    {"synchronous_mode":false}    | {"synchronous_mode":"quorum"}
                    """)
    void theDefaultModeChangesNoSynchronousCluster(String stored, String patch) {
        JsonNode before = ApiJson.parse(stored);
        JsonNode after =
                DeclaredConfig.withDefaultMode(
                        before, ApiJson.parse("{\"synchronous_mode\":true}"));

        assertThat(DeclaredConfig.patch(before, after)).hasToString(patch);
    }
}
