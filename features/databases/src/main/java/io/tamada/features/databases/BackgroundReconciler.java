package io.tamada.features.databases;

import io.tamada.core.cluster.Initialization;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.api.OnDemandWorker;
import io.tamada.features.databases.catalog.DatabaseCatalog;
import io.tamada.features.databases.change.ChangeSession;
import io.tamada.features.databases.change.CredentialChanges;
import io.tamada.features.databases.change.DatabaseReconciliation;
import io.tamada.features.databases.report.SharedOwner;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the [DatabaseReconciliation] while this member is the primary. In a cluster that does not
/// use the feature, its thread ends after one query.
final class BackgroundReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(BackgroundReconciler.class);

    /// A server that has just been promoted has more urgent work.
    private static final Duration START_DELAY = Duration.ofSeconds(2);

    private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);
    private static final Duration BOOTSTRAP_POLL_INTERVAL = Duration.ofSeconds(1);

    private final AgentPrimarySite site;
    private final LeaderService service;
    private final OnDemandWorker worker;

    /// Null unless this member is the primary.
    private volatile @Nullable DatabaseReconciliation term;

    private volatile Map<String, String> problems = Map.of();
    private volatile List<SharedOwner> sharedOwners = List.of();
    private volatile List<String> unfinishedImports = List.of();
    private volatile boolean isUsed;
    private volatile boolean isNewTerm;

    BackgroundReconciler(FeatureThreads threads, AgentPrimarySite site, LeaderService service) {
        this.worker = new OnDemandWorker(threads, "reconcile", this::pass);
        this.site = site;
        this.service = service;
    }

    void beginTerm() {
        isNewTerm = true;
        term = new DatabaseReconciliation();
        wake();
    }

    void endTerm() {
        term = null;
        problems = Map.of();
        sharedOwners = List.of();
        unfinishedImports = List.of();
    }

    @Nullable DatabaseReconciliation term() {
        return term;
    }

    /// Whether the catalog exists or databases are declared.
    boolean isUsed() {
        return isUsed;
    }

    /// Returns what has failed in the last pass, by the name of the database.
    Map<String, String> problems() {
        return problems;
    }

    List<SharedOwner> sharedOwners() {
        return sharedOwners;
    }

    List<String> unfinishedImports() {
        return unfinishedImports;
    }

    void wake() {
        if (term != null) {
            worker.wake();
        }
    }

    /// Returns when the next pass is due, or null if none is.
    private @Nullable Duration pass() throws InterruptedException {
        if (isNewTerm) {
            isNewTerm = false;
            Thread.sleep(START_DELAY);
        }
        DatabaseReconciliation current = term;
        if (current == null || site.config().pause() || site.changeover().target() != null) {
            return null;
        }
        // The bootstrap lets every login that exists at its end connect to the first database.
        if (site.view().initialization() instanceof Initialization.InProgress) {
            return BOOTSTRAP_POLL_INTERVAL;
        }
        try {
            DatabaseReconciliation.PassResult result = current.run(site, this::change);
            isUsed = result.next() != null;
            report(result.problems());
            if (isUsed) {
                sharedOwners =
                        change(session -> {
                            if (site.isDedicatedOriginal()) {
                                new CredentialChanges(session).claimUnmarked();
                            }
                            session.cipher().refreshCopies();
                            unfinishedImports = DatabaseReconciliation.unfinishedImports(session);
                            return SharedOwner.findAmong(session.sql(), session.catalog().all());
                        });
            }
            return result.next();
        } catch (ProblemException failure) {
            if (isUsed || !site.settings().declared().isEmpty()) {
                report(Map.of(DatabaseCatalog.DATABASE, failure.problem().detail()));
            } else if (failure.problem().status() != 503) {
                // A cluster that has no database postgres, for example, has no catalog either.
                return null;
            }
            return RETRY_INTERVAL;
        }
    }

    private <T> T change(ChangeSession.SessionWork<T> work) {
        return service.change("", work);
    }

    private void report(Map<String, String> found) {
        found.forEach((database, problem) -> {
            if (!problem.equals(problems.get(database))) {
                LOG.warn("The database {} needs attention. {}", database, problem);
            }
        });
        problems = found;
    }
}
