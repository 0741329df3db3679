package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumePermissionsTest {

    @TempDir Path volume;

    @ParameterizedTest
    @CsvSource({
        "2770, rwx------, rw-------",
        "2750, rwxr-x---, rw-rw----",
        "0770, rwxrwx---, rw-rw----"
    })
    void onlyThePermissionsOfFsGroupAreReverted(
            String dataMode, String expectedData, String expectedFile) throws IOException {
        Path data = Files.createDirectory(volume.resolve("data"));
        Path file = Files.createFile(data.resolve("PG_VERSION"));
        setMode(volume, "2770");
        setMode(data, dataMode);
        setMode(file, "660");

        VolumePermissions.narrow(new NodeSettings.NodePaths(data, volume));

        assertThat(mode(volume)).isEqualTo("rwxrwx---");
        assertThat(mode(data)).isEqualTo(expectedData);
        assertThat(mode(file)).isEqualTo(expectedFile);
    }

    @Test
    void theFormerOwnerOfTheDataIsNamed() throws IOException {
        Path data = Files.createDirectory(volume.resolve("data"));
        var places = new NodeSettings.NodePaths(data, volume);
        int owner = (int) Files.getAttribute(data, "unix:uid");
        assertThat(VolumePermissions.whyNotOwner(places, 20_002)).isNull();

        Files.createFile(data.resolve("PG_VERSION"));

        assertThat(VolumePermissions.whyNotOwner(places, owner)).isNull();
        assertThat(VolumePermissions.whyNotOwner(places, 20_002))
                .contains("with the user ID " + owner + " again", "chown -R 20002 " + volume);
    }

    private static void setMode(Path path, String octal) throws IOException {
        Files.setAttribute(path, "unix:mode", Integer.parseInt(octal, 8));
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
