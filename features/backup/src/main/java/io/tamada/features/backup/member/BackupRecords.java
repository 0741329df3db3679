package io.tamada.features.backup.member;

import io.tamada.dcs.kv.Bytes;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.EtcdRecord;
import io.tamada.features.backup.catalog.RepositoryNumber;

/// Locates the small records about one repository in etcd, such as the result of the latest test
/// restore. Their keys are outside the cluster's prefix, so the HA loop does not read them.
public record BackupRecords(ClusterAccess cluster, RepositoryNumber number) {

    public <T> EtcdRecord<T> of(String name, Class<T> type) {
        return new EtcdRecord<>(
                cluster,
                Bytes.utf8(cluster.keys().backupRecords.text() + number.named(name)),
                type);
    }

    BackupRecords forRepository(RepositoryNumber other) {
        return new BackupRecords(cluster, other);
    }
}
