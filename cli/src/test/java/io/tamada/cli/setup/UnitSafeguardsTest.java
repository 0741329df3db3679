package io.tamada.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnitSafeguardsTest {

    @Test
    void theUnitWaitsForTheDataTheWalAndEveryTablespace(@TempDir Path directory)
            throws IOException {
        Path root = directory.toRealPath();
        Path data = root.resolve("data");
        Files.createDirectories(data.resolve("pg_tblspc"));
        Files.createSymbolicLink(
                data.resolve("pg_wal"), Files.createDirectory(root.resolve("wal")));
        Files.createSymbolicLink(
                data.resolve("pg_tblspc/16384"), Files.createDirectory(root.resolve("100% ssd")));

        assertThat(UnitSafeguards.mounts(List.of(data, data)).lines())
                .containsExactly(
                        "[Unit]",
                        "RequiresMountsFor=" + data,
                        "RequiresMountsFor=" + root + "/wal",
                        "RequiresMountsFor=\"" + root + "/100%% ssd\"");
    }

    @Test
    void aDataDirectoryThatDoesNotExistYetIsListed(@TempDir Path root) throws IOException {
        assertThat(UnitSafeguards.mounts(List.of(root.resolve("new"))))
                .isEqualTo("[Unit]\nRequiresMountsFor=" + root + "/new\n");
    }

    @Test
    void theWatchdogIsPreparedAsThePackagedUnitDescribesIt() throws IOException {
        assertThat(FromPatroni.watchdogSettings("postgres", Path.of("/dev/watchdog")).lines())
                .hasSize(2)
                .allMatch(line -> line.startsWith("ExecStartPre=-+"))
                .allMatch(Files.readString(Path.of("../packaging/tamada.service"))::contains);
    }
}
