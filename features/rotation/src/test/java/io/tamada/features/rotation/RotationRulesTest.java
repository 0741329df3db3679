package io.tamada.features.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.RotatedAccount;
import io.tamada.config.RotatedPasswords.RotatedPassword;
import io.tamada.config.Secret;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RotationRulesTest {

    private static final Instant NOW = Instant.parse("2027-01-31T14:30:00Z");
    private static final Secret OLD = new Secret("old");
    private static final Secret NEW = new Secret("new");
    private static final ClusterPassword ANNOUNCED =
            RotationRules.announced(null, "old", "new", "1", NOW);
    private static final ClusterPassword SWITCHED = RotationRules.switched(ANNOUNCED, NOW);

    private static RotatedPassword copy(
            RotatedAccount account,
            ClusterPassword stored,
            @Nullable RotatedPassword local,
            Secret effective) {
        return Objects.requireNonNull(RotationRules.copied(account, stored, local, effective));
    }

    @Test
    void membersInNeighboringPhasesAcceptEachOthersApiPassword() {
        RotatedPassword announced = copy(RotatedAccount.API, ANNOUNCED, null, OLD);
        RotatedPassword switched = copy(RotatedAccount.API, SWITCHED, announced, OLD);
        RotatedPassword settled =
                copy(
                        RotatedAccount.API,
                        RotationRules.settled(RotatedAccount.API, SWITCHED, NOW),
                        switched,
                        NEW);

        assertThat(Stream.of(announced, switched, settled))
                .map(it -> Arrays.asList(it.password(), it.other()))
                .containsExactly(List.of(OLD, NEW), List.of(NEW, OLD), Arrays.asList(NEW, null));
        assertThat(settled.overrides(OLD)).isTrue();
        assertThat(settled.overrides(new Secret("typed into the file"))).isFalse();
    }

    @Test
    void aCanceledRotationLeavesOnlyThePresentPassword() {
        ClusterPassword withdrawn = RotationRules.settled(RotatedAccount.SUPERUSER, ANNOUNCED, NOW);
        assertThat(withdrawn.password()).isEqualTo("old");
        assertThat(withdrawn.other()).isNull();
        assertThat(withdrawn.changedAt()).isNull();
    }

    @Test
    void aMemberThatHasMissedRotationsKeepsItsLastPasswordOnlyForItsOwnServer() {
        ClusterPassword later =
                RotationRules.switched(
                        RotationRules.announced(SWITCHED, "new", "newer", "2", NOW), NOW);
        assertThat(copy(RotatedAccount.SUPERUSER, later, null, OLD).other()).isEqualTo(OLD);
        ClusterPassword settled = RotationRules.settled(RotatedAccount.API, later, NOW);
        assertThat(copy(RotatedAccount.API, settled, null, OLD).other()).isNull();
    }

    @Test
    void anEntryFromAnOldSnapshotOfEtcdIsIgnoredAndReplacedByTheLeader() {
        RotatedPassword local = copy(RotatedAccount.REPLICATION, SWITCHED, null, OLD);
        assertThat(RotationRules.copied(RotatedAccount.REPLICATION, ANNOUNCED, local, NEW))
                .isNull();
        assertThat(RotationRules.published(RotatedAccount.API, SWITCHED, local, NEW, NOW)).isNull();

        for (ClusterPassword lost : Arrays.asList(ANNOUNCED, null)) {
            ClusterPassword published =
                    Objects.requireNonNull(
                            RotationRules.published(
                                    RotatedAccount.API, lost, local, NEW, Instant.EPOCH));
            assertThat(published.password()).isEqualTo("new");
            assertThat(published.generation()).isGreaterThan(local.generation());
        }
    }

    @Test
    void aNewPasswordInTheLeadersFileIsPublishedUnlessTheLeaderIsBehind() {
        var typed = new Secret("typed");
        RotatedPassword current = copy(RotatedAccount.API, SWITCHED, null, OLD);
        assertThat(
                        Objects.requireNonNull(
                                        RotationRules.published(
                                                RotatedAccount.API, SWITCHED, current, typed, NOW))
                                .password())
                .isEqualTo("typed");
        assertThat(RotationRules.published(RotatedAccount.API, SWITCHED, current, OLD, NOW))
                .as("a reload is pending")
                .isNull();
        assertThat(
                        RotationRules.published(
                                RotatedAccount.API,
                                SWITCHED,
                                copy(RotatedAccount.API, ANNOUNCED, null, OLD),
                                typed,
                                NOW))
                .isNull();
        assertThat(RotationRules.published(RotatedAccount.API, SWITCHED, null, typed, NOW))
                .isNull();
    }

    @Test
    void aPasswordIsDueWhenItIsOldOrHasNeverBeenRotated() {
        Duration month = Duration.ofDays(30);
        assertThat(RotationRules.isDue(null, Duration.ZERO, NOW)).isFalse();
        assertThat(RotationRules.isDue(null, month, NOW)).isTrue();
        assertThat(RotationRules.isDue(ANNOUNCED, month, NOW)).isTrue();
        assertThat(RotationRules.isDue(SWITCHED, month, NOW.plus(month).minusSeconds(1))).isFalse();
        assertThat(RotationRules.isDue(SWITCHED, month, NOW.plus(month))).isTrue();
    }
}
