package io.tamada.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.AgentProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// A finished run of `helm` or `kubectl` in the root of the checkout.
record ToolRun(int exitCode, String output, String errors) {

    static final Path ROOT = Objects.requireNonNull(AgentProgram.launcher().getParent());
    static final String CHART = "charts/tamada";

    /// The test of the Pulumi example checks that its shared instance has these values.
    static final Path PULUMI_VALUES =
            ROOT.resolve("charts/examples/pulumi/test/shared-values.json");

    /// @param words the command, whose words are separated by spaces.
    /// @param more further arguments, which may contain spaces.
    static ToolRun of(String input, String words, String... more) {
        List<String> line =
                new ArrayList<>(List.of(("timeout 600 " + words).strip().split(" +", -1)));
        line.addAll(List.of(more));
        try {
            Process process = new ProcessBuilder(line).directory(ROOT.toFile()).start();
            var errors = new FutureTask<>(() -> process.errorReader().readAllAsString());
            Thread.ofVirtual().start(errors);
            try (var writer = process.outputWriter()) {
                writer.write(input);
            }
            String output = process.inputReader().readAllAsString();
            return new ToolRun(process.waitFor(), output.strip(), errors.get());
        } catch (IOException | ExecutionException | InterruptedException failure) {
            throw new IllegalStateException(words, failure);
        }
    }

    /// Returns the output of a run that must have succeeded.
    String succeeded() {
        assertThat(exitCode).as("%s%n%s", output, errors).isZero();
        return output;
    }

    /// Returns all that a run has printed, which must have failed.
    String failed() {
        assertThat(exitCode).as("%s", output).isNotZero();
        return output + errors;
    }
}
