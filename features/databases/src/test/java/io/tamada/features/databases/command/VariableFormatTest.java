package io.tamada.features.databases.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.rest.api.ApiJson;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class VariableFormatTest {

    private static ConnectionDocument document(String name, String value) {
        return new ConnectionDocument(
                Map.of(name, value),
                Map.of("DATABASE_URL", "jdbc:a?b&c"),
                null,
                "LINE 1\nLINE 2\n",
                List.of());
    }

    @Test
    void eachFormatQuotesAsItsReaderExpects() {
        ConnectionDocument document = document("DATABASE_URL", "a?b&c");
        assertThat(VariableFormat.ENV.write(document, "x")).isEqualTo("DATABASE_URL='a?b&c'\n");
        assertThat(VariableFormat.DOCKER.write(document, "x")).isEqualTo("DATABASE_URL=a?b&c\n");
        assertThat(VariableFormat.JDBC.write(document, "x"))
                .isEqualTo("JDBC_DATABASE_URL='jdbc:a?b&c'\n");
        assertThat(
                        ApiJson.parse(VariableFormat.JSON.write(document, "x"))
                                .at("/variables/DATABASE_URL")
                                .asString(""))
                .isEqualTo("a?b&c");
    }

    @Test
    void aKubernetesSecretHasAValidNameAndOnlyStrings() {
        assertThat(VariableFormat.K8S_SECRET.write(document("DB_PORT", "5432"), "_My_Shop"))
                .isEqualTo(
                        """
                        apiVersion: v1
                        kind: Secret
                        metadata:
                          name: my-shop-database
                        type: Opaque
                        stringData:
                          DB_PORT: "5432"
                          JDBC_DATABASE_URL: "jdbc:a?b&c"
                          ca.crt: "LINE 1\\nLINE 2\\n"
                        """);
    }

    @Test
    void theCallerCannotOverrideAManagedVariable() throws Exception {
        Map<String, String> managed = Map.of("DATABASE_URL", "managed", "DB_NAME", "shop");
        assertThat(ProgramCommands.withVariables(Map.of("DB_NAME", "shop", "HOME", "/"), managed))
                .containsAllEntriesOf(managed)
                .containsEntry("HOME", "/");
        assertThatThrownBy(() ->
                        ProgramCommands.withVariables(Map.of("DATABASE_URL", "hush"), managed))
                .hasMessageContaining("unset DATABASE_URL")
                .hasMessageNotContaining("hush");
    }
}
