package io.tamada.features.operations.command;

import io.tamada.command.CommandGroup;
import io.tamada.command.DcsOptions;
import io.tamada.command.HelpGroup;
import io.tamada.command.MemberApi;
import io.tamada.command.MembersCommand;
import io.tamada.command.RestartOrder;
import io.tamada.command.StopOptionsMixin;
import io.tamada.command.TimeArgument;
import io.tamada.core.member.Member;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.restart.RollingRestartOptions;
import io.tamada.features.operations.restart.RollingRestartPlanner;
import io.tamada.rest.api.ApiJson;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/// Restarts PostgreSQL on members, immediately or at a scheduled time.
@HelpGroup(CommandGroup.MAINTAIN)
@Command(
        name = "restart",
        description = {
            "Restart PostgreSQL on some or all members.",
            "The agents keep running. Clients cannot write while the primary restarts; --rolling shortens that interruption to a switchover."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada restart --member db2",
            "  tamada restart --rolling --pending",
            "  tamada restart --role replica --scheduled '2027-01-31 03:00' --yes"
        })
public final class RestartCommand extends MembersCommand {

    private static final String NOT_DUE = "restart conditions are not satisfied";

    @Option(
            names = {"--any"},
            description = "Restart only one of the selected members, chosen at random.")
    private boolean one;

    @Option(
            names = {"-p", "--pending"},
            description = "Restart only members on which a parameter change is pending a restart.")
    private boolean pending;

    @Option(
            names = {"-v", "--pg-version"},
            paramLabel = "VERSION",
            description =
                    "Restart only servers whose PostgreSQL version is lower than VERSION, such as 17.2.")
    private @Nullable String version;

    @Option(
            names = {"--timeout"},
            paramLabel = "TIME",
            description =
                    "Time that the primary may take to start before the cluster fails over, such as 60s. Default: the primary_start_timeout setting.")
    private @Nullable String timeout;

    @Option(
            names = {"--scheduled"},
            paramLabel = "TIME",
            description = "Time of the restart, such as '2027-01-31 03:00'. Default: now.")
    private @Nullable String scheduled;

    @Option(
            names = "--replace-scheduled",
            description =
                    "With --scheduled, replace a restart that is already scheduled. Default: refuse.")
    private boolean replacesScheduled;

    @Option(
            names = {"--skip-start-check"},
            description =
                    "Restart even if a trial start shows that the server would not start again.")
    private boolean skipsStartCheck;

    @Option(
            names = {"--rolling"},
            description =
                    "Restart the standbys one at a time, switch over, and restart the former leader. The agents run this as a durable operation, which continues if this command is interrupted. --dry-run and --no-wait require this option.")
    private boolean rolling;

    @Mixin private StopOptionsMixin stop = new StopOptionsMixin();

    @Mixin private NoWaitOption noWait = new NoWaitOption();

