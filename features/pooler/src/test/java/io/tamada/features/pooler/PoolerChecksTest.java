package io.tamada.features.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.Diagnosis;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PoolerChecksTest {

    private final Diagnosis diagnosis = new Diagnosis();

    private static MemberPooler pooler(String member, String version, String problem) {
        return new MemberPooler(
                Member.at(new MemberName(member), ""),
                PoolerAccess.READ_WRITE,
                new PoolStatus(
                        PoolStatus.PoolState.SERVING,
                        6432,
                        "a",
                        problem,
                        version,
                        List.of("raise max_connections"),
                        Map.of()));
    }

    @Test
    void aFailingPoolerFailsAndASharedWarningAppearsOnce() {
        PoolerChecks.check(
                List.of(pooler("a", "1.24", ""), pooler("b", "1.24", "no space")),
                Path.of("/srv/data"),
                diagnosis);
        assertThat(diagnosis.text())
                .contains(
                        "OK    a read-write pooler",
                        "FAIL  b read-write pooler: no space",
                        "log on b",
                        "/srv/data.tamada/pooler");
        assertThat(diagnosis.count(Diagnosis.Grade.WARN)).isOne();
    }

    @Test
    void releasesThatCannotWorkTogetherAreAWarning() {
        PoolerChecks.check(
                List.of(pooler("a", "1.18", ""), pooler("b", "1.24", "")), null, diagnosis);
        assertThat(diagnosis.text()).containsPattern("WARN .*install the same release");
    }
}
