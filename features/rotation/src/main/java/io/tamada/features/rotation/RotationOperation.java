package io.tamada.features.rotation;

import io.tamada.config.RotatedAccount;
import io.tamada.config.Secret;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.dcs.secret.SecretCipher;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.MemberClient;
import io.tamada.features.api.MemberResponse;
import io.tamada.features.operations.model.Admission;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.rotation.ClusterPassword.RotationPhase;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The operation `rotate-password`. The leader runs every step, and each step waits until all
/// running members have taken it over.
record RotationOperation(FeatureContext context, PasswordKeeper keeper, BooleanSupplier isPrimary)
        implements OperationKind {

    static final String KIND = "rotate-password";

    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(2);

    private static final int PASSWORD_BYTES = 24;

    static JsonNode parameters(RotatedAccount account) {
        return ApiJson.MAPPER.createObjectNode().put("account", account.label());
    }

    static @Nullable RotatedAccount account(String label) {
        return Stream.of(RotatedAccount.values())
                .filter(account -> account.label().equalsIgnoreCase(label))
                .findFirst()
                .orElse(null);
    }

    private static RotatedAccount account(DurableOperation operation) {
        return Objects.requireNonNull(account(operation.parameters().path("account").asString("")));
    }

    static PlanResult plan(@Nullable RotatedAccount account, ClusterView cluster) {
        ClusterConfig config = cluster.config();
        String conflict = account == null ? null : conflict(account, cluster);
        if (account == null) {
            return new PlanResult.InvalidParameters(
                    "account: found other text, expected replication, superuser or api");
        } else if (config != null && config.standbyCluster()) {
            return new PlanResult.NotPossible(
                    "A standby cluster has no primary, and its roles are those of the cluster that it follows.");
        } else if (conflict != null) {
            return new PlanResult.NotPossible(conflict);
        } else if (cluster.leaderMember() == null) {
            return new PlanResult.NotPossible("The cluster has no leader. Run tamada why.");
        }
        return new PlanResult.Planned(
                List.of(
                        step(RotationPhase.ANNOUNCED, "Send the new password to all members"),
                        step(RotationPhase.SWITCHED, "Switch to the new password")
                                .withIrreversible(true),
                        step(RotationPhase.SETTLED, "Retire the previous password")),
                claims(account),
                List.of());
    }

    /// Returns which unconfirmed operation or follower needs the present password, or null.
    static @Nullable String conflict(RotatedAccount account, ClusterView cluster) {
        return Admission.obstacle(
                claims(account),
                cluster,
                "The cluster cannot rotate the %s password".formatted(account.label()));
    }

    /// The operation claims the servers, because every member must stay up to take the new
    /// password. That claim also excludes an in-place restore, which sets the passwords in its
    /// copy.
    private static ResourceClaims claims(RotatedAccount account) {
        return ResourceClaims.replacing(
                ClusterResource.SERVERS, ClusterResource.password(account.label()));
    }

    private static OperationStep step(RotationPhase phase, String description) {
        return OperationStep.of(action(phase), "", description, STEP_TIMEOUT);
    }

    private static String action(RotationPhase phase) {
        return phase.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return plan(account(parameters.path("account").asString("")), cluster);
    }

    @Override
    public Map<String, StepAction> actions() {
        return Stream.of(RotationPhase.values())
                .collect(Collectors.toMap(RotationOperation::action, PhaseStep::new));
    }

    @Override
    public String summary(DurableOperation operation) {
        return "The %1$s password has been changed. A member that is down applies it when it returns. To see it, run tamada rotate show %1$s on a node."
                .formatted(account(operation).label());
    }

    /// Returns why the leader's settings do not allow the rotation, or null.
    private @Nullable String obstacle(RotatedAccount account) {
        Secret present = account.password(context.settings());
        if (present == null || present.reveal().isEmpty()) {
            return "The login %s has no password.".formatted(account.label());
        }
        InstanceSettings.DatabaseRoles roles = context.server().settings().roles();
        String role =
                (account == RotatedAccount.SUPERUSER ? roles.superuser() : roles.replication())
                        .name();
        return account != RotatedAccount.API
                        && Stream.of(roles.superuser(), roles.replication(), roles.rewind())
                                        .filter(other -> other != null && other.name().equals(role))
                                        .count()
                                > 1
                ? "The role %s is configured twice under postgresql.authentication, and only one of its entries would get the new password."
                        .formatted(role)
                : null;
    }

    /// Asks the other members to take over the passwords, and compares their generation.
    ///
    /// @return null if all members have this generation.
    private @Nullable StepCheck checkMembers(RotatedAccount account, long generation) {
        ClusterAccess cluster = context.cluster();
        List<Member> members = cluster.lastView().agents();
        if (members.isEmpty()) {
            return StepCheck.waiting("etcd is not responding.");
        }
        for (MemberResponse response :
                cluster.members()
                        .get(
                                members,
                                PasswordStatus.PATH + "?refresh=true",
                                MemberClient.QUERY_TIMEOUT)) {
            MemberName name = response.member().name();
            PasswordStatus status = response.as(PasswordStatus.class);
            if (response.isUnavailable()) {
                return StepCheck.waiting("The agent of %s is not responding.".formatted(name));
            } else if (status == null) {
                return StepCheck.fail(
                        "%s runs Patroni or a release of Tamada that cannot rotate passwords. Upgrade it."
                                .formatted(name));
            }

            if (status.generation(account) < generation) {
                return StepCheck.waiting(
                        "Waiting for %s. %s"
                                .formatted(name, Objects.requireNonNullElse(status.problem(), ""))
                                .strip());
            }
        }
        return null;
    }

    /// Brings the entry in the secret store to one phase.
    private class PhaseStep implements StepAction {

        private final RotationPhase phase;

        PhaseStep(RotationPhase phase) {
            this.phase = phase;
        }

        @Override
        public boolean canRunHere(DurableOperation operation, OperationStep step) {
            return isPrimary.getAsBoolean();
        }

        @Override
        public StepCheck check(DurableOperation operation, OperationStep step)
                throws InterruptedException {
            RotatedAccount account = account(operation);
            ClusterPassword stored;
            try {
                stored = keeper.read().get(account);
            } catch (SecretStoreException failure) {
                String reason = String.valueOf(failure.getMessage());
                return phase == RotationPhase.ANNOUNCED
                        ? StepCheck.fail(reason)
                        : StepCheck.waiting(reason);
            }
            if (stored != null && stored.hasReached(operation.id(), phase)) {
                return verify(account, stored);
            } else if (phase != RotationPhase.ANNOUNCED) {
                return stored != null && stored.operation().equals(operation.id())
                        ? StepCheck.execute("Updating the secret store.")
                        : StepCheck.skip(
                                "The password was changed in another way, which takes precedence.");
            }
            String obstacle = obstacle(account);
            StepCheck members =
                    obstacle == null ? checkMembers(account, 0) : StepCheck.fail(obstacle);
            return members == null ? StepCheck.execute("Generating a password.") : members;
        }

        private StepCheck verify(RotatedAccount account, ClusterPassword stored) {
            StepCheck members = checkMembers(account, stored.generation());
            if (members != null) {
                return members;
            }
            return phase == RotationPhase.ANNOUNCED || keeper.isAssigned(account, stored)
                    ? StepCheck.done("All running members are up to date.")
                    : StepCheck.waiting(
                            Objects.requireNonNullElse(
                                    keeper.status().problem(), "Changing the role."));
        }

        @Override
        public void execute(DurableOperation operation, OperationStep step)
                throws SecretStoreException, InterruptedException {
            RotatedAccount account = account(operation);
            // The present password is that of the leader, which must be up to date first.
            if (!keeper.synchronize()) {
                throw new SecretStoreException(String.valueOf(keeper.status().problem()));
            }
            ClusterPassword stored = keeper.read().get(account);
            if (phase == RotationPhase.ANNOUNCED) {
                keeper.store(account, announcement(account, stored, operation.id()));
            } else if (stored != null
                    && stored.operation().equals(operation.id())
                    && !stored.hasReached(operation.id(), phase)) {
                advance(account, stored, operation.actor());
            }
        }

        private ClusterPassword announcement(
                RotatedAccount account, @Nullable ClusterPassword stored, String operation) {
            return RotationRules.announced(
                    stored,
                    Objects.requireNonNull(account.password(context.settings())).reveal(),
                    HexFormat.of().formatHex(SecretCipher.randomBytes(PASSWORD_BYTES)),
                    operation,
                    Instant.now());
        }

        private void advance(RotatedAccount account, ClusterPassword stored, String actor)
                throws SecretStoreException {
            if (phase == RotationPhase.SETTLED) {
                keeper.store(account, RotationRules.settled(account, stored, Instant.now()));
                return;
            }
            keeper.store(account, RotationRules.switched(stored, Instant.now()));
            context.cluster()
                    .record(
                            EventKind.PASSWORD_ROTATED,
                            context.cluster().name(),
                            "The %s password has been changed.".formatted(account.label()),
                            actor);
        }

        @Override
        public StepAction undo() {
            return phase == RotationPhase.ANNOUNCED ? new Withdrawal() : NOTHING_TO_UNDO;
        }
    }

    /// Removes a password that has only been announced. Nobody has presented it yet.
    private final class Withdrawal extends PhaseStep {

        Withdrawal() {
            super(RotationPhase.SETTLED);
        }

        @Override
        public StepCheck check(DurableOperation operation, OperationStep step) {
            try {
                ClusterPassword stored = keeper.read().get(account(operation));
                return stored != null
                                && stored.operation().equals(operation.id())
                                && stored.phase() == RotationPhase.ANNOUNCED
                        ? StepCheck.execute("Withdrawing the new password.")
                        : StepCheck.done("The password is unchanged.");
            } catch (SecretStoreException failure) {
                return StepCheck.skip("The password is unchanged. " + failure.getMessage());
            }
        }
    }
}
