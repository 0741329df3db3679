package io.tamada.features.rotation;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.config.RotatedSecret;
import io.tamada.config.RotatedSecret.SecretPhase;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.loop.Snapshot;
import io.tamada.dcs.secret.SecretCipher;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.ClusterEventRecorder;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepAction.ExecutionResult;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.node.EtcdTrust;
import io.tamada.node.NodeSecret;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.rest.api.AccessRole;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The operation `rotate-secret`. A step changes the entry in the secret store, and then waits
/// until every node has applied it. No node therefore presents a certificate that another node
/// does not trust.
final class SecretRotation implements OperationKind {

    private static final int SECRET_BYTES = 24;
    private static final String NOT_STARTED =
            "No rotation is in progress. To start one, run tamada rotate secret.";
    private static final String ALREADY_SWITCHED =
            "The nodes already use the new secret. Run tamada rotate secret --finish.";

    /// The state of the cluster from which a step decides.
    ///
    /// @param entry null if no rotation is in progress.
    /// @param isStored false if etcd has lost the entry, and this node has restored it from its
    ///     copy.
    private record RotationState(
            @Nullable SecretEntry entry, boolean isStored, MemberSecrets members) {}

    /// A write to the secret store.
    private interface StoreChange {
        void apply(DurableOperation operation) throws SecretStoreException;
    }

    /// @param change is applied if the check asks for execution.
    private record SecretMove(StepCheck check, StoreChange change) {
        static SecretMove of(StepCheck check) {
            return new SecretMove(check, _ -> {});
        }
    }

    private final FeatureContext context;
    private final ClusterSecretKeeper keeper;

    SecretRotation(FeatureContext context, ClusterSecretKeeper keeper) {
        this.context = context;
        this.keeper = keeper;
    }

    @Override
    public String name() {
        return SecretRotationPlan.KIND;
    }

    @Override
    public AccessRole role(JsonNode parameters) {
        return AccessRole.ADMIN;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return SecretRotationPlan.plan(parameters);
    }

    @Override
    public Map<String, StepAction> actions() {
        return Map.of(
                SecretRotationPlan.ANNOUNCE,
                        new SecretStep(this::announce, new SecretStep(this::undoAnnouncement)),
                SecretRotationPlan.CONFIRM, new SecretStep(this::confirm),
                SecretRotationPlan.SWITCH,
                        new SecretStep(state -> advance(state, SecretPhase.SWITCHED)),
                SecretRotationPlan.RETIRE,
                        new SecretStep(state -> advance(state, SecretPhase.RETIRED)),
                SecretRotationPlan.WITHDRAW, new SecretStep(this::withdraw),
                SecretRotationPlan.RESTART_ETCD, new SecretStep(this::restartEtcd),
                SecretRotationPlan.COMPLETE, new SecretStep(this::complete));
    }

    @Override
    public String summary(DurableOperation operation) {
        return SecretRotationPlan.of(operation).summary();
    }

    private SecretMove announce(RotationState state) {
        SecretEntry entry = state.entry();
        if (entry != null && entry.phase() == SecretPhase.ANNOUNCED) {
            return awaitNodes(state, entry);
        } else if (entry != null && entry.phase() != SecretPhase.WITHDRAWN) {
            return failure(ALREADY_SWITCHED);
        }
        ClusterView view = Objects.requireNonNull(context.snapshot()).view();
        if (view == null) {
            return SecretMove.of(StepCheck.waiting("etcd is not responding."));
        }
        String conflict =
                Dependencies.of(view)
                        .conflict(ClusterResource.SECRET, "The cluster cannot rotate its secret");
        String obstacle = conflict == null ? state.members().obstacle() : conflict;
        if (obstacle != null) {
            return failure(obstacle);
        }
        long before =
                state.members().statuses().values().stream()
                        .mapToLong(ClusterSecretStatus::generation)
                        .reduce(entry == null ? 0 : entry.generation(), Math::max);
        return store(
                "Generating a secret.",
                SecretEntry.announced(
                        before,
                        Objects.requireNonNull(context.clusterSecret()).current(),
                        HexFormat.of().formatHex(SecretCipher.randomBytes(SECRET_BYTES)),
                        Instant.now()));
    }

    /// The undo action does not wait for the nodes, because one that is down may be its cause.
    private SecretMove undoAnnouncement(RotationState state) {
        SecretEntry entry = state.entry();
        return entry != null && entry.phase() == SecretPhase.ANNOUNCED
                ? store(
                        "Withdrawing the new secret.",
                        entry.inPhase(SecretPhase.WITHDRAWN, Instant.now()))
                : SecretMove.of(StepCheck.done("The cluster secret is unchanged."));
    }

    private SecretMove confirm(RotationState state) {
        SecretEntry entry = state.entry();
        if (entry == null || entry.phase() == SecretPhase.WITHDRAWN) {
            return failure(NOT_STARTED);
        }
        String obstacle = state.members().obstacle();
        if (obstacle == null && entry.phase() == SecretPhase.ANNOUNCED) {
            obstacle = state.members().outdatedCaFiles();
        }
        return obstacle == null ? awaitNodes(state, entry) : failure(obstacle);
    }

