package io.tamada.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class JoinTokenTest {

    private static final JoinToken TOKEN = Objects.requireNonNull(JoinToken.parse("ab".repeat(32)));
    private static final JoinToken OTHER = Objects.requireNonNull(JoinToken.parse("cd".repeat(32)));

    @Test
    void aRequestIsValidOnlyForItsTokenAndItsNode() {
        JoinToken.JoinRequest request = TOKEN.request("main", "db2");

        assertThat(TOKEN.accepts("main", request)).isTrue();
        assertThat(TOKEN.accepts("mian", request)).isFalse();
        assertThat(OTHER.accepts("main", request)).isFalse();
        assertThat(TOKEN.accepts("main", new JoinToken.JoinRequest("db3", request.proof())))
                .isFalse();
        assertThat(TOKEN.accepts("main", new JoinToken.JoinRequest("db2", "?"))).isFalse();
        assertThat(request.toString()).doesNotContain(TOKEN.reveal());
    }

    @Test
    void onlyTheTokenOpensTheSecrets() {
        Map<String, String> secrets = Map.of("TAMADA_SECRET", "hunter2");
        JoinToken.JoinResponse response = TOKEN.seal("db2", secrets);

        assertThat(TOKEN.open("db2", response)).isEqualTo(secrets);
        assertThat(OTHER.open("db2", response)).isNull();
        assertThat(
                        TOKEN.open(
                                "db2",
                                new JoinToken.JoinResponse(TOKEN.request("main", "db2").proof())))
                .isNull();
    }
}
