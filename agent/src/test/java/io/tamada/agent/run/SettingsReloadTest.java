package io.tamada.agent.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.AgentSettings;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingsReloadTest {

    @TempDir Path directory;

    private final List<AgentSettings> applied = new ArrayList<>();

    private Path file() {
        return directory.resolve("node.yml");
    }

    private AgentSettings write(String etcd, boolean nofailover) throws IOException {
        Files.writeString(
                file(),
                """
                scope: demo
                name: node1
                restapi: {listen: '127.0.0.1:8008'}
                etcd3: {hosts: '%s'}
                tags: {nofailover: %s}
                postgresql:
                  listen: 127.0.0.1:5432
                  data_dir: %s/data
                  authentication:
                    superuser: {username: postgres, password: good}
                    replication: {username: replicator, password: good}
                """
                        .formatted(etcd, nofailover, directory));
        return ((SettingsResult.Loaded) SettingsReader.read(file(), Map.of())).settings();
    }

    @Test
    void aReloadWhileTheNodeJoinsIsNotUndone() throws IOException {
        AgentSettings first = write("a:2379", false);
        var reload = new Reload(first, file(), /* hasManagedEtcd= */ true, applied::add);
        AgentSettings edited = write("a:2379", true);

        reload.run();
        reload.settled(first);

        assertThat(applied.getLast().tags()).isEqualTo(edited.tags()).isNotEqualTo(first.tags());
    }

    @Test
    void aNewMemberOfTheManagedEtcdIsNoChangeOfTheSettings() throws IOException {
        AgentSettings first = write("a:2379", false);
        var _ = write("a:2379,b:2379", false);

        new Reload(first, file(), /* hasManagedEtcd= */ true, applied::add).run();
        assertThat(applied).isEmpty();

        new Reload(first, file(), /* hasManagedEtcd= */ false, applied::add).run();
        assertThat(applied).hasSize(1);
    }
}
