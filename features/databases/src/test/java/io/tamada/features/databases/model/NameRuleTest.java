package io.tamada.features.databases.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NameRuleTest {

    @ParameterizedTest
    @ValueSource(strings = {"shop", "Shop", "my-app_2", "2027", "select"})
    void ordinaryNamesAreAccepted(String name) {
        assertThat(NameRule.checkDatabase(name)).isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "my shop", "it's", "a\"b", "läden", "-x", "a/b", "a;b", "$(id)", "a\n"})
    void otherNamesAreRefusedWithTheRule(String name) {
        assertThatThrownBy(() -> NameRule.checkDatabase(name))
                .hasMessageContaining(NameRule.EXPECTED);
    }

    @Test
    void aRefusalRepeatsNeitherLongTextNorAPassword() {
        assertThatThrownBy(() -> NameRule.checkDatabase("a".repeat(64)))
                .hasMessageContaining("found 64 characters");
        assertThatThrownBy(() -> NameRule.checkDatabase("postgresql://app:hush@db1/shop"))
                .hasMessageNotContaining("hush");
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "template1", "pgbouncer"})
    void reservedDatabasesAreRefused(String name) {
        assertThatThrownBy(() -> NameRule.checkDatabase(name)).hasMessageContaining("reserve");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ANALYTICS", "analytics", "ANALYTICS_", "analytics-url"})
    void aPrefixHasSeveralSpellings(String text) {
        assertThat(NameRule.prefix(text)).isEqualTo("ANALYTICS");
    }

    @Test
    void theNameOfANewRoleIsFreeShortEnoughAndNotReserved() {
        assertThat(NameRule.freeRole("shop", "_a", "shop_a"::equals)).isEqualTo("shop_2_a");
        assertThat(NameRule.freeRole("pg", "_a", _ -> false)).isEqualTo("db_pg_a");
        String first = NameRule.freeRole("x".repeat(100), "_ro_a", _ -> false);
        assertThat(first).hasSize(63).endsWith("x_ro_a");
        assertThat(NameRule.freeRole("x".repeat(100), "_ro_a", first::equals))
                .hasSize(63)
                .endsWith("x_2_ro_a");
    }
}
