package io.tamada.features.backup.clone;

import io.tamada.core.cluster.EventKind;
import io.tamada.core.member.Member;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.clone.CloneRules.UseBackup;
import io.tamada.features.backup.clone.CloneRules.UseBaseBackup;
import io.tamada.features.backup.member.BackupEvents;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.copy.CloneFacts;
import io.tamada.postgres.copy.CloneRepository;
import java.io.IOException;
import java.time.Duration;

/// Offers the cluster's repository to a member that is about to be cloned.
public final class StandbyCloner implements CloneRepository {

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /// A clone that keeps failing is announced again after this time.
    private static final Duration REPEAT_INTERVAL = Duration.ofMinutes(1);

    private final RepositoryConfig config;
    private final ClusterAccess cluster;
    private final TimeSource clock;
    private final OwnedRepository source;
    private final BackupEvents events;
    private String announced = "";
    private Monotonic repeatAt;

    public StandbyCloner(
            RepositoryConfig config,
            ClusterAccess cluster,
            TimeSource clock,
            OwnedRepository source,
            BackupEvents events) {
        this.config = config;
        this.cluster = cluster;
        this.clock = clock;
        this.source = source;
        this.events = events;
        this.repeatAt = clock.now();
    }

    @Override
    public boolean exists() throws IOException, InterruptedException {
        Repository repository = BackupSettings.of(cluster.view().config()).repository();
        // A new member begins to clone in the cycle in which it first reads the configuration.
        Deadline deadline = Deadline.after(SNAPSHOT_TIMEOUT, clock);
        while (repository != null
                && config.settings().repository() == null
                && !deadline.hasPassed()) {
            Thread.sleep(POLL_INTERVAL);
        }
        return repository != null;
    }

    @Override
    public CloneChoice choose(CloneFacts facts) throws IOException, InterruptedException {
        CloneMethod method =
                ClusterConfigCodec.values(config.clusterConfig()).get(CloneMethod.SETTING);
        String certain = CloneRules.withoutCatalog(method, facts.databaseBytes());
        if (certain != null) {
            return new CloneChoice(null, certain);
        }
        Member leader = cluster.view().leaderMember();
        if (leader == null || !facts.upstream().timeline().equals(leader.timeline())) {
            return new CloneChoice(null, "the upstream server is not on the leader's timeline");
        }
        try {
            return switch (CloneRules.choose(method, facts, source.catalog())) {
                case UseBaseBackup(String reason) -> new CloneChoice(null, reason);
                case UseBackup use -> new CloneChoice(source.restoreOf(use), use.reason());
            };
        } catch (BackupException failure) {
            return new CloneChoice(null, "the repository cannot be used: " + failure.reason());
        }
    }

    @Override
    public synchronized void announce(String text) {
        if (!text.equals(announced) || clock.now().isAtOrAfter(repeatAt)) {
            announced = text;
            repeatAt = clock.now().plus(REPEAT_INTERVAL);
            events.record(EventKind.CLONE_STARTED, text, "");
        }
    }
}
