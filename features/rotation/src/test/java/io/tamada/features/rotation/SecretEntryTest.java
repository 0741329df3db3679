package io.tamada.features.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.RotatedAccount;
import io.tamada.config.RotatedSecret;
import io.tamada.config.RotatedSecret.SecretPhase;
import io.tamada.config.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretEntryTest {

    private static final Secret OLD = new Secret("the previous cluster secret");
    private static final Secret NEW = new Secret("the next cluster secret");
    private static final Secret THIRD = new Secret("yet another cluster secret");
    private static final Instant NOW = Instant.ofEpochMilli(1000);
    private static final SecretEntry ANNOUNCED = SecretEntry.announced(0, OLD, NEW.reveal(), NOW);
    private static final SecretEntry SWITCHED = ANNOUNCED.inPhase(SecretPhase.SWITCHED, NOW);
    private static final SecretEntry RETIRED = SWITCHED.inPhase(SecretPhase.RETIRED, NOW);

    private static RotatedSecret follow(Secret configured, SecretEntry... entries) {
        RotatedSecret local = null;
        for (SecretEntry entry : entries) {
            local = Objects.requireNonNull(entry.copyFor(local, configured));
        }
        return Objects.requireNonNull(local);
    }

    @Test
    void eachPhaseSelectsTheSigningAndTheTrustedSecrets() {
        SecretEntry withdrawn = ANNOUNCED.inPhase(SecretPhase.WITHDRAWN, NOW);

        assertThat(follow(OLD, ANNOUNCED).trusted()).containsExactly(OLD, NEW);
        assertThat(follow(OLD, ANNOUNCED, SWITCHED).trusted()).containsExactly(NEW, OLD);
        assertThat(follow(OLD, ANNOUNCED, SWITCHED, RETIRED).trusted()).containsExactly(NEW);
        assertThat(follow(OLD, ANNOUNCED, withdrawn).trusted()).containsExactly(OLD);
        assertThat(follow(NEW, SWITCHED).trusted())
                .as("a node that joins")
                .containsExactly(NEW, OLD);
    }

    @Test
    void anEntryFromAnOldSnapshotTakesNoNodeBack() {
        RotatedSecret finished = follow(OLD, ANNOUNCED, SWITCHED, RETIRED);

        assertThat(SWITCHED.copyFor(finished, OLD)).isNull();
        assertThat(ANNOUNCED.copyFor(null, NEW)).isNull();
        assertThat(RETIRED.copyFor(null, THIRD)).isNull();
        assertThat(SecretEntry.latest(SWITCHED, finished)).isNull();
    }

    @Test
    void aNodeRestoresAnEntryThatEtcdHasLost() {
        assertThat(SecretEntry.latest(null, follow(OLD, ANNOUNCED))).isEqualTo(ANNOUNCED);
        assertThat(SecretEntry.latest(ANNOUNCED, follow(OLD, ANNOUNCED, SWITCHED)))
                .isEqualTo(SWITCHED);
        assertThat(SecretEntry.latest(SWITCHED, follow(OLD, ANNOUNCED))).isEqualTo(SWITCHED);
    }

    @Test
    void theCopyOverridesEveryEarlierSecretButNotOneThatTheOperatorChooses(@TempDir Path parent)
            throws IOException {
        Path data = parent.resolve("data");
        Files.createDirectory(parent.resolve("data.tamada"));
        SecretEntry again = SecretEntry.announced(RETIRED.generation(), NEW, THIRD.reveal(), NOW);
        SecretEntry switchedAgain = again.inPhase(SecretPhase.SWITCHED, NOW);
        var chosen = new Secret("a secret that the operator has chosen");

        follow(OLD, ANNOUNCED, SWITCHED, RETIRED, again, switchedAgain).write(data);

        assertThat(RotatedSecret.inEffect(data, OLD)).isEqualTo(THIRD);
        assertThat(RotatedSecret.inEffect(data, NEW)).isEqualTo(THIRD);
        assertThat(RotatedSecret.inEffect(data, chosen)).isEqualTo(chosen);
    }

    @Test
    void aDerivedPasswordStaysWhenTheNewSecretIsConfigured() {
        RotatedAccount api = RotatedAccount.API;
        Secret password = api.derivedFrom(OLD);
        ClusterPassword pinned =
                Objects.requireNonNull(RotationRules.pinned(api, password, OLD, NOW));
        var copy = Objects.requireNonNull(RotationRules.copied(api, pinned, null, password));

        var extended = RotationRules.overridingDerived(api, copy, List.of(OLD, NEW));

        assertThat(extended.password()).isEqualTo(password);
        assertThat(extended.overrides(api.derivedFrom(NEW))).isTrue();
        assertThat(RotationRules.pinned(api, new Secret("chosen"), OLD, NOW)).isNull();
    }
}
