package io.tamada.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.platform.os.UnixUser;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SharedMemorySettingTest {

    @Test
    void onlyTheServerOfAnOrdinaryUserKeepsItsSegmentsInTheDataDirectory() {
        Map<String, Object> config =
                Map.of("postgresql", Map.of("parameters", Map.of("ssl", "on")));
        assertThat(SharedMemorySetting.addedTo(config, new UnixUser("postgres", 999, 999, "/")))
                .isEqualTo(config);
        assertThat(SharedMemorySetting.addedTo(config, new UnixUser("alice", 1000, 1000, "/")))
                .isEqualTo(
                        Map.of(
                                "postgresql",
                                Map.of(
                                        "parameters",
                                        Map.of(
                                                "ssl",
                                                "on",
                                                "dynamic_shared_memory_type",
                                                "mmap"))));
    }
}
