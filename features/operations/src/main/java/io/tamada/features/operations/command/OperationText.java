package io.tamada.features.operations.command;

import io.tamada.command.OutputFormat;
import io.tamada.config.YamlText;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.store.StoredOperation;
import io.tamada.rest.api.ApiJson;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/// Formats operations and plans for the output of commands.
final class OperationText {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

    private OperationText() {}

    static String list(List<StoredOperation> operations, OutputFormat format) {
        if (isDocument(format)) {
            return document(OperationDocument.OperationList.of(operations).operations(), format);
        }
        if (operations.isEmpty() && format.isForPeople()) {
            return "There are no operations.\n";
        }
        List<List<Object>> rows = new ArrayList<>();
        for (StoredOperation stored : operations) {
            DurableOperation operation = stored.operation();
            int index = operation.currentIndex();
            rows.add(
                    List.of(
                            operation.id(),
                            operation.kind(),
                            operation.state().label(),
                            index < 0 ? "" : (index + 1) + "/" + operation.steps().size(),
                            Objects.requireNonNullElse(stored.runner(), ""),
                            operation.actor(),
                            time(operation.startedAt())));
        }
        return format.write(
                "",
                List.of("ID", "Kind", "State", "Step", "Runner", "Actor", "Started"),
                Set.of(),
                rows,
                true);
    }

    static String show(StoredOperation stored, OutputFormat format) {
        if (isDocument(format)) {
            return document(OperationDocument.of(stored), format);
        }
        DurableOperation operation = stored.operation();
        List<List<Object>> rows = new ArrayList<>();
        for (OperationStep step : operation.steps()) {
            rows.add(
                    List.of(
                            rows.size() + 1,
                            description(step),
                            step.state().label(),
                            step.message()));
        }
        String table =
                format.write(
                        "",
                        List.of("Step", "Description", "State", "Message"),
                        Set.of("Step"),
                        rows,
                        true);
        if (!format.isForPeople()) {
            return table;
        }
        return field("Operation", operation.id())
                + field("Kind", operation.kind())
                + field(
                        "Parameters",
                        operation.parameters().isEmpty() ? "" : operation.parameters().toString())
                + field("State", operation.state().label())
                + field(
                        "Runner",
                        stored.isActive()
                                ? Objects.requireNonNullElse(stored.runner(), "none")
                                : "")
                + field("Started", time(operation.startedAt()) + " by " + operation.actor())
                + field(stored.isActive() ? "Updated" : "Finished", time(operation.updatedAt()))
                + field("Problem", operation.problem())
                + field("Result", operation.result())
                + table;
    }

    static String plan(PlanResult.Planned plan) {
        StringBuilder text = new StringBuilder("Plan:\n");
        for (int i = 0; i < plan.steps().size(); i++) {
            text.append("  %d. %s\n".formatted(i + 1, description(plan.steps().get(i))));
        }
        plan.warnings().forEach(warning -> text.append("Warning: ").append(warning).append('\n'));
        return text.toString();
    }

    static String description(OperationStep step) {
        return step.description()
                + (step.node() == null ? "" : " (on " + step.node() + ")")
                + (step.irreversible() ? " (point of no return)" : "");
    }

    private static String field(String name, String value) {
        return value.isEmpty() ? "" : "%-12s%s\n".formatted(name + ":", value);
    }

    private static String time(Instant instant) {
        return TIME.format(instant.atZone(ZoneId.systemDefault()));
    }

    private static boolean isDocument(OutputFormat format) {
        return format == OutputFormat.JSON
                || format == OutputFormat.YAML
                || format == OutputFormat.YML;
    }

    private static String document(Object value, OutputFormat format) {
        Object plain = ApiJson.convert(value, Object.class);
        return format == OutputFormat.JSON
                ? OutputFormat.json(plain) + "\n"
                : YamlText.block(plain);
    }
}
