package io.tamada.features.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.operations.model.PlanResult;
import io.tamada.rest.api.ApiJson;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SecretRotationPlanTest {

    @ParameterizedTest
    @EnumSource(SecretRotationPlan.class)
    void theAgentPlansWhatTheCommandHasShown(SecretRotationPlan plan) {
        assertThat(SecretRotationPlan.plan(plan.parameters())).isEqualTo(plan.planned());
    }

    @Test
    void theDefaultActionIsToStart() {
        assertThat(SecretRotationPlan.plan(ApiJson.parse("{}")))
                .isEqualTo(SecretRotationPlan.START.planned());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"acton":"cancel"}               | expected the fields action
                    {"action":"finish","force":true} | expected the fields action
                    {"action":["cancel"]}            | expected the fields action
                    {"action":"stop"}                | expected start, finish or cancel
                    """)
    void invalidParametersAreRefused(String parameters, String message) {
        assertThat(SecretRotationPlan.plan(ApiJson.parse(parameters)))
                .isInstanceOfSatisfying(
                        PlanResult.InvalidParameters.class,
                        refusal -> assertThat(refusal.message()).contains(message));
    }
}
