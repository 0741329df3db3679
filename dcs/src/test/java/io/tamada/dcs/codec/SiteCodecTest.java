package io.tamada.dcs.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.RecordedSites;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SiteCodecTest {

    @Test
    void sitesAreStoredUnderPatronisNames() {
        Member member =
                Member.at(new MemberName("a"), "http://a").withIdentity("id").withSite("east");
        ClusterStatus status =
                ClusterStatus.EMPTY.withSites(
                        new RecordedSites("east", new TreeMap<>(Map.of("b", "west"))));

        assertThat(MemberCodec.encode(member).text()).contains("\"site\":\"east\"");
        assertThat(MemberCodec.encode(member.withSite(null)).text()).doesNotContain("site");
        assertThat(MemberCodec.decode(member.name(), MemberCodec.encode(member), _ -> {}))
                .isEqualTo(member);
        assertThat(StatusCodec.encode(status).text())
                .isEqualTo(
                        "{\"optime\":0,\"current_site\":\"east\",\"tamada\":{\"synchronous_sites\":{\"b\":\"west\"}}}");
        assertThat(StatusCodec.decode(StatusCodec.encode(status))).isEqualTo(status);
    }
}
