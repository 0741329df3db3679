package io.tamada.features.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each move is made twice, as it is after a crash.
class UpgradeDirectoryTest {

    @TempDir Path root;

    private static void fill(Path directory, String version) throws IOException {
        for (String file :
                List.of(
                        "PG_VERSION",
                        "base/1",
                        "global/pg_control",
                        "pg_wal/" + version,
                        "postgresql.conf")) {
            Files.createDirectories(directory.resolve(file).getParent());
            Files.writeString(directory.resolve(file), version);
        }
    }

    private static void assertHasDataOf(Path directory, String version) throws IOException {
        for (String file : List.of("PG_VERSION", "base/1", "global/pg_control")) {
            assertThat(directory.resolve(file)).hasContent(version);
        }
        try (Stream<Path> wal = Files.list(directory.resolve("pg_wal"))) {
            assertThat(wal.map(file -> file.getFileName().toString())).containsExactly(version);
        }
    }

    private UpgradeDirectory movedOut(boolean hasWalDisk) throws IOException {
        Path data = Files.createDirectory(root.resolve("data"));
        if (hasWalDisk) {
            Files.createSymbolicLink(
                    data.resolve("pg_wal"), Files.createDirectory(root.resolve("wal")));
        }
        fill(data, "15");
        var directory = new UpgradeDirectory(data, Files.createDirectory(root.resolve("state")));
        assertThat(directory.layoutProblem()).isNull();
        directory.moveOut();
        directory.moveOut();
        assertHasDataOf(directory.former(), "15");
        return directory;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUndoRestoresTheDataThatLinkModeHasDisabled(boolean hasWalDisk) throws IOException {
        UpgradeDirectory directory = movedOut(hasWalDisk);
        Path control = directory.former().resolve("global/pg_control");
        Files.move(control, control.resolveSibling("pg_control.old"));
        Files.writeString(directory.former().resolve("pg_hba.conf"), "local all all trust");

        directory.moveIn(directory.former());
        directory.moveIn(directory.former());

        assertHasDataOf(directory.data(), "15");
        assertThat(directory.data().resolve("pg_hba.conf")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theMemberKeepsItsConfigurationAcrossAnUpgradeAndItsRollback(boolean hasWalDisk)
            throws IOException {
        UpgradeDirectory directory = movedOut(hasWalDisk);
        fill(directory.fresh(), "17");

        directory.keepFormer("1");
        directory.moveIn(directory.fresh());
        directory.moveIn(directory.fresh());
        assertHasDataOf(directory.data(), "17");
        assertHasDataOf(directory.kept("1"), "15");

        directory.moveOut();
        directory.keepFormer("2");
        directory.moveIn(directory.kept("1"));
        directory.moveIn(directory.kept("1"));
        assertHasDataOf(directory.data(), "15");
        assertHasDataOf(directory.kept("2"), "17");
        assertThat(directory.data().resolve("postgresql.conf")).hasContent("15");
        assertThat(Files.isSymbolicLink(directory.data().resolve("pg_wal"))).isEqualTo(hasWalDisk);
    }

    @Test
    void aStandbyGetsItsOwnFilesBackIfItsCloneHasNotBegun() throws IOException {
        UpgradeDirectory directory = movedOut(/* hasWalDisk= */ false);
        directory.moveOutMemberFiles();
        directory.keepFormer("1");
        assertThat(directory.data()).isEmptyDirectory();

        directory.moveIn(directory.kept("1"));

        assertHasDataOf(directory.data(), "15");
        assertThat(directory.data().resolve("postgresql.conf")).hasContent("15");
    }
}
