package io.tamada.platform.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkDirectoriesTest {

    @Test
    void onlyAnAbandonedDirectoryIsRemoved(@TempDir Path parent) throws IOException {
        Path inUse = WorkDirectories.create(parent, "trial");
        Path abandoned = WorkDirectories.create(parent, "trial");
        Path unrelated = Files.createDirectory(parent.resolve("trials"));
        Path data = Files.writeString(unrelated.resolve("data"), "rows");
        Files.createSymbolicLink(abandoned.resolve("link"), unrelated);
        Files.setLastModifiedTime(abandoned, FileTime.fromMillis(0));
        Files.setLastModifiedTime(unrelated, FileTime.fromMillis(0));

        assertThat(WorkDirectories.create(parent, "trial")).isEmptyDirectory();

        assertThat(abandoned).doesNotExist();
        assertThat(inUse).exists();
        assertThat(data).hasContent("rows");
    }
}
