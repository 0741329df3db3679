package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.rest.api.Account;
import io.tamada.rest.api.AuditNote;
import io.tamada.rest.api.Caller;
import java.net.InetAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallerTest {

    @ParameterizedTest
    @CsvSource({
        "'', 10.0.0.3",
        "ann@db3, ann@db3 (10.0.0.3)",
        "ann@db3 (10.0.0.3), ann@db3 (10.0.0.3)",
        "ann@laptop (10.0.0.9), ann@laptop (10.0.0.9) (10.0.0.3)"
    })
    void theActorEndsWithTheAddressOfTheClientOnce(String operator, String actor) {
        var caller =
                new Caller(
                        InetAddress.ofLiteral("10.0.0.3"),
                        Account.ANONYMOUS,
                        operator,
                        null,
                        "POST /restart",
                        new AuditNote(),
                        () -> true);

        assertThat(caller.actor()).isEqualTo(actor);
    }
}
