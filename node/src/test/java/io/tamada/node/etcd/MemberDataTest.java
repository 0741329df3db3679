package io.tamada.node.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.port.LocalEtcd.DataState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A database without a write-ahead log remains after a failed first start, or after damage.
final class MemberDataTest {

    @TempDir private Path directory = Path.of("");

    /// The first two rows have the values that etcd 3.4.23 and 3.5.16 leave after a refused join. A
    /// page count of 0 stands for a meta page that is overwritten with zeros.
    @ParameterizedTest
    @CsvSource({
        "16384, 4096, 4, 4, EMPTY",
        "16801792, 4096, 5, 4, EMPTY",
        "17170432, 65536, 5, 4, EMPTY",
        "16801792, 4096, 5, 40, UNUSABLE",
        "16801792, 4096, 40, 5, UNUSABLE",
        "16801792, 4096, 0, 4, UNUSABLE",
        "16801792, 4096, 5, 0, UNUSABLE"
    })
    void onlyAnUnusedDatabaseIsRemoved(
            int fileSize, int pageSize, long firstCount, long secondCount, DataState expected)
            throws IOException {
        ByteBuffer content = ByteBuffer.allocate(fileSize).order(ByteOrder.nativeOrder());
        writeMetaPage(content, 0, pageSize, firstCount);
        writeMetaPage(content, pageSize, pageSize, secondCount);
        Path database =
                Files.createDirectories(directory.resolve("data/member/snap")).resolve("db");
        Files.write(database, content.array());
        MemberData data = new MemberData(directory, directory.resolve("data"));

        assertThat(data.inspect()).isEqualTo(expected);
        data.clearIncomplete();
        assertThat(Files.exists(database)).isEqualTo(expected == DataState.UNUSABLE);
    }

    private static void writeMetaPage(ByteBuffer file, int offset, int pageSize, long pageCount) {
        if (pageCount > 0) {
            file.putInt(offset + 16, 0xED0CDAED)
                    .putInt(offset + 24, pageSize)
                    .putLong(offset + 56, pageCount);
        }
    }
}
