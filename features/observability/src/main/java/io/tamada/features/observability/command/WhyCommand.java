package io.tamada.features.observability.command;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.command.CommandGroup;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.HelpGroup;
import io.tamada.command.LeaderChangeReader;
import io.tamada.command.LeaderHistory;
import io.tamada.command.MemberApi;
import io.tamada.command.MembersWithoutDcs;
import io.tamada.command.PatroniMember;
import io.tamada.command.SingleMemberOption;
import io.tamada.command.StoreConnection;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.member.Member;
import io.tamada.core.text.Quoting;
import io.tamada.features.api.DivergedWalReport;
import io.tamada.features.observability.journal.Journal;
import io.tamada.rest.api.Unaudited;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// Implements `tamada why`, which explains why a member is the leader, why the leader last changed,
/// and why no member can be promoted.
@HelpGroup(CommandGroup.DIAGNOSE)
@Unaudited
@Command(
        name = "why",
        description = {
            "Explain the current leader and the last change of leader.",
            "The output also shows whether each other member is eligible for promotion, and lists recent incidents."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada why", "  tamada why db2"})
public final class WhyCommand extends DcsCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "MEMBER",
            description = "Member to explain. Default: the whole cluster.")
    private @Nullable String name;

    @Mixin private SingleMemberOption memberOption = new SingleMemberOption();

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    /// The output for a program.
    ///
    /// @param members the response of each member to `GET /why`.
    /// @param unreachable the reason for each member that has not responded.
    /// @param divergedWal the report of each member that has kept diverged WAL.
    /// @param explanation the text that the default format prints.
    record WhyOutput(
            String cluster,
            @Nullable String leader,
            boolean etcdReachable,
            Map<String, JsonNode> members,
            Map<String, String> unreachable,
            Map<String, DivergedWalReport> divergedWal,
            String explanation) {}

    private String introduction = "";

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        name = memberOption.selected(name);
        DcsSettings settings = store.settings();
        String scope = DcsOptions.scope(null, settings);
        MemberApi api = new MemberApi(settings);
        WhyResponses answers = new WhyResponses(new HashMap<>(), new HashMap<>());
        try {
            StoreConnection.shared(settings, () -> explainWithEtcd(settings, scope, api, answers));
        } catch (DcsOptions.CommandException failure) {
            List<Member> members = MembersWithoutDcs.after(failure, store);
            introduce(MembersWithoutDcs.header(failure, store));
            answers.query(api, members);
            explain(
                    api,
                    new WhyText(
                            scope,
                            MembersWithoutDcs.view(members, answers.responses),
                            MembersWithoutDcs.terms(answers.responses),
                            answers.responses,
                            answers.unreachable,
                            /* withoutEtcd= */ true));
        }
    }

    private void explainWithEtcd(
            DcsSettings settings, String scope, MemberApi api, WhyResponses answers)
            throws DcsOptions.CommandException {
        DcsOptions.Cluster cluster = DcsOptions.read(settings, scope);
        List<LeaderTerm> terms = LeaderHistory.read(settings, scope);
        LeaderChange change = LeaderChangeReader.read(settings, scope, cluster.view());
        if (change != null) {
            introduce(Quoting.printable(change.message()) + "\n\n");
        }
        answers.query(api, cluster.view().members());
        explain(
                api,
                new WhyText(scope, cluster.view(), terms, answers.responses, answers.unreachable));
    }

    /// People get this text at once, because an unreachable member delays the rest.
    private void introduce(String text) {
        introduction = text;
        if (output.isForPeople()) {
            print(text);
        }
    }

    private void explain(MemberApi api, WhyText why) throws DcsOptions.CommandException {
        boolean known =
                name == null
                        || why.responses().containsKey(name)
                        || why.unreachable().containsKey(name)
                        || why.terms().stream()
                                .anyMatch(term -> term.leader().value().equals(name));
        if (!known) {
            throw new DcsOptions.CommandException(
                    1,
                    name
                            + " is not a member of "
                            + why.scope()
                            + ", and no record shows it as a former leader");
        }
        IncidentList causes = new IncidentList(Instant.now());
        Map<String, DivergedWalReport> diverged = new TreeMap<>();
        for (Member member : why.view().members()) {
            String each = member.name().value();
            if (why.responses().containsKey(each) && (name == null || name.equals(each))) {
                causes.add(each, api.get(member, "/events?limit=" + Journal.SHOWN).text());
                DivergedWalReport report = divergedWal(new ApiClient(api), member);
                if (report != null) {
                    diverged.put(each, report);
                }
            }
        }
        String text = why.of(name, causes.text() + DivergedWalText.of(diverged));
        LeaderKey leader = why.view().leader();
        var document =
                new WhyOutput(
                        why.scope(),
                        leader == null ? null : leader.name().value(),
                        !why.withoutEtcd(),
                        new TreeMap<>(why.responses()),
                        new TreeMap<>(why.unreachable()),
                        diverged,
                        introduction + text);
        print(output.write(document, text));
    }

    /// Returns null if the member has kept none, or runs a release that keeps none. The details are
    /// requested only if there are any, because a refusal is logged and audited.
    private static @Nullable DivergedWalReport divergedWal(ApiClient client, Member member) {
        if (!(client.get(member, DivergedWalReport.PATH, DivergedWalReport.class)
                        instanceof ApiResult.Succeeded(var report))
                || report.timelines() == null
                || report.timelines().isEmpty()) {
            return null;
        }
        return client.get(member, DivergedWalReport.DETAILS_PATH, DivergedWalReport.class)
                        instanceof ApiResult.Succeeded(var details)
                ? details
                : report;
    }

    /// @param responses the members' responses to `GET /why`, by name.
    /// @param unreachable the reason for each member that has not responded, by name.
    private record WhyResponses(Map<String, JsonNode> responses, Map<String, String> unreachable) {

        void query(MemberApi api, List<Member> members) {
            for (Member member : members) {
                MemberApi.MemberApiResponse answer = api.get(member, "/why");
                JsonNode document = document(answer);
                if (document == null) {
                    boolean isPatroni = !member.isTamada() && answer.status() != 0;
                    unreachable.put(
                            member.name().value(),
                            isPatroni ? PatroniMember.NOT_REPORTED : unreachableReason(answer));
                } else {
                    responses.put(member.name().value(), document);
                }
            }
        }
    }

    private static @Nullable JsonNode document(MemberApi.MemberApiResponse answer) {
        JsonNode json = answer.isSuccess() ? answer.json() : null;
        return json != null && json.path("decision").isObject() ? json : null;
    }

    private static String unreachableReason(MemberApi.MemberApiResponse answer) {
        return switch (answer.status()) {
            case 0 -> "is not responding (" + answer.text() + ")";
            case 404 ->
                    "does not report its decisions, because it runs Patroni or an older version of Tamada";
            default ->
                    "cannot report its decision at the moment: its REST API returns HTTP status "
                            + answer.status();
        };
    }
}
