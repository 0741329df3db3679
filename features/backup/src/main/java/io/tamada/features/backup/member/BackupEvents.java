package io.tamada.features.backup.member;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.catalog.RepositoryNumber;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the events of one repository.
public class BackupEvents {

    private static final Logger LOG = LoggerFactory.getLogger(BackupEvents.class);

    private final ClusterAccess cluster;
    private final RepositoryNumber number;

    public BackupEvents(ClusterAccess cluster, RepositoryNumber number) {
        this.cluster = cluster;
        this.number = number;
    }

    /// Logs an event, and adds it to the cluster's events.
    ///
    /// @param message one line without a secret.
    /// @param actor who has requested the work; empty if nobody has.
    public void record(EventKind kind, String message, String actor) {
        String text = number.labeled(message);
        if (kind.severity().equals("info")) {
            LOG.info("{}", text);
        } else {
            LOG.warn("{}", text);
        }
        cluster.record(kind, cluster.name(), text, actor);
    }
}
