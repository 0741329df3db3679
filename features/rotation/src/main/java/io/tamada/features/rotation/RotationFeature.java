package io.tamada.features.rotation;

import io.tamada.config.AgentSettings;
import io.tamada.config.RotatedAccount;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.OnDemandWorker;
import io.tamada.features.api.PrimaryTerm;
import io.tamada.features.api.SecretStores;
import io.tamada.features.operations.OperationKindSource;
import io.tamada.features.operations.OperationsFeature;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.platform.settings.SettingValues;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies rotated passwords and the rotated cluster secret on every member, and starts scheduled
/// rotations on the leader. It also wraps the secret store again when the secret has changed.
final class RotationFeature
        implements Feature, SecretStores.SecretStoreListener, OperationKindSource {

    private static final Logger LOG = LoggerFactory.getLogger(RotationFeature.class);

    /// A rotation notifies the members itself. This interval matters only if the operator has
    /// changed a password in the leader's file.
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
    private static final Duration SCHEDULE_RETRY_INTERVAL = Duration.ofHours(1);

    /// Any client can ask for a refresh, which must not let it flood etcd.
    private static final Duration MIN_INTERVAL = Duration.ofMillis(100);

    private final FeatureContext context;
    private final PrimaryTerm term = new PrimaryTerm();
    private final PasswordKeeper keeper;
    private final ClusterSecretKeeper clusterSecret;
    private final OnDemandWorker worker;
    private final SecretStoreKeeper secretStore;
    private final Map<RotatedAccount, Monotonic> nextAttempts = new EnumMap<>(RotatedAccount.class);
    private int failures;
    private volatile @Nullable ClusterConfig config;
    private @Nullable AgentSettings settings;
    private volatile Duration interval = Duration.ZERO;
    private volatile List<String> scheduled = List.of();

    RotationFeature(FeatureContext context) {
        this.context = context;
        this.keeper = new PasswordKeeper(context, term::isActive);
        this.clusterSecret = new ClusterSecretKeeper(context);
        this.worker = new OnDemandWorker(context.threads(), "passwords", this::pass);
        this.secretStore = new SecretStoreKeeper(context, term::isActive);
    }

    @Override
    public List<OperationKind> kinds() {
        return List.of(
                new RotationOperation(context, keeper, term::isActive),
                new SecretRotation(context, clusterSecret));
    }

    ClusterSecretStatus clusterSecret(boolean refresh) {
        if (refresh) {
            worker.wake();
        }
        return clusterSecret.status();
    }

    PasswordStatus passwords(boolean refresh) {
        if (refresh) {
            worker.wake();
        }
        return keeper.status();
    }

    /// A member that was cut off during a rotation learns of it from the keys of the operation.
    @Override
    public void start() {
        var keys = context.cluster().keys();
        context.onEtcdConnected(_ -> worker.wake());
        context.onKeyChange(keys.activeOperations, worker::wake);
    }

    @Override
    public void observe(Snapshot snapshot) {
        boolean hasChanged = term.observe(snapshot);
        if (hasChanged) {
            keeper.termChanged();
        }
        secretStore.startIfUsed();
        if (!snapshot.config().equals(config)) {
            config = snapshot.config();
            SettingValues values = ClusterConfigCodec.values(config);
            interval = values.get(RotationProvider.INTERVAL);
            scheduled = values.get(RotationProvider.ACCOUNTS);
            hasChanged = true;
        }
        hasChanged |= !context.settings().equals(settings);
        settings = context.settings();
        if (hasChanged && (keeper.isUsed() || !interval.isZero())) {
            worker.wake();
        }
    }

    @Override
    public void secretStoreIsUsed() {
        secretStore.start();
    }

    @Override
    public Duration observationInterval() {
        return UNTIL_CHANGE;
    }

    private @Nullable Duration pass() throws InterruptedException {
        if (!SecretStores.isConfigured(context.settings())) {
            return null;
        }
        boolean isSecretCurrent = clusterSecret.synchronize();
        boolean isCurrent = keeper.synchronize() && isSecretCurrent;
        if (isCurrent && term.isActive() && !interval.isZero()) {
            startDueRotation();
        }
        Thread.sleep(MIN_INTERVAL);
        if (!isCurrent) {
            // Trying a wrong cluster secret takes seconds of processor time.
            failures++;
            return Collections.min(List.of(RETRY_INTERVAL.multipliedBy(failures), INTERVAL));
        }
        failures = 0;
        return keeper.isUsed() || !interval.isZero() ? INTERVAL : null;
    }

    private void startDueRotation() {
        Monotonic now = context.clock().now();
        Snapshot snapshot = context.snapshot();
        ClusterView view = snapshot == null ? null : snapshot.view();
        if (snapshot == null || view == null || snapshot.config().pause()) {
            return;
        }
        try {
            for (String label : scheduled) {
                RotatedAccount account = Objects.requireNonNull(RotationOperation.account(label));
                if (RotationOperation.conflict(account, view) == null
                        && now.isAtOrAfter(nextAttempts.getOrDefault(account, now))
                        && RotationRules.isDue(
                                keeper.read().get(account), interval, Instant.now())) {
                    String id =
                            context.features()
                                    .get(OperationsFeature.class)
                                    .submit(
                                            RotationOperation.KIND,
                                            RotationOperation.parameters(account),
                                            "schedule");
                    nextAttempts.put(account, now.plus(SCHEDULE_RETRY_INTERVAL));
                    LOG.info("Started operation {} to rotate the {} password", id, label);
                    return;
                }
            }
        } catch (SecretStoreException | ProblemException failure) {
            // Another operation is active, or etcd is unreachable. The rotation stays due.
            LOG.debug("No password is rotated: {}", failure.getMessage());
        }
    }

    @Override
    public void check(Diagnosis diagnosis) {
        clusterSecret.check(diagnosis);
        String problem = keeper.status().problem();
        if (problem != null && keeper.isUsed()) {
            diagnosis.warn("passwords", "this member may lack a rotated password", problem);
        } else if (!interval.isZero() && !SecretStores.isConfigured(context.settings())) {
            diagnosis.warn(
                    "passwords",
                    "no password is rotated, because this member has no cluster secret",
                    "set tamada.secret_file");
        } else if (!interval.isZero() && term.isActive()) {
            checkSchedule(diagnosis);
        }
    }

    private void checkSchedule(Diagnosis diagnosis) {
        Snapshot snapshot = context.snapshot();
        ClusterView view = snapshot == null ? null : snapshot.view();
        for (String label : scheduled) {
            RotatedAccount account = Objects.requireNonNull(RotationOperation.account(label));
            String conflict = view == null ? null : RotationOperation.conflict(account, view);
            if (conflict != null) {
                diagnosis.warn(
                        "passwords",
                        "the %s password is not rotated on schedule".formatted(label),
                        conflict);
            }
        }
    }
}
