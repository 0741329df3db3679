package io.tamada.platform.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class CleanEnvironmentTest {

    @Test
    void childrenInheritNothingThatMisleadsThem() {
        Map<String, String> clean =
                CleanEnvironment.of(
                        Map.of(
                                "PGPASSWORD", "secret",
                                "PGHOST", "elsewhere",
                                "PATRONI_SUPERUSER_PASSWORD", "secret",
                                "PGBACKREST_REPO1_S3_KEY", "needed",
                                "HOME", "/nonexistent",
                                "LANG", "C.UTF-8"));
        assertThat(clean)
                .containsEntry("LANG", "C.UTF-8")
                .containsEntry("PGBACKREST_REPO1_S3_KEY", "needed")
                .containsKey("PATH")
                .doesNotContainKeys("PGPASSWORD", "PGHOST", "PATRONI_SUPERUSER_PASSWORD");
        assertThat(clean.get("HOME")).isNotEqualTo("/nonexistent");
    }

    @Test
    void childrenDoNotInheritTheSecretsOfTheBackupRepository() {
        assertThat(
                        CleanEnvironment.of(
                                Map.of(
                                        "TAMADA_BACKUP_S3_KEY", "hush",
                                        "TAMADA_BACKUP_S3_SECRET", "hush",
                                        "TAMADA_BACKUP_PASSPHRASE", "hush")))
                .doesNotContainValue("hush");
    }

    /// initdb sorts text by it for good.
    @Test
    void childrenHaveTheUsersLocaleAndNotThatOfTheVirtualMachine() {
        assertThat(CleanEnvironment.of(Map.of("TAMADA_LC_ALL", "C", "LC_ALL", "C.UTF-8")))
                .containsEntry("LC_ALL", "C")
                .doesNotContainKey("TAMADA_LC_ALL");
        assertThat(CleanEnvironment.of(Map.of("TAMADA_LC_ALL", "", "LC_ALL", "C.UTF-8")))
                .doesNotContainKey("LC_ALL");
    }

    @Test
    void restoreSecretsAreRemovedOnlyWhenTheAgentUsesThem() {
        assertThat(CleanEnvironment.of(Map.of("RESTORE_PASSPHRASE", "p")))
                .containsKey("RESTORE_PASSPHRASE");
        assertThat(CleanEnvironment.of(Map.of("RESTORE_PASSPHRASE", "p", "RESTORE_FROM", "/mnt")))
                .doesNotContainKey("RESTORE_PASSPHRASE");
    }
}