    private SecretMove advance(RotationState state, SecretPhase phase) {
        SecretEntry entry = state.entry();
        if (entry == null || entry.phase() == SecretPhase.WITHDRAWN) {
            return failure(NOT_STARTED);
        } else if (entry.phase().compareTo(phase) >= 0) {
            return awaitNodes(state, entry);
        }
        // A node that has joined since the previous step must catch up first.
        String lag = state.members().lagBehind(entry);
        return lag == null
                ? store("Updating the secret store.", entry.inPhase(phase, Instant.now()))
                : SecretMove.of(StepCheck.waiting(lag));
    }

    private SecretMove withdraw(RotationState state) {
        SecretEntry entry = state.entry();
        if (entry == null) {
            return failure(NOT_STARTED);
        }
        String obstacle = state.members().obstacle();
        return switch (entry.phase()) {
            case ANNOUNCED -> obstacle == null ? undoAnnouncement(state) : failure(obstacle);
            case WITHDRAWN -> awaitNodes(state, entry);
            case SWITCHED, RETIRED -> failure(ALREADY_SWITCHED);
        };
    }

    private SecretMove restartEtcd(RotationState state) {
        SecretEntry entry = state.entry();
        return entry == null
                ? failure(NOT_STARTED)
                : new SecretMove(
                        state.members().restartCheck(entry),
                        _ -> keeper.store(entry.restarting(state.members().nextToRestart())));
    }

    private SecretMove complete(RotationState state) {
        SecretEntry entry = state.entry();
        if (entry == null) {
            return SecretMove.of(StepCheck.done("The secret store has a new key."));
        }
        return new SecretMove(
                StepCheck.execute("Replacing the key of the secret store."),
                operation -> {
                    keeper.complete();
                    ClusterEventRecorder recorder =
                            context.features().find(ClusterEventRecorder.class);
                    if (recorder != null && entry.phase() == SecretPhase.RETIRED) {
                        recorder.record(
                                EventKind.SECRET_ROTATED,
                                "",
                                "The cluster secret and the CA have been replaced.",
                                operation.actor());
                    }
                });
    }

    private SecretMove awaitNodes(RotationState state, SecretEntry entry) {
        if (!state.isStored()) {
            return store("Restoring the entry in the secret store.", entry);
        }
        String lag = state.members().lagBehind(entry);
        return SecretMove.of(
                lag == null ? StepCheck.done("All nodes are up to date.") : StepCheck.waiting(lag));
    }

    private SecretMove store(String message, SecretEntry entry) {
        return new SecretMove(StepCheck.execute(message), _ -> keeper.store(entry));
    }

    private static SecretMove failure(String reason) {
        return SecretMove.of(StepCheck.fail(reason));
    }

    private final class SecretStep implements StepAction {

        private final Function<RotationState, SecretMove> rule;
        private final StepAction undo;

        SecretStep(Function<RotationState, SecretMove> rule) {
            this(rule, NOTHING_TO_UNDO);
        }

        SecretStep(Function<RotationState, SecretMove> rule, StepAction undo) {
            this.rule = rule;
            this.undo = undo;
        }

        private SecretMove decide() {
            NodeSecret secret = context.clusterSecret();
            Snapshot snapshot = context.snapshot();
            ClusterView view = snapshot == null ? null : snapshot.view();
            if (secret == null) {
                return failure(
                        "%s has no cluster secret. To change the secret in tamada.secret_file, replace that file on every node."
                                .formatted(context.settings().name()));
            } else if (view == null) {
                return SecretMove.of(StepCheck.waiting("etcd is not responding."));
            }
            try {
                // The copy is read first. It could otherwise seem more recent than the entry.
                RotatedSecret local = secret.rotated();
                SecretEntry stored = keeper.read();
                SecretEntry entry = SecretEntry.latest(stored, local);
                EtcdTrust etcd = secret.etcd();
                MemberSecrets members =
                        MemberSecrets.ask(
                                context.http(), view, etcd == null ? List.of() : etcd.nodeNames());
                return rule.apply(new RotationState(entry, Objects.equals(entry, stored), members));
            } catch (SecretStoreException failure) {
                return SecretMove.of(StepCheck.waiting(String.valueOf(failure.getMessage())));
            }
        }

        @Override
        public StepCheck check(DurableOperation operation, OperationStep step) {
            return decide().check();
        }

        @Override
        public ExecutionResult execute(DurableOperation operation, OperationStep step) {
            SecretMove move = decide();
            try {
                if (move.check().finding() == StepCheck.StepFinding.EXECUTE) {
                    move.change().apply(operation);
                }
                return new ExecutionResult.Finished();
            } catch (SecretStoreException failure) {
                return new ExecutionResult.Unsuccessful(String.valueOf(failure.getMessage()));
            }
        }

        @Override
        public StepAction undo() {
            return undo;
        }
    }
}
