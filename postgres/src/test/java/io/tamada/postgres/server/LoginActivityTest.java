package io.tamada.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.postgres.server.LoginActivity.PostmasterSample;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginActivityTest {

    @ParameterizedTest
    @CsvSource({
        "R, /usr/lib/postgresql/15/bin/postgres -D /data, true",
        "T, /usr/lib/postgresql/15/bin/postgres -D /data, false",
        "R, postgres: main: app shop [local] authentication, true",
        "D, postgres: main: app shop [local] startup, true",
        "S, postgres: main: app shop [local] startup waiting, false",
        "R, postgres: main: app shop [local] SELECT, false",
        "R, postgres: main: startup recovering 000000010000000000000003, false",
        "R, postgres: main: postgres postgres [local] SELECT, false"
    })
    void onlyALoginThatWaitsForTheMachineShowsLoad(String state, String title, boolean isBusy) {
        assertThat(LoginActivity.isBusyLogin(state, title)).isEqualTo(isBusy);
    }

    @Test
    void aPostmasterThatSleepsOrLoopsWithoutProgressHangs() {
        var before = new PostmasterSample("1 0 5", false, 100);
        assertThat(new PostmasterSample("9 0 5", false, 101).isWorkingSince(before)).isTrue();
        assertThat(new PostmasterSample("1 0 5", true, 100).isWorkingSince(before)).isTrue();
        assertThat(new PostmasterSample("1 0 5", true, 300).isWorkingSince(before)).isFalse();
        assertThat(before.isWorkingSince(before)).isFalse();
    }
}
