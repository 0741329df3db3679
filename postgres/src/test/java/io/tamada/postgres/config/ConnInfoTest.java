package io.tamada.postgres.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.postgres.Upstream;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ConnInfoTest {

    private static final Upstream AT = new Upstream("10.0.0.1", 5432);

    @Test
    void connectionStringsSurviveQuotesSpacesAndBackslashes() {
        Map<String, String> words = new LinkedHashMap<>();
        words.put("host", "/var/run/my sockets");
        words.put("user", "o'hara");
        words.put("options", "-c a=b\\");
        words.put("empty", "");
        assertThat(ConnInfo.parse(ConnInfo.format(words))).isEqualTo(words);
        assertThat(ConnInfo.upstreamOf("host=10.0.0.1 port = 5433 user=x"))
                .isEqualTo(new Upstream("10.0.0.1", 5433));
        assertThat(ConnInfo.upstreamOf("")).isNull();
    }

    @Test
    void ofSeveralServersThePrimaryIsMeant() {
        Upstream several = new Upstream("10.0.0.1,10.0.0.2", 5433);
        String conninfo =
                ConnInfo.forStandby(several, DatabaseRole.of("rep", null), null, "node-a", null);
        assertThat(ConnInfo.parse(conninfo))
                .containsEntry("host", "10.0.0.1,10.0.0.2")
                .containsEntry("target_session_attrs", "read-write");
        assertThat(ConnInfo.upstreamOf(conninfo)).isEqualTo(several);
        assertThat(ConnInfo.forStandby(AT, DatabaseRole.of("rep", null), null, "node-a", null))
                .doesNotContain("target_session_attrs");
    }

    @Test
    void thePasswordOfAKeyStandsOnNoCommandLine() {
        DatabaseRole role =
                new DatabaseRole(
                        "rep", null, new TreeMap<>(Map.of("sslpassword", "hush", "sslkey", "k")));
        assertThat(ConnInfo.forStandby(AT, role, null, "node-a", null))
                .contains("sslpassword=hush");
        assertThat(ConnInfo.forTool(AT, role, null, null))
                .contains("sslkey=k")
                .doesNotContain("hush");
    }
}
