package io.tamada.features.backup.sheet;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecoverySheetTest {

    private static RecoverySheet sheet(boolean isContainer) {
        return new RecoverySheet(
                RepositoryNumber.FIRST,
                "my shop",
                new Repository(
                        "s3://backups/pg",
                        "s3.test:9000",
                        "eu-1",
                        "path",
                        "/etc/s3.pem",
                        "backup-1"),
                new RepositorySecrets("hush-key", "hush-secret", "hush it's"),
                "hush-cluster",
                "17",
                List.of("--port", "5433"),
                isContainer);
    }

    @Test
    void theSheetHasTheWholeCommandAndShowsSecretsOnlyOnRequest() {
        assertThat(sheet(false).text(false) + sheet(true).text(false) + sheet(false))
                .contains(
                        "PostgreSQL 17",
                        "The passphrase",
                        "The cluster secret",
                        "TAMADA_SECRET=...")
                .doesNotContain("hush");
        assertThat(sheet(false).text(true))
                .contains(
                        """
                          export TAMADA_SECRET=hush-cluster
                          export TAMADA_BACKUP_S3_KEY=hush-key
                          export TAMADA_BACKUP_S3_SECRET=hush-secret
                          export TAMADA_BACKUP_PASSPHRASE='hush it'\\''s'
                          tamada setup --cluster 'my shop' --restore-from s3://backups/pg --backup-to same --port 5433 \
                        --s3-region eu-1 --s3-uri-style path --s3-endpoint s3.test:9000 --s3-ca-file /etc/s3.pem
                        """);
    }

    @Test
    void containersAreRebuiltWithVariables() {
        assertThat(sheet(true).text(true))
                .contains(
                        "CLUSTER_SECRET=hush-cluster",
                        "RESTORE_FROM=s3://backups/pg",
                        "RESTORE_S3_URI_STYLE=path",
                        "RESTORE_S3_CA_FILE=/etc/s3.pem",
                        "tamada backup setup --to s3://backups/pg --take-over --s3-region eu-1");
    }
}
