package io.tamada.features.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.CollationVersions;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MappedFilesTest {

    private static final String MAPS =
            """
            55d0-55d1 r--p 00000000 fe:01 11    /opt/my pg/postgres (deleted)
            55d1-55d2 r-xp 000c6000 fe:01 11    /opt/my pg/postgres (deleted)
            7f00-7f01 rw-s 00000000 00:01 12    /dev/zero (deleted)
            7f01-7f02 rw-s 00000000 00:0f 13    /anon_hugepage (deleted)
            7f02-7f03 rwxs 00000000 00:01 14    /SYSV0052e2c1 (deleted)
            7f03-7f04 r-xp 00000000 00:01 15    /memfd:jit (deleted)
            7f04-7f05 r-xp 00026000 fe:01 16    /usr/lib64/libc.so.6;65f1a2b3 (deleted)
            7f05-7f06 r-xp 00026000 fe:01 17    /usr/lib64/libicui18n.so.72.1
            7f06-7f07 r-xp 00026000 fe:01 18    /usr/lib/libssl.so.3.dpkg-new (deleted)
            """;

    private static final CollationVersions RUNNING = new CollationVersions("2.36", "153.120");

    @Test
    void findsReplacedCodeButNotSharedMemory() {
        assertThat(MappedFiles.replaced(MAPS))
                .containsExactly(
                        "/opt/my pg/postgres", "/usr/lib/libssl.so.3", "/usr/lib64/libc.so.6");
    }

    @Test
    void onlyAnotherVersionChangesCollations() {
        assertThat(change(RUNNING, "2.36", 72)).isNull();
        assertThat(change(RUNNING, "2.41", 72))
                .isEqualTo("the C library changes from 2.36 to 2.41");
        assertThat(change(RUNNING, "2.36", 76)).isEqualTo("ICU changes from 72 to 76");
        assertThat(change(CollationVersions.UNKNOWN, "2.41", 76)).isNull();
    }

    @Test
    void anUnknownVersionCountsAsAChange() {
        assertThat(
                        MappedFiles.collationChange(
                                MAPS,
                                RUNNING,
                                "postgres",
                                _ -> {
                                    throw new IOException("no getconf");
                                }))
                .contains("unknown (no getconf)");
    }

    private static @Nullable String change(CollationVersions running, String libc, int icu) {
        return MappedFiles.collationChange(
                MAPS,
                running,
                "postgres",
                command ->
                        command[0].equals("ldd")
                                ? "\tlibicui18n.so.%d => /lib (0x7f)\n".formatted(icu)
                                : "glibc " + libc + "\n");
    }
}
