package io.tamada.dcs.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.MemberName;
import io.tamada.core.wal.Lsn;
import io.tamada.dcs.kv.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VersionChangeCodecTest {

    private static final String STORED =
            """
            {"system":"7450000000000000002","major":17,"source":"db1","former_system":"7450000000000000001","former_major":15,\
            "former_end":"0/3000028","time_ms":5,"keeper":"db2"}\
            """;

    private static final VersionChange CHANGE =
            new VersionChange(
                    new SystemIdentifier("7450000000000000002"),
                    17,
                    new MemberName("db1"),
                    new SystemIdentifier("7450000000000000001"),
                    15,
                    Lsn.parse("0/3000028"),
                    new MemberName("db2"),
                    5);

    @Test
    void theStoredFormatIsRead() {
        assertThat(VersionChangeCodec.decode(Bytes.utf8(STORED))).isEqualTo(CHANGE);
        assertThat(VersionChangeCodec.decode(VersionChangeCodec.encode(CHANGE))).isEqualTo(CHANGE);
        assertThat(VersionChangeCodec.decode(VersionChangeCodec.encode(CHANGE.withKeeper(null))))
                .isEqualTo(CHANGE.withKeeper(null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[]", "{}", "{\"system\":\"2\",\"major\":17}"})
    void anythingElseIsIgnored(String value) {
        assertThat(VersionChangeCodec.decode(Bytes.utf8(value))).isNull();
    }
}
