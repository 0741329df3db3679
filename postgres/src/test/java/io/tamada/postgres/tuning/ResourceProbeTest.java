package io.tamada.postgres.tuning;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResourceProbeTest {

    @TempDir private Path root;

    @BeforeEach
    void machineWith16GigabytesAnd8Processors() throws IOException {
        write("proc/meminfo", "MemTotal: 16777216 kB\nSwapTotal: 999999 kB");
        write(
                "proc/self/status",
                "Name:\tjava\nCpus_allowed:\tff,ffffffff\nCpus_allowed_list:\t0-39");
        write("proc/stat", "cpu  1 2\n" + "cpu0 1 2\n".repeat(8));
        node("data/own");
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).resolveSibling(""));
        Files.writeString(root.resolve(name), text + "\n");
    }

    private void node(String data) throws IOException {
        Files.createDirectories(root.resolve(data));
        Files.createDirectories(root.resolve(data + ".tamada"));
    }

    private void assertMeasures(long configuredMb, long memoryMb, int processors)
            throws IOException {
        NodeResources node =
                new ResourceProbe(root, root.resolve("data/own")).measure(configuredMb);
        assertThat(node.memoryMb()).isEqualTo(memoryMb);
        assertThat(node.processors()).isEqualTo(processors);
    }

    @Test
    void theSettingOnlyLowersTheMemory() throws IOException {
        assertMeasures(0, 16_384, 8);
        assertMeasures(2048, 2048, 8);
        assertMeasures(99_999, 16_384, 8);
    }

    @Test
    void reservedHugePagesAreNoOrdinaryMemory() throws IOException {
        write(
                "proc/meminfo",
                "MemTotal: 16777216 kB\nHugePages_Total: 5120\nHugepagesize: 2048 kB");
        var probe = new ResourceProbe(root, root.resolve("data/own"));
        assertThat(probe.measure(0).ordinaryMb()).isEqualTo(6144);
        assertThat(probe.measure(2048).ordinaryMb()).isEqualTo(2048);

        write("proc/self/cgroup", "0::/");
        write("sys/fs/cgroup/memory.max", "2147483648");
        write("sys/fs/cgroup/hugetlb.1GB.max", "0");
        write("sys/fs/cgroup/hugetlb.2MB.max", "1073741824");
        NodeResources pod = probe.measure(0);
        assertThat(List.of(pod.memoryMb(), pod.ordinaryMb(), pod.hugePagesMb()))
                .containsExactly(3072L, 2048L, 1024L);
        assertThat(pod.areHugePagesLimited()).isTrue();
    }

    @Test
    void theLimitOfAnAncestorAppliesWithCgroupsOfVersion2() throws IOException {
        write("proc/self/cgroup", "0::/db.slice/tamada@shop.service");
        write("sys/fs/cgroup/db.slice/memory.max", "2147483648");
        write("sys/fs/cgroup/db.slice/cpu.max", "max 100000");
        write("sys/fs/cgroup/db.slice/tamada@shop.service/memory.max", "max");
        write("sys/fs/cgroup/db.slice/tamada@shop.service/cpu.max", "150000 100000");
        assertMeasures(0, 2048, 2);
    }

    @Test
    void aContainerWithCgroupsOfVersion1HasItsGroupAtTheTop() throws IOException {
        write(
                "proc/self/cgroup",
                "4:memory:/docker/abc\n2:cpu,cpuacct:/docker/abc\n1:name=systemd:/\n0::/");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
        write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1");
        write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
        assertMeasures(0, 16_384, 8);
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "1073741824");
        write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "300000");
        assertMeasures(0, 1024, 3);
    }

    @Test
    void otherClustersOnTheMachineGetTheirShare() throws IOException {
        node("data/own.clusters/shop");
        write("data/own.clusters/shop.json", "{\"plan\": {\"memory_mb\": 4096}}");
        write("data/own.clusters/elsewhere.json", "{\"plan\": {\"memory_mb\": 4096}}");
        assertMeasures(0, 12_288, 8);
        node("data/other");
        assertMeasures(0, 6144, 8);
    }
}
