package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.ClusterViews;
import io.tamada.command.MemberApi;
import io.tamada.config.DcsSettings;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberTags;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Why a member does not answer is told in words.
class MemberUnreachableTest {

    @TempDir Path directory;

    private String silenceOf(String address) throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("ctl.yml"), "scope: a\netcd3: {host: '127.0.0.1:1'}\n");
        var read = DcsSettings.read(file, null, Map.of());
        assertThat(read).isInstanceOf(DcsSettings.DcsSettingsResult.Loaded.class);
        MemberApi api = new MemberApi(((DcsSettings.DcsSettingsResult.Loaded) read).settings());
        return api.get(
                        ClusterViews.member(
                                "a", MemberRole.PRIMARY, address, null, MemberTags.NONE),
                        "/why")
                .text();
    }

    @Test
    void nobodyListensThere() throws Exception {
        assertThat(silenceOf("127.0.0.1:" + FreePorts.next())).isEqualTo("connection refused");
    }

    @Test
    void thereIsNoSuchHost() throws Exception {
        assertThat(silenceOf("nowhere.invalid:5432")).isEqualTo("its host name is not known");
    }

    @Test
    void itTakesTooLong() {
        assertThat(
                        MemberApi.describe(
                                new SocketTimeoutException("request timed out"),
                                Duration.ofSeconds(10)))
                .isEqualTo("no answer within 10 s");
        assertThat(MemberApi.describe(new IOException(), Duration.ofSeconds(10)))
                .isEqualTo("no answer");
    }
}
