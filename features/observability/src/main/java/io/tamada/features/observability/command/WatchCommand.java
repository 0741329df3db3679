package io.tamada.features.observability.command;

import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.GroupedAs;
import io.tamada.command.MemberApi;
import io.tamada.command.MembersWithoutDcs;
import io.tamada.command.Prompter;
import io.tamada.command.WatchOptions;
import io.tamada.config.DcsSettings;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.features.observability.events.ClusterEvent;
import io.tamada.rest.api.Unaudited;
import io.tamada.rest.control.JsonBody;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

/// Implements `tamada cluster watch`, which shows the dashboard's overview in a terminal.
@Unaudited
@GroupedAs(parent = "cluster", name = "watch")
@Command(
        name = "watch",
        description = {
            "Show a live view of the cluster and its events.",
            "The view is refreshed until you press Ctrl-C. If the output is not a terminal, one line is printed for each change."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada cluster watch"})
public final class WatchCommand extends DcsCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final double REDRAW_SECONDS = 0.5;
    private static final int EVENTS_SHOWN = 8;

    /// Moves the cursor home and turns off line wrapping, so that long lines are truncated at the
    /// edge of the window.
    private static final String BEGIN = "\u001b[H\u001b[?7l";

    private static final String END_OF_LINE = "\u001b[K\n";
    private static final String END = "\u001b[J\u001b[?7h";

    /// The member that responded last is queried first.
    private final SequencedMap<String, Member> members = new LinkedHashMap<>();

    /// The events are kept while no member responds, so that they are not printed again afterwards.
    private List<ClusterEvent> events = List.of();

    @Override
    public void run(DcsOptions store) throws CommandException {
        DcsSettings settings = store.settings();
        MemberApi api = new MemberApi(settings, TIMEOUT);
        members(store).forEach(member -> members.put(member.name().value(), member));
        if (members.isEmpty()) {
            throw new CommandException(1, "the cluster has no running member to query");
        }
        List<String> before = List.of();
        do {
            WatchText now = poll(api);
            if (Prompter.isTerminal()) {
                print(BEGIN + now.screen().replace("\n", END_OF_LINE) + END);
            } else {
                now.lines().stream()
                        .filter(Predicate.not(before::contains))
                        .forEach(line -> print(line + "\n"));
                before = now.lines();
            }
        } while (WatchOptions.awaitNextOutput(REDRAW_SECONDS));
    }

    private static List<Member> members(DcsOptions store) throws CommandException {
        try {
            return DcsOptions.read(store.settings(), null).view().members();
        } catch (CommandException failure) {
            return MembersWithoutDcs.after(failure, store);
        }
    }

    private WatchText poll(MemberApi api) {
        for (Member member : List.copyOf(members.values())) {
            JsonNode overview = api.get(member, "/ui/overview").json();
            if (overview != null && overview.has("sentence")) {
                members.putFirst(member.name().value(), member);
                for (JsonNode row : overview.path("members")) {
                    String name = row.path("name").asString("");
                    members.put(
                            name,
                            Member.at(new MemberName(name), row.path("api_url").asString("")));
                }
                long after = Math.max(0, overview.path("last_event").asLong(0) - EVENTS_SHOWN);
                MemberApi.MemberApiResponse answer = api.get(member, "/events?after=" + after);
                if (answer.isSuccess()) {
                    events = ClusterEvent.listOf(answer.text());
                }
                return new WatchText(overview, events);
            }
        }
        return new WatchText(JsonBody.empty().put("sentence", "No member is responding."), events);
    }
}