    @Mixin private DryRunOption dryRun = new DryRunOption();

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        if (rolling) {
            restartRolling(store);
            return;
        }
        refuseIf(!noWait.waits(), "--no-wait can be used only with --rolling");
        refuseIf(dryRun.isGiven(), "--dry-run can be used only with --rolling");
        ClusterContext place = place(store);
        List<Member> members = new ArrayList<>(members(place));
        if (scheduled == null && prompts()) {
            scheduled =
                    dialogue()
                            .prompt(
                                    "When should the restart take place (e.g. %s) "
                                            .formatted(TimeArgument.inAnHour()),
                                    "now");
        }
        String when = TimeArgument.parse(scheduled, ZoneId.systemDefault());
        if (pending && when == null) {
            members.removeIf(member -> !member.pendingRestart());
        }
        if (members.isEmpty()) {
            print("No member has a pending restart\n");
            return;
        }
        if (one) {
            Collections.shuffle(members);
            members.subList(1, members.size()).clear();
        }
        confirmAt(when, members);
        if (version == null && prompts()) {
            version =
                    dialogue()
                            .prompt(
                                    "Restart if the PostgreSQL version is less than provided"
                                            + " (e.g. 9.5.2) ",
                                    "");
        }
        if (when != null && place.isPaused()) {
            throw new DcsOptions.CommandException(1, "Can't schedule restart in the paused state");
        }
        send(place, RestartOrder.of(members), when);
    }

    private void restartRolling(DcsOptions store) throws DcsOptions.CommandException {
        refuseIf(one, "--any cannot be used with --rolling; name the members to restart instead");
        refuseIf(
                scheduled != null && !scheduled.strip().equalsIgnoreCase("now"),
                "--scheduled cannot be used with --rolling, which always starts at once");
        ClusterContext place = place(store);
        for (String name : memberNames(place)) {
            refuseIf(
                    place.view().member(name) == null,
                    "MEMBER: found '%s', expected one of %s"
                            .formatted(name, names(place.view().members())));
        }
        List<Member> members = members(place);
        boolean all = members.size() == place.view().members().size();
        JsonNode parameters =
                new RollingRestartOptions(
                                all
                                        ? List.of()
                                        : members.stream()
                                                .map(member -> member.name().value())
                                                .toList(),
                                pending,
                                version,
                                timeout,
                                stop.waitTime().isPositive()
                                        ? stop.waitTime().toMillis() + "ms"
                                        : null,
                                stop.abortsTransactions(),
                                skipsStartCheck)
                        .toJson();
        PlanResult result = RollingRestartPlanner.plan(parameters, place.view());
        DryRunOption.ClientOpener cluster =
                () -> new OperationClient(place.settings(), place.scope(), this::print);
        if (dryRun.shows(this, result, cluster)) {
            return;
        }
        try (var client = cluster.connect()) {
            PlanResult.Planned plan = client.present(result);
            if (plan != null) {
                confirm("Are you sure you want to start this rolling restart?", "Aborted restart");
                client.run(RollingRestartPlanner.KIND, parameters, plan, noWait);
            }
        }
    }

    private static void refuseIf(boolean invalid, String message)
            throws DcsOptions.CommandException {
        if (invalid) {
            throw DcsOptions.CommandException.usage(message);
        }
    }

    private void confirmAt(@Nullable String when, List<Member> members)
            throws DcsOptions.CommandException {
        if (when == null) {
            confirm("restart", members);
        } else if (pending) {
            confirm(
                    "The nodes needing a restart will be identified at the scheduled time, and"
                            + " might be different from the ones showing pending restart right"
                            + " now. Is this fine?",
                    "Aborted scheduled restart");
        } else {
            confirm(
                    "Are you sure you want to schedule restart of members %s at %s?"
                            .formatted(names(members), when.replace('T', ' ')),
                    "Aborted scheduled restart");
        }
    }

    private void send(ClusterContext place, List<Member> members, @Nullable String when)
            throws DcsOptions.CommandException {
        Map<String, Object> body = new LinkedHashMap<>();
        if (pending) {
            body.put("restart_pending", true);
        }
        if (version != null && !version.isEmpty()) {
            body.put("postgres_version", version);
        }
        if (when != null) {
            body.put("schedule", when);
        }
        if (skipsStartCheck) {
            body.put("skip_start_check", true);
        }
        if (timeout != null) {
            body.put("timeout", timeout);
        }
        stop.addTo(body);
        MemberApi api = place.api().waitingLonger(stop.waitTime());
        boolean good = true;
        for (Member member : members) {
            if (when != null && (force || replacesScheduled) && member.scheduledRestart() != null) {
                place.api().send(member, "DELETE", "/restart", "");
            }
            MemberApi.MemberApiResponse answer =
                    api.send(member, "POST", "/restart", ApiJson.text(body));
            // A conditional restart whose condition is not met is not a failure.
            good &= answer.isSuccess() || answer.text().contains(NOT_DUE);
            print(describe(member, answer) + "\n");
        }
        if (!good) {
            throw new DcsOptions.CommandException(1, "restart failed on some members");
        }
    }

    private static String describe(Member member, MemberApi.MemberApiResponse answer) {
        return switch (answer.status()) {
            case 200 ->
                    "Success: restart on member "
                            + member.name()
                            + answer.text().replaceFirst(".*", "");
            case 202 -> "Success: restart scheduled on member " + member.name();
            case 409 -> "Failed: another restart is already scheduled on member " + member.name();
            default -> failed("restart", member, answer);
        };
    }
}
