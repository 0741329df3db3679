package io.tamada.features.imports.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.core.postgres.Upstream;
import io.tamada.rest.api.ProblemException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SourceAddressTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "postgresql://app:p%40ss%2F+%25@db.example.com:5432/shop?sslmode=require",
                " postgres://app:p%40ss/+%@db.example.com/shop?sslmode=require&schema=public&pgbouncer=true\r\n",
                "POSTGRESQL+psycopg2://app:p%40ss%2F+%25@db.example.com/shop?ssl=true",
                "jdbc:postgresql://db.example.com/shop?user=app&password=p@ss/+%&sslmode=no-verify",
                "host=db.example.com dbname=shop user=app password='p@ss/+%' sslmode = require connect_timeout=3"
            })
    void everySpellingGivesTheSameAddress(String text) {
        assertThat(SourceAddress.isAddress(text)).isTrue();
        assertThat(SourceAddress.parse(text))
                .isEqualTo(
                        new SourceAddress(
                                new Upstream("db.example.com", 5432),
                                "shop",
                                "app",
                                new TreeMap<>(
                                        Map.of("password", "p@ss/+%", "sslmode", "require"))));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {
                "postgres://app@[::1]:6000/shop ::1:6000/shop",
                "postgres://app@a:6000,b:6000 a,b:6000/app",
                "postgres://app:12/ab@db/shop db:5432/shop",
                "postgres://app:12?ab@db/shop db:5432/shop"
            })
    void theTextForPeopleHasNoPassword(String text, String shown) {
        assertThat(SourceAddress.parse(text)).hasToString(shown);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "mysql://app:secret@db/shop | found other text",
                "postgres://app:secret@/shop?host=/var/run/postgresql | found no host",
                "postgres://app:secret@db/shop@other | found other text",
                "postgres://app:secret@db/shop?sslmdoe=verify-full | expected sslmode",
                "postgres://app:secret@db:99999/shop | invalid port",
                "postgres://app:secret@a:1,b:2/shop | invalid port",
                "postgres://db/shop?password=secret | found no user",
                "postgres://app:secret%0A@db/shop | control character",
                "postgres://app:secret@db/shop?sslmode=secret | unknown sslmode"
            })
    void anErrorNeverQuotesThePassword(String text, String error) {
        assertThatThrownBy(() -> SourceAddress.parse(text))
                .isInstanceOfSatisfying(
                        ProblemException.class,
                        it ->
                                assertThat(it.problem().detail())
                                        .contains(error)
                                        .doesNotContain("secret"));
    }
}
