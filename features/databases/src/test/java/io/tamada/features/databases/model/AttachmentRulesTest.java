package io.tamada.features.databases.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AttachmentRulesTest {

    private static final Credential.LoginPair LOGIN = new Credential.LoginPair("role", "", null);

    private static ManagedDatabase attached(String name, String application, String prefix) {
        return new ManagedDatabase(
                1,
                name,
                "owner",
                "reader",
                true,
                false,
                true,
                Instant.EPOCH,
                List.of(
                        new Credential(null, Credential.DEFAULT_PREFIX, LOGIN, LOGIN, null),
                        new Credential(application, prefix, LOGIN, LOGIN, null)),
                null);
    }

    private static final List<ManagedDatabase> ALL =
            List.of(
                    attached("shop", "web", "DATABASE"),
                    attached("logs", "web", "DATABASE_MY_EVENTS"));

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
        assertThat(AttachmentRules.prefix(ALL, database, request)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "DATABASE, DATABASE_URL",
        "DB, DB_HOST",
        "DATABASE_READ_ONLY, DATABASE_READ_ONLY_URL"
    })
    void aPrefixThatWouldReplaceAVariableIsRefused(String prefix, String variable) {
        var request = new AttachmentRequest("web", prefix, null);
        assertThatThrownBy(() -> AttachmentRules.prefix(ALL, "stock", request))
                .hasMessageContaining(variable + " already, from the database shop");
    }
}
