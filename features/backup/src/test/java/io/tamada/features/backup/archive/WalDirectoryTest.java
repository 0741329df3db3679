package io.tamada.features.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.backup.catalog.WalSegment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WalDirectoryTest {

    private static final int SIZE = 1 << 20;

    @Test
    void discardingTheBacklogLeavesHistoryFilesWaiting(@TempDir Path path) throws IOException {
        Path status = Files.createDirectory(path.resolve("archive_status"));
        for (String name :
                List.of(
                        "00000002.history.ready",
                        "000000010000000000000003.partial.ready",
                        "000000020000000000000003.ready",
                        "000000010000000000000002.done")) {
            Files.createFile(status.resolve(name));
        }
        var wal = new WalDirectory(path, SIZE);
        assertThat(wal.backlog()).containsExactly(new WalSegment(2, 3, SIZE));
        wal.discard(wal.backlog());
        assertThat(wal.waiting())
                .containsExactly("000000010000000000000003.partial", "00000002.history");
        assertThat(status.resolve("000000020000000000000003.done")).exists();
    }

    @Test
    void aRecycledOrRemovedSegmentIsNotCopied(@TempDir Path path) throws IOException {
        var real = new WalSegment(1, 3, SIZE);
        var recycled = new WalSegment(1, 9, SIZE);
        ByteBuffer contents = ByteBuffer.allocate(SIZE).order(ByteOrder.nativeOrder());
        contents.putLong(8, real.start().value());
        Files.write(path.resolve(real.toString()), contents.array());
        Files.write(path.resolve(recycled.toString()), contents.array());
        var wal = new WalDirectory(path, SIZE);
        Path copy = path.resolve("copy");
        assertThat(wal.copy(real, copy)).isTrue();
        assertThat(copy).hasBinaryContent(contents.array());
        assertThat(wal.copy(recycled, copy)).isFalse();
        assertThat(wal.copy(new WalSegment(1, 4, SIZE), copy)).isFalse();
    }
}
