package io.tamada.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.DcsOptions;
import io.tamada.command.ProgressList;
import io.tamada.config.DcsSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FirstStartTest {

    @TempDir Path root;

    @Test
    void theMembershipCheckIsNotDoneIfEtcdIsUnreachable() throws Exception {
        StringBuilder printed = new StringBuilder();
        // The port is reserved for this test, and refuses connections.
        try (Socket reserved = new Socket()) {
            reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String yaml = "scope: main\netcd3:\n  hosts: 127.0.0.1:" + reserved.getLocalPort();
            Path file = Files.writeString(root.resolve("tamada.yml"), yaml);
            DcsSettings settings = DcsOptions.of(file, null).settings();

            assertThat(FirstStart.checkMembership(settings, new ProgressList(printed::append)))
                    .containsExactly(
                            "The etcd membership could not be read; see: tamada node list");
        }

        assertThat(printed.toString()).isEqualTo("Checking the etcd membership ... incomplete\n");
    }
}
