package io.tamada.features.operations.restart;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import java.util.List;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

@ParameterizedClass
@CsvSource(
        delimiter = '|',
        value = {"a b c | restart b, restart c, switchover a b", "a | restart a"})
class RollingRestartModelTest extends OperationContract<RestartModel> {

    private final String members;
    private final List<String> commands;

    RollingRestartModelTest(String members, String commands) {
        this.members = members;
        this.commands = List.of(commands.split(", ", -1));
    }

    @Override
    protected ModelRun<RestartModel> start() {
        return new RestartModel(members.split(" ", -1)).request("{}").start("1");
    }

    @Override
    protected void assertApplied(ModelRun<RestartModel> run) {
        assertThat(run.model().commands).isEqualTo(commands);
        assertThat(run.model().cluster.members())
                .allMatch(server -> server.starts == 1 && server.recovery == 0);
        assertThat(run.operation().result()).startsWith("Restarted ").doesNotContain("not");
    }

    /// A restart cannot be reversed. The model asserts that none follows the cancellation.
    @Override
    protected void assertUndone(ModelRun<RestartModel> run) {
        assertThat(commands).containsAll(run.model().commands);
        assertThat(run.model().cluster.members()).allMatch(server -> server.starts <= 1);
    }
}
