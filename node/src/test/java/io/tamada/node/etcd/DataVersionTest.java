package io.tamada.node.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DataVersionTest {

    @TempDir private Path directory = Path.of("");

    private static EtcdBinary program(int minor, int patch) {
        return new EtcdBinary(Path.of("/usr/bin/etcd"), minor, patch);
    }

    private DataVersion data() {
        return new DataVersion(directory, directory.resolve("data"));
    }

    @ParameterizedTest
    @CsvSource({
        "5, 16, 5, 16,",
        "4, 34, 5, 16,",
        "5, 16, 5, 9,",
        "5, 26, 6, 1,",
        "6, 1, 5, 26,",
        "5, 16, 6, 7, run 3.5.26 or later on this data first",
        "4, 34, 6, 7, to 3.5 first"
    })
    void aNewerEtcdIsStartedOnlyOnDataThatItUnderstands(
            int lastMinor, int lastPatch, int minor, int patch, @Nullable String why)
            throws IOException {
        assertThat(data().whyNot(program(minor, patch))).isNull();
        data().ranBy(program(lastMinor, lastPatch));
        String reported = data().whyNot(program(minor, patch));
        if (why == null) {
            assertThat(reported).isNull();
        } else {
            assertThat(reported).contains("written by etcd 3." + lastMinor, why);
        }
    }

    /// As an agent has left them that made no note; the pages of a database are never cleared.
    @Test
    void dataWithoutANoteSayItThemselves() throws IOException {
        Path database = directory.resolve("data/member/snap/db");
        Files.createDirectories(database.getParent());
        Files.writeString(
                database,
                "\0clusterVersion3.4.0\0" + "\0".repeat((1 << 20) - 30) + "clusterVersion3.5.0\0");
        assertThat(data().whyNot(program(5, 16))).isNull();
        assertThat(data().whyNot(program(6, 7)))
                .contains("written by etcd 3.5, but", "3.5.26 or later");
        assertThat(data().whyNot(program(7, 0))).contains("to 3.6 first");
    }
}
