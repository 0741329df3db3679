package io.tamada.postgres.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.postgres.files.StateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PostgresBinDirectoryTest {

    @TempDir Path root;

    private Path install(String name) throws IOException {
        Path bin = Files.createDirectories(root.resolve(name).resolve("bin"));
        Files.createFile(
                bin.resolve("postgres"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        return bin.toRealPath();
    }

    /// An empty value stands for a file or a setting that is absent.
    @ParameterizedTest
    @CsvSource({
        "pg95, pg97, , 97, pg95",
        "pg95, pg95, 97, 97, pg97",
        "pg95, pg95, 97, 95, pg95",
        "pg95, pg95, 97, , pg97",
        "pg95, pg95, 98, 98, pg95",
        "pg94, pg95, 97, 97, pg97",
        ", pg97, , 95, pg95",
        ", pg97, , , pg97",
        ", custom, , 15, custom"
    })
    void theBinariesFollowTheDataUnlessTheyWereChosen(
            String configured, String inPath, Integer ofCluster, String ofData, String expected)
            throws IOException {
        for (String name : List.of("pg95", "pg97", "custom")) {
            install(name);
        }
        Path data = Files.createDirectory(root.resolve("data"));
        var state = new StateDirectory(Files.createDirectory(root.resolve("data.tamada")));
        if (ofCluster != null) {
            state.clusterMajor(ofCluster);
        }
        if (ofData != null) {
            Files.writeString(data.resolve("PG_VERSION"), ofData + "\n");
        }

        assertThat(
                        PostgresBinDirectory.forData(
                                configured == null ? null : root.resolve(configured + "/bin"),
                                root.resolve(inPath + "/bin").toString(),
                                data))
                .isEqualTo(root.resolve(expected + "/bin"));
    }
}
