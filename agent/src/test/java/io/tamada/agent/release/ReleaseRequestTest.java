package io.tamada.agent.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.member.MemberName;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.EtcdClientSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReleaseRequestTest {

    @Test
    void anOrderArrivesWhole() throws IOException {
        Path file = Path.of("/etc/my certificates/node.pem");
        ReleaseRequest request =
                new ReleaseRequest(
                        new EtcdClientSettings(
                                List.of(new HostPort("fd00::1", 2379)),
                                EtcdClientSettings.EtcdProtocol.HTTPS,
                                "user",
                                "\"$secret'",
                                null,
                                file,
                                file),
                        List.of("https://10.0.0.1:2379"),
                        "/service",
                        "shop",
                        new LeaderKey(new MemberName("a"), 3, 5, Long.MAX_VALUE));

        assertThat(ReleaseRequest.of(request.json())).isEqualTo(request);
    }
}
