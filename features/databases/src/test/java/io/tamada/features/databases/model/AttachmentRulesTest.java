package io.tamada.features.databases.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AttachmentRulesTest {

    private static final List<Attachment> ALL =
            List.of(
                    new Attachment("web", "shop", "main", "DATABASE", false),
                    new Attachment("web", "logs", "main", "DATABASE_MY_EVENTS", false));

    @Test
    void aDatabaseOfTheSameNameInAnotherClusterGetsAnotherPrefix() {
        assertThat(
                        AttachmentRules.prefix(
                                ALL, "copy", "shop", new AttachmentRequest("web", null, null)))
                .isEqualTo("DATABASE_SHOP");
        assertThatThrownBy(() ->
                        AttachmentRules.prefix(
                                ALL,
                                "copy",
                                "shop",
                                new AttachmentRequest("web", "DATABASE", null)))
                .hasMessageContaining("from the database shop in the cluster main");
    }

    @ParameterizedTest
    @CsvSource({
        "shop,      worker, ,          false, DATABASE",
        "shop,      web,    ,          false, DATABASE",
        "shop,      web,    ,          true,  DATABASE_SHOP",
        "logs,      web,    ,          false, DATABASE_MY_EVENTS",
        "stock,     web,    ,          false, DATABASE_STOCK",
        "my-events, web,    ,          false, DATABASE_MY_EVENTS_2",
        "read-only, web,    ,          false, DATABASE_READ_ONLY_2",
        "stock,     web,    analytics, false, ANALYTICS"
    })
    void thePrefixNeverReplacesAVariable(
            String database, String application, String wanted, boolean readOnly, String expected) {
        var request = new AttachmentRequest(application, wanted, readOnly);
        assertThat(AttachmentRules.prefix(ALL, "main", database, request)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "DATABASE, DATABASE_URL",
        "DB, DB_HOST",
        "DATABASE_READ_ONLY, DATABASE_READ_ONLY_URL"
    })
    void aPrefixThatWouldReplaceAVariableIsRefused(String prefix, String variable) {
        var request = new AttachmentRequest("web", prefix, null);
        assertThatThrownBy(() -> AttachmentRules.prefix(ALL, "main", "stock", request))
                .hasMessageContaining(variable + " already, from the database shop");
    }
}
