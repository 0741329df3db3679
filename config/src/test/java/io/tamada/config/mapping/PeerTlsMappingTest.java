package io.tamada.config.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.AgentSettings;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.platform.http.PeerTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which certificate an agent shows to the other members, and whom it believes.
class PeerTlsMappingTest {

    private static final String OWN =
            "certfile: /rest.crt, keyfile: /rest.key, cafile: /rest.ca, verify_client: ";

    @TempDir Path root;

    private PeerTls peers(String restapi, String ctl) throws Exception {
        return peers(restapi, ctl, Map.of());
    }

    private PeerTls peers(String restapi, String ctl, Map<String, String> environment)
            throws Exception {
        Path file = root.resolve("a.yml");
        Files.writeString(
                file,
                """
                scope: a
                name: b
                restapi: {listen: '127.0.0.1:8008', %s}
                ctl: {%s}
                etcd3: {hosts: '127.0.0.1:2379'}
                postgresql:
                  listen: 127.0.0.1:5432
                  data_dir: /data
                  authentication: {replication: {username: r, password: s}}
                """
                        .formatted(restapi, ctl));
        SettingsResult result = SettingsReader.read(file, environment);
        AgentSettings settings = ((SettingsResult.Loaded) result).settings();
        return SettingsMapping.peers(settings);
    }

    @Test
    void withoutTlsNothingIsShownAndNobodyIsVerified() throws Exception {
        assertThat(peers("", "")).isEqualTo(PeerTls.UNVERIFIED);
    }

    @Test
    void theCertificateOfCtlIsShown() throws Exception {
        assertThat(peers(OWN + "required", "certfile: /c.crt, keyfile: /c.key, cacert: /c.ca"))
                .isEqualTo(
                        new PeerTls(Path.of("/c.ca"), Path.of("/c.crt"), Path.of("/c.key"), null));
        assertThat(
                        peers(
                                OWN + "required",
                                "",
                                Map.of(
                                        "PATRONI_CTL_CERTFILE", "/e.crt",
                                        "PATRONI_CTL_KEYFILE", "/e.key",
                                        "PATRONI_CTL_INSECURE", "on")))
                .isEqualTo(
                        new PeerTls(
                                Path.of("/rest.ca"), Path.of("/e.crt"), Path.of("/e.key"), null));
    }

    @Test
    void whereOneIsAskedForTheApisOwnIsShownRatherThanNone() throws Exception {
        for (String asked : List.of("required", "optional")) {
            assertThat(peers(OWN + asked, ""))
                    .isEqualTo(
                            new PeerTls(
                                    Path.of("/rest.ca"),
                                    Path.of("/rest.crt"),
                                    Path.of("/rest.key"),
                                    null,
                                    asked.equals("optional")));
        }
        assertThat(peers(OWN + "none", "").certificateFile()).isNull();
    }
}
