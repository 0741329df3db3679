package io.tamada.features.backup.clone;

import io.tamada.core.cluster.EventKind;
import io.tamada.core.member.Member;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.clone.CloneRules.UseBackup;
import io.tamada.features.backup.clone.CloneRules.UseBaseBackup;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.postgres.copy.CloneFacts;
import io.tamada.postgres.copy.CloneRepository;
import java.io.IOException;
import java.time.Duration;

/// Offers the cluster's repository to a member that is about to be cloned.
public final class StandbyCloner implements CloneRepository {

    private static final Duration CATALOG_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /// A clone that keeps failing is announced again after this time.
    private static final Duration REPEAT_INTERVAL = Duration.ofMinutes(1);

    private final BackupServices services;
    private String announced = "";
    private Monotonic repeatAt;

    public StandbyCloner(BackupServices services) {
        this.services = services;
        this.repeatAt = services.now();
    }

    @Override
    public boolean exists() throws IOException, InterruptedException {
        Repository repository = BackupSettings.of(services.cluster().view().config()).repository();
        // A new member begins to clone in the cycle in which it first reads the configuration.
        Monotonic deadline = services.now().plus(SNAPSHOT_TIMEOUT);
        while (repository != null
                && services.settings().repository() == null
                && services.now().isBefore(deadline)) {
            Thread.sleep(POLL_INTERVAL);
        }
        return repository != null;
    }

    @Override
    public CloneChoice choose(CloneFacts facts) throws IOException, InterruptedException {
        CloneMethod method =
                ClusterConfigCodec.values(services.clusterConfig()).get(CloneMethod.SETTING);
        String certain = CloneRules.withoutCatalog(method, facts.databaseBytes());
        if (certain != null) {
            return new CloneChoice(null, certain);
        }
        Member leader = services.cluster().view().leaderMember();
        if (leader == null || !facts.upstream().timeline().equals(leader.timeline())) {
            return new CloneChoice(null, "the upstream server is not on the leader's timeline");
        }
        try {
            return switch (CloneRules.choose(method, facts, ownCatalog(services))) {
                case UseBaseBackup(String reason) -> new CloneChoice(null, reason);
                case UseBackup use ->
                        new CloneChoice(BackupRestore.of(services, use), use.reason());
            };
        } catch (BackupException failure) {
            return new CloneChoice(null, "the repository cannot be used: " + failure.reason());
        }
    }

    /// Reads the repository, which must belong to this cluster. A copy of the cluster has the same
    /// system identifier, and may have taken the repository over.
    static Catalog ownCatalog(BackupServices services)
            throws BackupException, InterruptedException {
        requireOwner(services);
        return services.catalogs()
                .get(Duration.ZERO, CATALOG_TIMEOUT)
                .require("The repository is not responding.");
    }

    static void requireOwner(BackupServices services) throws BackupException, InterruptedException {
        if (!services.ownership().isOwner(services.pgBackRest())) {
            throw new BackupException("The repository does not name this cluster as its owner.");
        }
    }

    @Override
    public synchronized void announce(String text) {
        if (!text.equals(announced) || services.now().isAtOrAfter(repeatAt)) {
            announced = text;
            repeatAt = services.now().plus(REPEAT_INTERVAL);
            services.event(EventKind.CLONE_STARTED, text, "");
        }
    }
}
