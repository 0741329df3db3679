package io.tamada.features.observability.command;

import io.tamada.command.CommandGroup;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.FormatOption;
import io.tamada.command.HelpGroup;
import io.tamada.command.LeaderHistory;
import io.tamada.command.MemberApi;
import io.tamada.command.MemberOption;
import io.tamada.command.MembersWithoutDcs;
import io.tamada.command.OutputFormat;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.member.Member;
import io.tamada.features.observability.events.ClusterEvent;
import io.tamada.features.observability.events.EventLog;
import io.tamada.features.observability.journal.Journal;
import io.tamada.features.observability.journal.JournalFile;
import io.tamada.platform.os.FileFailure;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.api.Unaudited;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `tamada events`, which shows what the members have decided, done and observed.
@HelpGroup(CommandGroup.DIAGNOSE)
@Unaudited
@Command(
        name = "events",
        description = {
            "Show the members' journals, or the cluster's events.",
            "A journal records the decisions, operations and problems of one member. The entries of all members are merged in chronological order."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada events db1 -n 20",
            "  tamada events --shared",
            "  tamada events --follow -f json"
        })
public final class EventsCommand extends DcsCommand {

    @Parameters(
            arity = "0..*",
            paramLabel = "MEMBER",
            description = "Members whose entries or events are shown. Default: all members.")
    private List<String> names = new ArrayList<>();

    @Mixin private MemberOption memberOption = new MemberOption();

    @Option(
            names = {"-n", "--lines"},
            paramLabel = "N",
            defaultValue = "50",
            description = "Show only the newest N entries or events. Default: ${DEFAULT-VALUE}.")
    private int lines = 50;

    @Option(
            names = {"--file"},
            description =
                    "Read this node's journal from its disk. This works while the agent is stopped.")
    private boolean fromFile;

    @Option(
            names = "--shared",
            description =
                    "Show the cluster's events, which webhooks also receive, instead of the journals. Each event is one line, or one JSON object with -f json.")
    private boolean shared;

    /// This released spelling of `--shared` takes no name: in `--cluster db1`, `db1` is a member.
    @Option(names = "--cluster", hidden = true)
    private boolean ofCluster;

    @Option(
            names = "--follow",
            description = "Show the cluster's events, and keep printing new events until Ctrl-C.")
    private boolean follows;

    @Mixin private FormatOption output = new FormatOption();

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        names.addAll(memberOption.names());
        if (lines < 1) {
            throw DcsOptions.CommandException.usage(
                    "--lines: found " + lines + ", expected a number of at least 1");
        }
        if (shared || ofCluster || follows) {
            showCluster(store.settings());
            return;
        }
        EventRows rows = new EventRows();
        if (fromFile) {
            readFile(store, rows);
        } else {
            try {
                query(store, rows);
            } catch (DcsOptions.CommandException failure) {
                queryWithoutDcs(store, rows, failure);
            }
        }
        print(rows.write(output.format(), lines));
    }

    private void showCluster(DcsSettings settings) throws DcsOptions.CommandException {
        if (fromFile || !(output.format().isForPeople() || output.format() == OutputFormat.JSON)) {
            throw DcsOptions.CommandException.usage(
                    "--shared, --follow: found --file or an unsupported format, expected the default format or -f json, without --file");
        }
        EventLog log = ClusterEvents.read(settings);
        List<ClusterEvent> wanted = log.events().stream().filter(this::isWanted).toList();
        if (ofCluster && wanted.isEmpty() && !names.isEmpty()) {
            warn(
                    "no event concerns the member %s; to select a cluster, use -c NAME instead of --cluster NAME"
                            .formatted(String.join(", ", names)));
        }
        wanted.stream().skip(Math.max(0, wanted.size() - lines)).forEach(this::show);
        if (follows) {
            ClusterEvents.follow(settings, log, this::show, this::warn);
        }
    }

    private boolean isWanted(ClusterEvent event) {
        return names.isEmpty() || names.contains(event.member());
    }

    private void show(ClusterEvent event) {
        if (isWanted(event)) {
            print(
                    (output.format() == OutputFormat.JSON
                                    ? event.json()
                                    : ClusterEvents.line(event))
                            + "\n");
        }
    }

    private void readFile(DcsOptions store, EventRows rows) throws DcsOptions.CommandException {
        AgentSettings agent = store.agent();
        if (agent == null) {
            throw DcsOptions.CommandException.usage(
                    "--file: expected the configuration file of this node's agent (-c)");
        }
        Path directory = InstanceSettings.stateDirectoryOf(agent.postgresql().dataDirectory());
        try {
            rows.addLines(agent.name().value(), JournalFile.latest(directory, lines));
        } catch (IOException unreadable) {
            throw new DcsOptions.CommandException(
                    1,
                    "cannot read the journal in "
                            + directory
                            + ": "
                            + FileFailure.text(unreadable));
        }
    }

    private void query(DcsOptions store, EventRows rows) throws DcsOptions.CommandException {
        DcsSettings settings = store.settings();
        DcsOptions.Cluster cluster = DcsOptions.read(settings, null);
        MemberApi api = new MemberApi(settings);
        List<LeaderTerm> terms = LeaderHistory.read(settings, cluster.scope());
        SortedSet<String> wanted = new TreeSet<>(names);
        if (names.isEmpty()) {
            cluster.view().members().forEach(member -> wanted.add(member.name().value()));
            terms.forEach(term -> wanted.add(term.leader().value()));
        }
        for (String name : wanted) {
            Member member = cluster.view().member(name);
            String problem =
                    member == null
                            ? "is not a running member of " + cluster.scope()
                            : query(api, member, rows);
            if (problem != null) {
                warn(
                        name
                                + " "
                                + problem
                                + (rows.addTerms(name, terms)
                                        ? "; showing only its terms as the leader, which are recorded in etcd"
                                        : "; etcd has no record of it as the leader either"));
            }
        }
    }

    private void queryWithoutDcs(
            DcsOptions store, EventRows rows, DcsOptions.CommandException failure)
            throws DcsOptions.CommandException {
        List<Member> members = MembersWithoutDcs.after(failure, store);
        warn(failure.getMessage() + "; showing the journals of the members that respond");
        MemberApi api = new MemberApi(store.settings());
        for (Member member : members) {
            String name = member.name().value();
            String problem =
                    names.isEmpty() || names.contains(name) ? query(api, member, rows) : null;
            if (problem != null) {
                warn(
                        name
                                + " "
                                + problem
                                + "; to read its journal, run this on its node: tamada events --file");
            }
        }
    }

    /// Adds the member's journal to the rows. Returns null on success, and otherwise the reason why
    /// the journal is unavailable.
    private @Nullable String query(MemberApi api, Member member, EventRows rows) {
        MemberApi.MemberApiResponse answer =
                api.get(member, "/events?limit=" + Math.min(lines, Journal.SHOWN));
        if (answer.status() == 404) {
            return "has no journal, because it runs Patroni or an older version of Tamada";
        }
        if (answer.isSuccess() && rows.add(member.name().value(), answer.text())) {
            return null;
        }
        return "is not responding: "
                + (answer.status() == 0 ? answer.text() : "HTTP status " + answer.status());
    }
}
