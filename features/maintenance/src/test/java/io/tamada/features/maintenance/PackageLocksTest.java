package io.tamada.features.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PackageLocksTest {

    @Test
    void onlyAHeldLockCounts(@TempDir Path directory) throws IOException {
        Path lock = Files.createFile(directory.resolve("lock"));
        List<Path> files = List.of(directory.resolve("absent"), lock);
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE)) {
            assertThat(PackageLocks.isAnyHeld(files)).isFalse();
            var _ = channel.lock();
            assertThat(PackageLocks.isAnyHeld(files)).isTrue();
        }
        assertThat(PackageLocks.isAnyHeld(files)).isFalse();
    }
}
