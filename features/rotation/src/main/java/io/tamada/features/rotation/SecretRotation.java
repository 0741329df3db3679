package io.tamada.features.rotation;

import io.tamada.config.RotatedSecret.SecretPhase;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.dcs.secret.SecretCipher;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.operations.model.Admission;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.features.operations.model.StepMove;
import io.tamada.platform.dependency.ClusterResource;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The operation `rotate-secret`. A step changes the entry in the secret store, and then waits
/// until every node has applied it. No node therefore presents a certificate that another node
/// does not trust.
record SecretRotation(FeatureContext context, ClusterSecretKeeper keeper) implements OperationKind {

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
            @Nullable SecretEntry entry, boolean isStored, MemberSecrets members, String actor) {}

    @Override
    public String name() {
        return SecretRotationPlan.KIND;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return SecretRotationPlan.plan(parameters);
    }

    @Override
    public Map<String, StepAction> actions() {
        return Map.of(
                SecretRotationPlan.ANNOUNCE,
                        step(this::announce).undoneBy(step(this::undoAnnouncement)),
                SecretRotationPlan.CONFIRM, step(this::confirm),
                SecretRotationPlan.SWITCH, step(state -> advance(state, SecretPhase.SWITCHED)),
                SecretRotationPlan.RETIRE, step(state -> advance(state, SecretPhase.RETIRED)),
                SecretRotationPlan.WITHDRAW, step(this::withdraw),
                SecretRotationPlan.RESTART_ETCD, step(this::restartEtcd),
                SecretRotationPlan.COMPLETE, step(this::complete));
    }

    @Override
    public String summary(DurableOperation operation) {
        return SecretRotationPlan.of(operation).summary();
    }

    private StepMove announce(RotationState state) {
        SecretEntry entry = state.entry();
        if (entry != null && entry.phase() == SecretPhase.ANNOUNCED) {
            return awaitNodes(state, entry);
        } else if (entry != null && entry.phase() != SecretPhase.WITHDRAWN) {
            return StepMove.fail(ALREADY_SWITCHED);
        }
        String conflict =
                Admission.obstacle(
                        ResourceClaims.replacing(ClusterResource.SECRET),
                        context.cluster().lastView(),
                        "The cluster cannot rotate its secret");
        String obstacle = conflict == null ? state.members().obstacle() : conflict;
        if (obstacle != null) {
            return StepMove.fail(obstacle);
        }
        long before =
                state.members().statuses().values().stream()
                        .mapToLong(ClusterSecretStatus::generation)
                        .reduce(entry == null ? 0 : entry.generation(), Math::max);
        return store(
                "Generating a secret.",
                SecretEntry.announced(
                        before,
                        Objects.requireNonNull(keeper.local()).current(),
                        HexFormat.of().formatHex(SecretCipher.randomBytes(SECRET_BYTES)),
                        Instant.now()));
    }

    /// The undo action does not wait for the nodes, because one that is down may be its cause.
    private StepMove undoAnnouncement(RotationState state) {
        SecretEntry entry = state.entry();
        return entry != null && entry.phase() == SecretPhase.ANNOUNCED
                ? store(
                        "Withdrawing the new secret.",
                        entry.inPhase(SecretPhase.WITHDRAWN, Instant.now()))
                : StepMove.done(
                        entry != null && entry.phase() == SecretPhase.WITHDRAWN
                                ? "The cluster secret is unchanged. To make the etcd members forget the withdrawn CA, run tamada rotate secret --cancel."
                                : "The cluster secret is unchanged.");
    }

    private StepMove confirm(RotationState state) {
        SecretEntry entry = state.entry();
        if (entry == null || entry.phase() == SecretPhase.WITHDRAWN) {
            return StepMove.fail(NOT_STARTED);
        }
        String obstacle = state.members().obstacle();
        if (obstacle == null && entry.phase() == SecretPhase.ANNOUNCED) {
            obstacle = state.members().outdatedCaFiles();
        }
        return obstacle == null ? awaitNodes(state, entry) : StepMove.fail(obstacle);
    }

    private StepMove advance(RotationState state, SecretPhase phase) {
        SecretEntry entry = state.entry();
        if (entry == null || entry.phase() == SecretPhase.WITHDRAWN) {
            return StepMove.fail(NOT_STARTED);
        } else if (entry.phase().compareTo(phase) >= 0) {
            return awaitNodes(state, entry);
        }
        // A node that has joined since the previous step must catch up first.
        String lag = state.members().lagBehind(entry);
        return lag == null
                ? store("Updating the secret store.", entry.inPhase(phase, Instant.now()))
                : StepMove.waiting(lag);
    }

    private StepMove withdraw(RotationState state) {
        SecretEntry entry = state.entry();
        if (entry == null) {
            return StepMove.fail(NOT_STARTED);
        }
        String obstacle = state.members().obstacle();
        return switch (entry.phase()) {
            case ANNOUNCED -> obstacle == null ? undoAnnouncement(state) : StepMove.fail(obstacle);
            case WITHDRAWN -> awaitNodes(state, entry);
            case SWITCHED, RETIRED -> StepMove.fail(ALREADY_SWITCHED);
        };
    }

    private StepMove restartEtcd(RotationState state) {
        SecretEntry entry = state.entry();
        return entry == null
                ? StepMove.fail(NOT_STARTED)
                : new StepMove(
                        state.members().restartCheck(entry),
                        () -> keeper.store(entry.restarting(state.members().nextToRestart())));
    }

    private StepMove complete(RotationState state) {
        SecretEntry entry = state.entry();
        if (entry == null) {
            return StepMove.done("The secret store has a new key.");
        }
        return StepMove.execute(
                "Replacing the key of the secret store.",
                () -> {
                    keeper.complete();
                    if (entry.phase() == SecretPhase.RETIRED) {
                        context.cluster()
                                .record(
                                        EventKind.SECRET_ROTATED,
                                        "",
                                        "The cluster secret and the CA have been replaced.",
                                        state.actor());
                    }
                });
    }

    private StepMove awaitNodes(RotationState state, SecretEntry entry) {
        if (!state.isStored()) {
            return store("Restoring the entry in the secret store.", entry);
        }
        String lag = state.members().lagBehind(entry);
        return lag == null ? StepMove.done("All nodes are up to date.") : StepMove.waiting(lag);
    }

    private StepMove store(String message, SecretEntry entry) {
        return StepMove.execute(message, () -> keeper.store(entry));
    }

    private StepDefinition step(Function<RotationState, StepMove> rule) {
        return StepDefinition.ofRule(operation -> decide(operation, rule));
    }

    private StepMove decide(DurableOperation operation, Function<RotationState, StepMove> rule)
            throws SecretStoreException {
        // The copy is read before the entry. It could otherwise seem more recent.
        ClusterSecretKeeper.LocalSecret secret = keeper.local();
        ClusterView view = context.cluster().lastView();
        if (secret == null) {
            return StepMove.fail(
                    "%s has no cluster secret. To change the secret in tamada.secret_file, replace that file on every node."
                            .formatted(context.settings().name()));
        } else if (view.members().isEmpty()) {
            return StepMove.waiting("etcd is not responding.");
        }
        SecretEntry stored = keeper.read();
        SecretEntry entry = SecretEntry.latest(stored, secret.rotated());
        MemberSecrets members =
                MemberSecrets.ask(context.cluster().members(), view, secret.nodes());
        return rule.apply(
                new RotationState(
                        entry, Objects.equals(entry, stored), members, operation.actor()));
    }
}
