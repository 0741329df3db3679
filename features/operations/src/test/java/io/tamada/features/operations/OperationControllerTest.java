package io.tamada.features.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.store.StoredOperation;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Account;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.node.ObjectNode;

class OperationControllerTest {

    @ParameterizedTest
    @EnumSource
    void onlyAnAdminSeesACredentialInTheSettingsOfAnOperation(AccessRole role) {
        ObjectNode parameters = ApiJson.MAPPER.createObjectNode();
        parameters.putObject("settings").put("vault.password", "hush").put("work_mem", "8MB");
        DurableOperation operation =
                DurableOperation.planned(
                        "7",
                        "backup-proof",
                        "ann",
                        parameters,
                        List.of(OperationStep.of("restore", "", "Restore", Duration.ofMinutes(1))),
                        Instant.EPOCH);

        String shown =
                OperationController.visible(
                                new Account("bob", role, Account.Verification.TOKEN),
                                new StoredOperation(operation, 1, Set.of(), null))
                        .parameters()
                        .toString();

        assertThat(shown).contains("8MB");
        assertThat(shown.contains("hush")).as(shown).isEqualTo(role == AccessRole.ADMIN);
    }
}
