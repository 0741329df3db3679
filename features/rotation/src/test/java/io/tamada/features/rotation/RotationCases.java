package io.tamada.features.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.RotatedAccount;
import io.tamada.config.RotatedSecret.SecretPhase;
import io.tamada.config.Secret;
import io.tamada.features.operations.PairCase;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/// The rotations in the tests of all pairs, and what they promise.
public final class RotationCases {
    public static final List<PairCase> ALL =
            List.of(
                    of(RotatedAccount.REPLICATION),
                    of(RotatedAccount.SUPERUSER),
                    of(SecretRotationPlan.START),
                    of(SecretRotationPlan.FINISH));

    private RotationCases() {}

    private static PairCase of(RotatedAccount account) {
        return new PairCase(
                RotationOperation.KIND + " " + account.label(),
                PairCase.SetupPhase.CONTENTS,
                cluster -> {
                    PasswordModel model = cluster.part(PasswordModel.class, PasswordModel::new);
                    return new PairCase.PreparedCase(
                            model.request(account),
                            operation -> {
                                if (PairCase.hasSucceeded(operation)) {
                                    assertRotated(model, account);
                                } else {
                                    assertUnchanged(model, account);
                                }
                            });
                });
    }

    private static PairCase of(SecretRotationPlan plan) {
        return new PairCase(
                SecretRotationPlan.KIND + " " + plan.name().toLowerCase(Locale.ROOT),
                PairCase.SetupPhase.SECRET,
                cluster -> {
                    SecretModel model = cluster.part(SecretModel.class, SecretModel::new);
                    if (plan != SecretRotationPlan.START) {
                        model.announce();
                    }
                    return new PairCase.PreparedCase(
                            model.request(plan),
                            operation -> {
                                if (PairCase.hasSucceeded(operation)) {
                                    assertApplied(model, plan);
                                } else {
                                    assertThat(model.nodes)
                                            .allMatch(it ->
                                                    it.current().equals(SecretModel.CONFIGURED));
                                }
                            });
                });
    }

    static void assertRotated(PasswordModel model, RotatedAccount account) {
        Secret password = model.nodes().getFirst().password(account);
        assertThat(password).isNotEqualTo(PasswordModel.CONFIGURED);
        // A standby that has not replayed the change needs the superuser's previous password.
        List<Secret> known =
                account == RotatedAccount.SUPERUSER
                        ? List.of(password, PasswordModel.CONFIGURED)
                        : List.of(password);
        assertThat(model.nodes())
                .allSatisfy(node -> assertThat(node.known(account)).isEqualTo(known));
        assertThat(model.rolePassword(account))
                .isEqualTo(account == RotatedAccount.API ? null : password);
    }

    static void assertUnchanged(PasswordModel model, RotatedAccount account) {
        assertThat(model.nodes())
                .allSatisfy(node ->
                        assertThat(node.known(account)).containsExactly(PasswordModel.CONFIGURED));
        assertThat(model.rolePassword(account))
                .isEqualTo(account == RotatedAccount.API ? null : PasswordModel.CONFIGURED);
    }

    static void assertApplied(SecretModel model, SecretRotationPlan plan) {
        switch (plan) {
            case START -> assertAnnounced(model);
            case FINISH -> assertCompleted(model, newSecret(model));
            case CANCEL -> assertCompleted(model, SecretModel.CONFIGURED);
        }
    }

    private static Secret newSecret(SecretModel model) {
        assertThat(model.generated).hasSize(1);
        return model.generated.iterator().next();
    }

    static void assertAnnounced(SecretModel model) {
        assertNodes(
                model, SecretModel.CONFIGURED, Set.of(SecretModel.CONFIGURED, newSecret(model)));
        assertThat(Objects.requireNonNull(model.entry).phase()).isEqualTo(SecretPhase.ANNOUNCED);
        assertThat(model.replacedDataKeys).isZero();
    }

    static void assertCompleted(SecretModel model, Secret secret) {
        assertNodes(model, secret, Set.of(secret));
        assertThat(model.entry).isNull();
        assertThat(model.replacedDataKeys).isOne();
    }

    private static void assertNodes(SecretModel model, Secret current, Set<Secret> trusted) {
        for (SecretModel.SecretNode node : model.nodes) {
            assertThat(node.current()).as("the secret of %s", node.name).isEqualTo(current);
            assertThat(node.trusts()).as("the CAs of %s", node.name).isEqualTo(trusted);
            assertThat(node.etcdTrusts).as("the CAs of etcd on %s", node.name).isEqualTo(trusted);
        }
    }
}
