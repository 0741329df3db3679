package io.tamada.cli.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.rest.control.JsonBody;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

class RetentionEditTest {

    private static final String KEY = "tamada.backup.retention";

    @ParameterizedTest
    @CsvSource({
        "7, 7 seconds, false",
        "3M, 3 minutes, false",
        "3 m, 3 minutes, false",
        "6ms, 6 ms, false",
        "3599, 59 minutes 59 seconds, false",
        "3600, 1 hour, true",
        "5s, 5 seconds, true",
        "3min, 3 minutes, true",
        "36h, 1 day 12 hours, true"
    })
    void saysHowThePeriodIsReadAndConfirmsOnlyAnUnambiguousOne(
            String value, String words, boolean isInEffect) throws CommandException {
        RetentionEdit edit = edit(JsonBody.empty(), KEY + "=" + value);

        assertThat(edit.messages() + " " + edit.warnings()).contains(KEY + " is read as " + words);
        assertThat(problem(edit.document()) == null).isEqualTo(isInEffect);
    }

    @Test
    void aPeriodThatWasStoredInAnotherWayNeedsItsOwnConfirmation() throws CommandException {
        ObjectNode stored = ConfigEdit.set(JsonBody.empty(), List.of(KEY + "=90s"));
        String hint = KEY + "_confirmed=1minute30seconds";

        assertThat(problem(edit(stored, "ttl=20").document())).endsWith(hint);
        assertThat(problem(edit(stored, hint).document())).isNull();
    }

    @Test
    void aConfirmationDoesNotApplyToALaterValue() throws CommandException {
        ObjectNode confirmed = edit(JsonBody.empty(), KEY + "=7s").document();

        assertThat(problem(edit(confirmed, KEY + "=7").document())).isNotNull();
        assertThat(problem(ConfigEdit.set(confirmed, List.of(KEY + "=5s")))).isNotNull();
        assertThat(edit(confirmed, KEY + "=7d").document().toString()).doesNotContain("confirmed");
    }

    private static RetentionEdit edit(ObjectNode before, String pair) throws CommandException {
        return RetentionEdit.of(before, ConfigEdit.set(before, List.of(pair)));
    }

    private static @Nullable String problem(ObjectNode document) {
        return BackupSettings.retentionProblem(
                ClusterConfig.DEFAULTS.withJson(document.toString()));
    }
}
