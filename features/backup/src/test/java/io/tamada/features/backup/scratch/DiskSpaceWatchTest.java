package io.tamada.features.backup.scratch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.features.backup.repository.BackupException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskSpaceWatchTest {

    private static final Path PLACE = Path.of("/scratch");

    @ParameterizedTest
    @CsvSource({
        "100, 612, 1000, true",
        "100, 611, 1000, false",
        "5000, 10256, 50000, true",
        "5000, 10255, 50000, false",
        "5000, 15496, 9000000, true"
    })
    void keepsAReserveFree(long backupMb, long freeMb, long totalMb, boolean fits) {
        String shortage =
                DiskSpaceWatch.shortage(PLACE, backupMb << 20, freeMb << 20, totalMb << 20);

        assertThat(shortage == null).as(shortage).isEqualTo(fits);
    }

    @Test
    void refusesABackupThatDoesNotFit(@TempDir Path directory) {
        assertThatThrownBy(() -> DiskSpaceWatch.run(directory, 1L << 60, () -> "restored"))
                .hasMessageContaining("too little disk space in " + directory, "must stay free");
    }

    @Test
    void interruptsTheWorkWhenTheDiskFillsUp() {
        AtomicLong free = new AtomicLong(2048);
        DiskSpaceWatch.WatchedWork<Boolean> work =
                () -> {
                    free.set(1023);
                    return new CountDownLatch(1).await(1, TimeUnit.MINUTES);
                };

        assertThatThrownBy(() -> DiskSpaceWatch.run(PLACE, 1024, free::get, work))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining("stopped when less than 1.0 kB was free");
        assertThat(Thread.interrupted()).isFalse();
    }
}
