package io.tamada.features.backup.setup;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.loop.Snapshot;
import io.tamada.dcs.secret.SecretStore;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.SecretStores;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.member.OperationStarter;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.features.operations.OperationsFeature;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.runtime.Deadline;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts the operation `backup-setup` on the leader for the [InitialBackupSettings], if the
/// cluster has never had that repository. It never restarts a server or replaces a user's command.
public final class AutomaticSetup {

    private static final Logger LOG = LoggerFactory.getLogger(AutomaticSetup.class);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);
    private static final Duration MIN_RETRY_DELAY = Duration.ofSeconds(10);
    private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(15);

    /// The standbys of a new cluster are not ready at first, which deserves no warning.
    private static final Duration QUIET_PERIOD = Duration.ofSeconds(30);

    private final FeatureContext context;
    private final RepositoryConfig config;
    private final RepositoryNumber number;
    private final OperationStarter starter;
    private @Nullable Thread worker;

    /// The latest configuration that has ruled the setup out, which need not be examined again.
    private @Nullable ClusterConfig declined;

    private volatile @Nullable String problem;

    public AutomaticSetup(
            FeatureContext context, RepositoryConfig config, OperationStarter starter) {
        this.context = context;
        this.config = config;
        this.number = config.number();
        this.starter = starter;
    }

    /// Called on the feature's thread for every snapshot, so it must return at once.
    public void observe(Snapshot snapshot) {
        InitialBackupSettings initial = initial();
        if (initial == null
                || (worker != null && worker.isAlive())
                || snapshot.config().equals(declined)
                || context.cluster().lastView().config() == null
                || !context.cluster().isPrimaryLeader()) {
            return;
        }
        if (InitialBackupSettings.appliesTo(number, snapshot.config())) {
            worker = context.threads().start(number.named("initial-setup"), () -> run(initial));
        } else {
            declined = snapshot.config();
        }
    }

    /// Whether this member still has to set the repository up.
    public boolean isPending() {
        return initial() != null
                && context.cluster().isPrimaryLeader()
                && !context.clusterConfig().equals(declined);
    }

    /// Returns why this member's attempts have not succeeded so far, or null if none has failed.
    public @Nullable String problem() {
        return problem;
    }

    /// Reports the [#problem] to `tamada doctor`.
    public void check(Diagnosis diagnosis) {
        String text = problem;
        if (text != null) {
            diagnosis.warn(
                    number.subject("backups"), "the automatic setup has not succeeded", text);
        }
    }

    private @Nullable InitialBackupSettings initial() {
        return InitialBackupSettings.of(number, context.settings().values());
    }

    /// A reload that changes the settings ends the attempts, and [#observe] begins new ones.
    private boolean isWanted(InitialBackupSettings initial) {
        return initial.equals(initial())
                && context.cluster().isPrimaryLeader()
                && context.cluster().lastView().config() != null
                && InitialBackupSettings.appliesTo(number, config.stored());
    }

    private void run(InitialBackupSettings initial) throws InterruptedException {
        try {
            repeatAttempts(initial);
        } finally {
            problem = null;
        }
    }

    private void repeatAttempts(InitialBackupSettings initial) throws InterruptedException {
        String location = initial.repository().location();
        Duration delay = MIN_RETRY_DELAY;
        while (awaitMembers(initial)) {
            try {
                Repository repository = withStoredSecrets(initial);
                if (isWanted(initial)) {
                    String id =
                            starter.start(
                                    BackupSetupOperation.KIND,
                                    BackupSetupRequest.of(repository, false, false),
                                    context.cluster().name());
                    LOG.info("Setting up backups to {} in operation {}", location, id);
                    awaitSuccess(id);
                    LOG.info("Backups to {} are set up", location);
                }
                return;
            } catch (BackupException failure) {
                problem =
                        "Backups to %s could not be set up. %s"
                                .formatted(location, failure.reason());
                LOG.warn(
                        "{} The next attempt follows in {} s. To stop the attempts, run tamada config edit -s {}=false.",
                        problem,
                        delay.toSeconds(),
                        number.key(InitialBackupSettings.AUTOMATIC_SETUP.key()));
            }
            sleepWhileWanted(initial, delay);
            delay = Collections.min(List.of(delay.multipliedBy(2), MAX_RETRY_DELAY));
        }
    }

    /// Returns false if the setup is no longer wanted.
    private boolean awaitMembers(InitialBackupSettings initial) throws InterruptedException {
        Deadline quietUntil = Deadline.after(QUIET_PERIOD, context.clock());
        String logged = "";
        while (isWanted(initial)) {
            String obstacle = obstacle(initial);
            if (obstacle == null) {
                return true;
            }
            if (!obstacle.equals(logged) && quietUntil.hasPassed()) {
                problem =
                        "Backups to %s are not set up yet. %s"
                                .formatted(initial.repository().location(), obstacle);
                LOG.warn("{}", problem);
                logged = obstacle;
            }
            Thread.sleep(logged.isEmpty() ? POLL_INTERVAL : MIN_RETRY_DELAY);
        }
        return false;
    }

    private @Nullable String obstacle(InitialBackupSettings initial) {
        try {
            List<MemberReadiness> members = BackupSetupOperation.readiness(context.cluster());
            String active = operations().operationReplacing(ClusterResource.REPOSITORY);
            return active == null
                    ? initial.obstacle(number, members)
                    : "Operation %s is still active.".formatted(active);
        } catch (UnavailableException failure) {
            return failure.getMessage();
        } catch (ProblemException failure) {
            return "A request to etcd has failed: " + failure.problem().detail();
        }
    }

    private Repository withStoredSecrets(InitialBackupSettings initial) throws BackupException {
        if (initial.secrets().equals(RepositorySecrets.NONE)) {
            return initial.repository();
        }
        try {
            SecretStore store = SecretStores.ofAgent(context);
            // A concurrent `tamada backup setup` may have just added an entry, which must stay.
            String prefix = number.named(RepositorySecrets.NAME_PREFIX) + "initial-";
            String name = prefix + UUID.randomUUID();
            store.removeIf(other -> other.startsWith(prefix));
            store.put(name, initial.secrets().encode());
            return initial.repository().withCredentials(name);
        } catch (SecretStoreException failure) {
            throw new BackupException(String.valueOf(failure.getMessage()));
        }
    }

    /// The operation names the repository in the configuration before it has finished, and may
    /// remove it again. The steps of the operation have timeouts, which limit this wait.
    private void awaitSuccess(String id) throws BackupException, InterruptedException {
        while (true) {
            Thread.sleep(POLL_INTERVAL);
            DurableOperation stored;
            try {
                stored = operations().find(id);
            } catch (ProblemException _) {
                continue;
            }
            if (stored == null) {
                throw new BackupException("The record of operation %s is gone.".formatted(id));
            } else if (stored.state() == OperationState.SUCCEEDED) {
                return;
            } else if (stored.state().isFinished()) {
                throw new BackupException(stored.result());
            }
        }
    }

    private void sleepWhileWanted(InitialBackupSettings initial, Duration delay)
            throws InterruptedException {
        Deadline end = Deadline.after(delay, context.clock());
        // The configuration may still name the repository of the attempt that has just been undone.
        do {
            Thread.sleep(POLL_INTERVAL);
        } while (!end.hasPassed() && isWanted(initial));
    }

    private OperationsFeature operations() {
        return context.features().get(OperationsFeature.class);
    }
}
