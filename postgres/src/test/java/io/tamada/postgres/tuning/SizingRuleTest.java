package io.tamada.postgres.tuning;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.platform.settings.SettingType;
import io.tamada.postgres.tuning.SizingRule.Recommendation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SizingRuleTest {

    private static NodeResources node(long memoryMb, int processors) {
        return new NodeResources(
                memoryMb, "", processors, 1 << 20, 1 << 19, memoryMb / 2, 2048, memoryMb, false);
    }

    private static Map<String, String> values(NodeResources node, Map<String, String> own) {
        return SizingRule.of(node, own).parameters().stream()
                .collect(Collectors.toMap(Recommendation::name, Recommendation::value));
    }

    private static long bytes(Map<String, String> values, String name) {
        return Objects.requireNonNull(SettingType.SIZE.parse(values.getOrDefault(name, "")));
    }

    @ParameterizedTest
    @CsvSource({
        "512, 1, 32MB, 1MB, 1GB, 3, 0",
        "1024, 2, 160MB, 1MB, 1GB, 3, 1",
        "4096, 2, 912MB, 4608kB, 4GB, 3, 1",
        "16384, 8, 3792MB, 19MB, 16GB, 4, 4",
        "1048576, 96, 261584MB, 256MB, 16GB, 8, 4"
    })
    void sizesANode(
            long memory,
            int processors,
            String buffers,
            String work,
            String wal,
            String vacuum,
            String parallel) {
        assertThat(values(node(memory, processors), Map.of()))
                .containsEntry("shared_buffers", buffers)
                .containsEntry("work_mem", work)
                .containsEntry("max_wal_size", wal)
                .containsEntry("autovacuum_max_workers", vacuum)
                .containsEntry("max_parallel_workers_per_gather", parallel)
                .doesNotContainKeys(
                        "max_connections", "max_worker_processes", "max_locks_per_transaction");
    }

    @Test
    void allConnectionsFitIntoTheMemoryOrTheRuleWarns() {
        for (long memory = 256; memory < 1 << 20; memory += memory / 5) {
            for (int connections : new int[] {25, 100, 500, 5000}) {
                var own = Map.of("max_connections", Integer.toString(connections));
                Map<String, String> values = values(node(memory, 4), own);
                long perQuery =
                        bytes(values, "work_mem")
                                * (1
                                        + Integer.parseInt(
                                                values.getOrDefault("hash_mem_multiplier", "2")));
                long need =
                        bytes(values, "shared_buffers")
                                + connections * (perQuery + (2 << 20))
                                + bytes(values, "maintenance_work_mem")
                                + 3 * bytes(values, "autovacuum_work_mem")
                                + (150 << 20);
                if (SizingRule.of(node(memory, 4), own).warnings().isEmpty()) {
                    assertThat(need >> 20)
                            .as("%d MB, %d connections", memory, connections)
                            .isLessThan(memory);
                } else {
                    assertThat(memory)
                            .as("%d connections", connections)
                            .isLessThan(400 + connections * 36L);
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"10GB", "10240 MB", "1310720"})
    void leavesRoomForTheUsersSharedBuffers(String size) {
        assertThat(values(node(16_384, 8), Map.of("shared_buffers", size)))
                .containsEntry("work_mem", "2304kB");
    }

    @Test
    void warnsOnlyIfTheConnectionsDoNotFit() {
        assertThat(SizingRule.of(node(1024, 2), Map.of()).warnings()).isEmpty();
        assertThat(SizingRule.of(node(1024, 2), Map.of("max_connections", "300")).warnings())
                .singleElement()
                .asString()
                .contains("all 300 connections");
        assertThat(SizingRule.of(node(1024, 2), Map.of("shared_buffers", "4GB")).warnings())
                .singleElement()
                .asString()
                .startsWith("Your shared_buffers of 4GB");
    }

    @Test
    void doesNotUndermineTheUsersValues() {
        var own =
                Map.of(
                        "huge_pages",
                        "on",
                        "maintenance_work_mem",
                        "1GB",
                        "vacuum_cost_limit",
                        "100");
        assertThat(values(node(16_384, 8), own))
                .containsEntry("shared_buffers", "1728MB")
                .doesNotContainKeys("autovacuum_work_mem", "autovacuum_vacuum_cost_limit");
    }

    @ParameterizedTest
    @CsvSource({
        "0, try, 3792MB, 19MB",
        "4096, try, 3792MB, 18MB",
        "3500, try, 3792MB, 11MB",
        "10240, try, 3792MB, 4608kB",
        "10240, off, 1232MB, 5888kB"
    })
    void queriesCannotUseReservedHugePages(long pages, String mode, String buffers, String work) {
        var node =
                new NodeResources(
                        16_384, "", 8, 1 << 20, 1 << 19, 8192, pages, 16_384 - pages, false);
        assertThat(values(node, Map.of("huge_pages", mode)))
                .containsEntry("shared_buffers", buffers)
                .containsEntry("work_mem", work);
    }

    @ParameterizedTest
    @CsvSource({
        "0, ''",
        "4096, ''",
        "2048, leaves 2048 of the 2048 MB",
        "10240, leaves 6448 of the 10240 MB"
    })
    void aWarningNamesIdleHugePages(long pages, String warning) {
        var node =
                new NodeResources(
                        16_384, "", 8, 1 << 20, 1 << 19, 8192, pages, 16_384 - pages, false);

        List<String> warnings = SizingRule.of(node, Map.of()).warnings();

        assertThat(warnings)
                .hasSize(warning.isEmpty() ? 0 : 1)
                .allMatch(it -> it.contains(warning));
    }

    @ParameterizedTest
    @CsvSource({"0, off", "512, off", "2048,"})
    void aPodUsesHugePagesOnlyWithinItsLimit(long pages, @Nullable String expected) {
        var pod = new NodeResources(4096 + pages, "", 2, 1 << 20, 1 << 19, 8192, pages, 4096, true);

        assertThat(values(pod, Map.of()).get("huge_pages")).isEqualTo(expected);
    }

    @Test
    void leavesRoomForAutovacuumWorkersThatUseMaintenanceWorkMem() {
        assertThat(values(node(16_384, 8), Map.of("autovacuum_work_mem", "-1")))
                .containsEntry("work_mem", "12MB");
    }

    @Test
    void aServerWithLargeSegmentsStartsOnAFullDisk() {
        var node = new NodeResources(16_384, "", 8, 100_000, 900, 8192, 0, 16_384, false);
        assertThat(values(node, Map.of("min_wal_size", "1280MB")))
                .containsEntry("max_wal_size", "1280MB");
    }

    @Test
    void respectsASmallDiskAndTheDevShmOfAContainer() {
        assertThat(
                        values(
                                new NodeResources(
                                        16_384, "", 8, 100_000, 3000, 64, 0, 16_384, false),
                                Map.of()))
                .containsEntry("max_wal_size", "512MB")
                .containsEntry("dynamic_shared_memory_type", "sysv");
        assertThat(values(node(16_384, 8), Map.of()))
                .doesNotContainKey("dynamic_shared_memory_type");
    }
}
