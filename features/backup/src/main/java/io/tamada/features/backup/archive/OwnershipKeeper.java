package io.tamada.features.backup.archive;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.member.RepositoryOwnership;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.Repository;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this member's owner tokens current. On the leader, it also checks regularly that the
/// repository still belongs to this cluster, and replaces the token in it.
final class OwnershipKeeper {

    static final Duration TICK_INTERVAL = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(OwnershipKeeper.class);

    /// A clone that starts later than this after it was made has outdated tokens.
    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(30);

    /// A token is issued this long before it is written, so that the standbys have it even if the
    /// leader and etcd are lost together.
    private static final Duration NOTICE = Duration.ofSeconds(6);

    /// A standby reads the tokens at every second tick, which is well within the [#NOTICE].
    private static final Duration READ_INTERVAL = Duration.ofSeconds(3);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

    /// A change of any of these values requires a check at once.
    private record LeadingState(
            Repository repository, String clusterId, @Nullable RegionLink link) {}

    private final RepositoryConfig config;
    private final ClusterAccess cluster;
    private final TimeSource clock;
    private final LocalRepository localRepository;
    private final RepositoryOwnership ownership;
    private final ProfileWriter profile;

    private @Nullable LeadingState term;
    private Monotonic checkAt;
    private boolean isOwner;
    private Monotonic readAt;

    /// Null unless the latest attempt to read the tokens has succeeded.
    private @Nullable String lastClusterId;

    /// The token that is issued and not yet written.
    private @Nullable String pending;

    private volatile @Nullable String refusal;

    OwnershipKeeper(
            RepositoryConfig config,
            ClusterAccess cluster,
            TimeSource clock,
            LocalRepository localRepository,
            RepositoryOwnership ownership,
            ProfileWriter profile) {
        this.config = config;
        this.cluster = cluster;
        this.clock = clock;
        this.localRepository = localRepository;
        this.ownership = ownership;
        this.profile = profile;

        this.checkAt = clock.now();
        this.readAt = checkAt;
    }

    /// Returns why the latest check has found that this cluster may not write, or else null.
    @Nullable String refusal() {
        return refusal;
    }

    void tick() throws InterruptedException {
        Repository repository = config.settings().repository();
        if (repository == null) {
            begin(null);
            return;
        }
        try {
            String clusterId = clusterId();
            begin(
                    cluster.isPrimaryLeader()
                            ? new LeadingState(
                                    repository, clusterId, RegionLink.of(config.clusterConfig()))
                            : null);
            if (term != null) {
                lead(localRepository.pgBackRest());
            }
        } catch (BackupException failure) {
            // The status of archiving reports a repository that cannot be used.
            LOG.debug("The ownership of the repository is not renewed. {}", failure.reason());
        }
    }

    /// The leader issues the tokens itself, so it reads them only before a check.
    private String clusterId() throws BackupException {
        boolean isDue =
                cluster.isPrimaryLeader()
                        ? term == null || clock.now().isAtOrAfter(checkAt)
                        : clock.now().isAtOrAfter(readAt.plus(READ_INTERVAL));
        if (lastClusterId == null || isDue) {
            lastClusterId = null;
            readAt = clock.now();
            lastClusterId = ownership.tokens().synchronize().clusterId();
        }
        return lastClusterId;
    }

    private void begin(@Nullable LeadingState next) {
        if (!Objects.equals(term, next)) {
            term = next;
            checkAt = clock.now();
            isOwner = false;
            pending = null;
            refusal = null;
            profile.forget();
        }
    }

    private void lead(PgBackRest pgBackRest) throws BackupException, InterruptedException {
        if (clock.now().isAtOrAfter(checkAt)) {
            checkAt = clock.now().plus(RETRY_INTERVAL);
            isOwner = false;
            refusal = ownership.refusal(pgBackRest);
            if (refusal == null) {
                ownership.write(pgBackRest, nextToken(pgBackRest));
                pending = null;
                isOwner = true;
            }
            checkAt = clock.now().plus(RENEWAL_INTERVAL);
        } else if (isOwner && clock.now().plus(NOTICE).isAtOrAfter(checkAt)) {
            var _ = nextToken(pgBackRest);
        }
        if (isOwner) {
            profile.update(pgBackRest);
        }
    }

    private String nextToken(PgBackRest pgBackRest) throws BackupException {
        if (pending == null) {
            pending = ownership.tokens().issue(pgBackRest.config().repository().location(), false);
        }
        return pending;
    }
}
