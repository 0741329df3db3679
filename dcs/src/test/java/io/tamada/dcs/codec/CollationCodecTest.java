package io.tamada.dcs.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.member.CollationVersions;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.dcs.kv.Bytes;
import org.junit.jupiter.api.Test;

class CollationCodecTest {

    @Test
    void theVersionsSurviveInBothKeys() {
        Member member =
                Member.at(new MemberName("a"), "http://a")
                        .withIdentity("id")
                        .withCollations(new CollationVersions("2.36", "153.120", "aarch64"));
        ClusterStatus status =
                ClusterStatus.EMPTY.withCollations(new CollationVersions("2.36", null));

        assertThat(MemberCodec.decode(member.name(), MemberCodec.encode(member), _ -> {}))
                .isEqualTo(member);
        assertThat(StatusCodec.encode(status).text())
                .isEqualTo(
                        "{\"optime\":0,\"tamada\":{\"collation_versions\":{\"libc\":\"2.36\"}}}");
        assertThat(StatusCodec.decode(StatusCodec.encode(status))).isEqualTo(status);
    }

    @Test
    void anArchitectureDiffersOnlyFromAnotherKnownOne() {
        var arm = new CollationVersions("2.36", null, "aarch64");

        assertThat(arm.differsFrom(new CollationVersions("2.36", null, "x86_64"))).isTrue();
        assertThat(arm.matches(new CollationVersions("2.36", null))).isTrue();
        assertThat(arm).hasToString("C library 2.36, built for aarch64");
    }

    @Test
    void missingAndInvalidVersionsAreUnknown() {
        assertThat(StatusCodec.encode(ClusterStatus.EMPTY).text()).isEqualTo("{\"optime\":0}");
        assertThat(
                        StatusCodec.decode(
                                Bytes.utf8(
                                        "{\"tamada\":{\"collation_versions\":{\"libc\":7,\"icu\":\"<b>\"}}}")))
                .isEqualTo(ClusterStatus.EMPTY);
    }
}
