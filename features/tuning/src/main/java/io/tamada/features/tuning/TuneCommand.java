package io.tamada.features.tuning;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.command.ControlCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.GroupedAs;
import io.tamada.command.MemberApi;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.operations.command.DryRunOption;
import io.tamada.features.operations.command.OperationClient;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.tuning.TuningReport.TunedParameter;
import io.tamada.platform.runtime.Deadline;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Shows the recommended parameters, and turns tuning on or off. Each step is derived from the
/// state of the servers, so the command can be repeated after an interruption.
@GroupedAs(parent = "config", name = "tune")
@Command(
        name = "tune",
        description = {
            "Size the PostgreSQL parameters to the machine of each member.",
            "The command shows the present and the recommended values, and applies them with a rolling restart after you confirm. Values that you have set yourself are kept."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada config tune --dry-run",
            "  tamada config tune",
            "  tamada config tune --off"
        })
final class TuneCommand extends ControlCommand {

    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    @Option(names = "--off", description = "Return to the values without tuning.")
    private boolean off;

    @Mixin private DryRunOption dryRun = new DryRunOption();

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    @Override
    public void run(DcsOptions store) throws CommandException, InterruptedException {
        ClusterContext place = place(store, null);
        Consumer<String> progress = output.progress(this);
        List<TuningReport> reports = survey(place);
        String tables = reports.stream().map(TuningText::of).collect(Collectors.joining());
        if (dryRun.isGiven()) {
            print(output.write(reports, tables + "This was a dry run. Nothing was changed.\n"));
            return;
        }
        progress.accept(tables);
        ClusterConfig config = place.view().config();
        boolean isOn = config != null && config.postgres().tuning().enabled();
        if (isOn != off && reports.stream().allMatch(report -> differing(report).isEmpty())) {
            print(
                    output.write(
                            reports,
                            off
                                    ? "Tuning is off. Nothing was changed.\n"
                                    : "The members are tuned. Nothing was changed.\n"));
            return;
        }
        List<String> names = reports.stream().map(TuningReport::member).toList();
        if (OperationClient.planRestart(names, place.view())
                instanceof PlanResult.NotPossible(String obstacle)) {
            throw new CommandException(1, obstacle + " Nothing was changed.");
        }
        confirm(
                (off ? "Return to the values without tuning" : "Apply the recommended values")
                        + (names.size() == 1
                                ? ", and restart the server if necessary?"
                                : ", with a rolling restart if necessary?"),
                "Nothing was changed. To omit the prompt, use --yes.");
        String request = Instant.now().toString();
        store(place, request);
        List<String> pending =
                await(place, names, request, /* allowsPending= */ true).stream()
                        .filter(report -> !differing(report).isEmpty())
                        .map(TuningReport::member)
                        .toList();
        if (!pending.isEmpty()) {
            restart(place, pending, progress);
        }
        print(
                output.write(
                        await(place, names, request, /* allowsPending= */ false),
                        (off
                                        ? "Tuning is off on %s.\n"
                                        : "The recommended values are in effect on %s. To go back, run: tamada config tune --off\n")
                                .formatted(String.join(", ", names))));
    }

    /// Returns the reports of the members that can be tuned.
    private List<TuningReport> survey(ClusterContext place) throws CommandException {
        List<TuningReport> reports = new ArrayList<>();
        for (Member member : place.view().members()) {
            String problem;
            switch (new ApiClient(place.api()).get(member, TuningReport.PATH, TuningReport.class)) {
                case ApiResult.Succeeded(var report) -> {
                    reports.add(report);
                    continue;
                }
                case ApiResult.Rejected(var rejection)
                        when rejection.status() == 404
                                || rejection.code().equals(ApiClient.UNSUPPORTED) -> {
                    warn(
                            member.name()
                                    + " is not tuned while it runs Patroni or an earlier release of Tamada");
                    continue;
                }
                case ApiResult.Rejected(var rejection) -> problem = rejection.detail();
                case ApiResult.Unanswered(var reason, _) -> problem = reason;
            }
            if (!dryRun.isGiven()) {
                throw new CommandException(
                        1,
                        "Nothing was changed, because %s cannot be examined: %s"
                                .formatted(member.name(), problem));
            }
            warn("%s cannot be examined: %s".formatted(member.name(), problem));
        }
        if (reports.isEmpty()) {
            throw new CommandException(1, "No member can be tuned.");
        }
        return reports;
    }

    private List<TunedParameter> differing(TuningReport report) {
        return report.parameters().stream()
                .filter(parameter -> !parameter.isAsWanted(!off))
                .toList();
    }

    private void store(ClusterContext place, String request) throws CommandException {
        var patch =
                Map.of(
                        "tamada",
                        Map.of("tuning", Map.of("enabled", !off, "requested_at", request)));
        MemberApi.MemberApiResponse response =
                sendToAny(place, place.everybody(), "PATCH", "/config", ApiJson.text(patch));
        if (!response.isSuccess()) {
            throw new CommandException(1, "The configuration was not changed: " + response.text());
        }
    }

    private void restart(ClusterContext place, List<String> names, Consumer<String> progress)
            throws CommandException, InterruptedException {
        // The planner derives the order from the pending changes that the members have published.
        Deadline deadline = Deadline.after(APPLY_TIMEOUT);
        ClusterView view = place.refresh();
        while (!deadline.hasPassed()
                && view.members().stream()
                        .anyMatch(member ->
                                names.contains(member.name().value())
                                        && !member.pendingRestart())) {
            Thread.sleep(POLL_INTERVAL);
            view = place.refresh();
        }
        try (var client = new OperationClient(place.settings(), place.scope(), progress)) {
            client.restartMembers(names, view);
        } catch (CommandException failure) {
            throw new CommandException(
                    failure.code,
                    "%s\nThe change is stored, but some values need a restart. Repeat this command, or undo it with: tamada config tune%s"
                            .formatted(failure.getMessage(), off ? "" : " --off"));
        }
    }

    /// Waits until each server has the wanted values, and returns the reports that show it.
    ///
    /// @param allowsPending whether a value may still be waiting for a restart.
    private List<TuningReport> await(
            ClusterContext place, List<String> names, String request, boolean allowsPending)
            throws CommandException, InterruptedException {
        Deadline deadline = Deadline.after(APPLY_TIMEOUT);
        List<TuningReport> reports = new ArrayList<>();
        while (reports.size() < names.size()) {
            Member member = place.member(names.get(reports.size()));
            String problem = "it does not report its parameters";
            if (new ApiClient(place.api())
                            .get(member, TuningReport.PATH + "/applied", TuningReport.class)
                    instanceof ApiResult.Succeeded(var report)) {
                problem = problem(report, request, allowsPending);
                if (problem == null) {
                    reports.add(report);
                    continue;
                }
            }
            if (deadline.hasPassed()) {
                throw new CommandException(
                        1,
                        "The change is stored, but has not taken effect on %s within %d s: %s. See tamada why %1$s."
                                .formatted(member.name(), APPLY_TIMEOUT.toSeconds(), problem));
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return reports;
    }

    private @Nullable String problem(TuningReport report, String request, boolean allowsPending) {
        if (!off && !report.requestedAt().equals(request)) {
            return "its agent has not received the change, or cannot write to its state directory";
        }
        return differing(report).stream()
                .filter(parameter -> !(allowsPending && parameter.pendingRestart()))
                .map(parameter -> "%s is still %s".formatted(parameter.name(), parameter.present()))
                .findFirst()
                .orElse(null);
    }
}
