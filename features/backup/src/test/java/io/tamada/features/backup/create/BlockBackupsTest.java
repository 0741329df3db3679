package io.tamada.features.backup.create;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.backup.report.MemberReadiness;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BlockBackupsTest {

    private static MemberReadiness member(@Nullable Integer minor) {
        return new MemberReadiness("db", null, "on", MemberReadiness.MANAGED_COMMAND, null, minor);
    }

    @Test
    void oneMemberWithAnOldPgBackRestPreventsBlockLevelBackups() {
        var stopped = new MemberReadiness("db", "PostgreSQL is not running", "", "", null, null);
        assertThat(BlockBackups.canAllRestore(List.of(member(55), member(null)))).isFalse();
        assertThat(BlockBackups.canAllRestore(List.of(member(55), member(53), stopped))).isTrue();
        assertThat(BlockBackups.canAllRestore(List.of(member(55), member(45)))).isFalse();
    }
}
