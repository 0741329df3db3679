package io.tamada.features.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.Secret;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepCheck.StepFinding;
import java.time.Instant;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberSecretsTest {

    private static final SecretEntry ENTRY =
            SecretEntry.announced(6, new Secret("previous"), "next", Instant.EPOCH);

    /// @param states one word for each of db1, db2 and db3.
    private static MemberSecrets members(String states) {
        var members = new MemberSecrets(new TreeMap<>(), new TreeSet<>(), new TreeSet<>());
        int number = 0;
        for (String state : states.split(" ", -1)) {
            String name = "db" + ++number;
            switch (state) {
                case "down" -> members.absent().add(name);
                case "old-release" -> members.unsupported().add(name);
                default ->
                        members.statuses()
                                .put(
                                        name,
                                        new ClusterSecretStatus(
                                                true,
                                                ENTRY.generation()
                                                        - (state.equals("behind") ? 1 : 0),
                                                "announced",
                                                state.equals("unknown") ? null : state,
                                                null,
                                                null));
            }
        }
        return members;
    }

    @ParameterizedTest
    @CsvSource({
        "outdated outdated outdated,    , EXECUTE, db1",
        "outdated outdated outdated, db2, WAIT,    db2",
        "unavailable outdated none,  db1, WAIT,    db1",
        "current outdated outdated,  db1, EXECUTE, db2",
        "current outdated unavailable, db1, WAIT,  db3",
        "current outdated unknown,   db1, WAIT,    db3",
        "current outdated down,      db1, WAIT,    db3",
        "current outdated behind,    db1, WAIT,    db3",
        "outdated current old-release,  , WAIT,    db3",
        "outdated current,           db3, EXECUTE, db1",
        "current none current,       db3, DONE,    restart"
    })
    void oneEtcdMemberIsRestartedAtATimeAndOnlyWhileAllOthersAreAvailable(
            String states, @Nullable String turn, StepFinding finding, String named) {
        MemberSecrets members = members(states);

        StepCheck check = members.restartCheck(turn == null ? ENTRY : ENTRY.restarting(turn));

        assertThat(check.finding()).isEqualTo(finding);
        assertThat(check.message()).contains(named);
        if (finding == StepFinding.EXECUTE) {
            assertThat(members.nextToRestart()).isEqualTo(named);
        }
    }
}
