package io.tamada.features.databases.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DatabaseRequestTest {

    @Test
    void aDeclaredDatabaseIsANameOrAMapping() {
        assertThat(DatabaseRequest.declared("\"shop\""))
                .isEqualTo(DatabaseRequest.declared("{\"name\": \"shop\", \"owner\": null}"))
                .isEqualTo(new DatabaseRequest("shop", null, List.of(), true));
        assertThat(
                        DatabaseRequest.declared(
                                "{\"name\": \"a\", \"owner\": \"b\", \"extensions\": [\"c\", \"d\"]}"))
                .isEqualTo(
                        DatabaseRequest.declared(
                                "{\"name\": \"a\", \"owner\": \"b\", \"extensions\": \"c, d\"}"))
                .isEqualTo(new DatabaseRequest("a", "b", List.of("c", "d"), true));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "null",
                "[\"shop\"]",
                "\"my shop\"",
                "\"postgres\"",
                "{}",
                "{\"name\": \"shop\", \"extension\": \"pg_trgm\"}",
                "{\"name\": \"shop\", \"owner\": {}}",
                "{\"name\": \"shop\", \"extensions\": {\"a\": 1}}",
                "{\"name\": \"shop\", \"extensions\": [\"a;b\"]}"
            })
    void anInvalidItemIsRejected(String json) {
        assertThat(DatabaseRequest.declared(json)).isNull();
    }
}
