package io.tamada.agent.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberProfile;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.MemberTags;
import io.tamada.core.port.ClusterStore.ReadResult;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NameCheckTest {

    private static ReadResult with(String... members) {
        List<Member> all = List.of(members).stream().map(NameCheckTest::member).toList();
        return new ReadResult.View(ClusterView.EMPTY.withMembers(all), false, false);
    }

    private static Member member(String name) {
        return Member.at(new MemberName(name), "http://10.0.0.1:8008/patroni")
                .with()
                .connUrl("postgres://10.0.0.1:5432/postgres")
                .state(MemberState.RUNNING)
                .role(MemberRole.REPLICA)
                .version("4.1.0")
                .build();
    }

    private static NameCheck guarded(String self, boolean hasData, String... members) {
        MemberProfile profile =
                new MemberProfile(
                        new MemberName(self),
                        "postgres://10.0.0.2:5432/postgres",
                        "http://10.0.0.2:8008/patroni",
                        "id",
                        "4.1.0",
                        MemberTags.NONE);
        NameCheck name = new NameCheck(profile, (_, _) -> List.of(), () -> hasData);
        ReadResult _ = name.checked(with(members));
        return name;
    }

    @ParameterizedTest
    @CsvSource({"db-2,db_2", "db.2,db-2", "DB-2,db-2"})
    void aNewMemberWhoseSlotIsAnothersIsToldOfBothNames(String self, String other) {
        NameCheck name = guarded(self, false, "db-1", other);
        assertThat(name.taken()).contains("'" + self + "'", "'" + other + "'", "'db_2'");
        assertThat(name.checked(with())).isInstanceOf(ReadResult.Unreachable.class);
    }

    @Test
    void aMemberThatHasDataMayLeadAndIsNotKeptOut() {
        assertThat(guarded("db-2", true, "db_2").taken()).isNull();
    }

    @Test
    void namesWithSlotsOfTheirOwnAreFree() {
        assertThat(guarded("db-2", false, "db-1", "db-22").taken()).isNull();
    }
}
