package io.tamada.features.observability.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.command.LeaderChangeReader;
import io.tamada.command.LeaderHistory;
import io.tamada.command.MemberApi;
import io.tamada.command.MembersAlone;
import io.tamada.command.PatroniMember;
import io.tamada.command.StoreCommand;
import io.tamada.command.StoreOptions;
import io.tamada.config.StoreSettings;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.decision.RuleId;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.member.Member;
import io.tamada.core.membership.MembershipRule;
import io.tamada.features.observability.journal.Journal;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Why a member leads, why the leader changed last, why nobody can be promoted.
@Command(
        name = "why",
        description =
                "Explain who leads and why, why the leader changed last, and what speaks against the"
                        + " others.",
        footer = {"", "Example: tamada -c CONFIG.yml why node2"})
public final class WhyCommand extends StoreCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "MEMBER",
            description = "The member that is asked about; default: the whole cluster.")
    private @Nullable String name;

    @Option(
            names = "--rules",
            description = "List the codes of all rules and their meanings. No cluster is needed.")
    private boolean listsRules;

    @Override
    public void run(StoreOptions store) throws StoreOptions.Failure {
        if (listsRules) {
            print(rules());
            return;
        }
        StoreSettings settings = store.settings();
        String scope = StoreOptions.scope(null, settings);
        MemberApi api = new MemberApi(settings);
        Answers answers = new Answers(new HashMap<>(), new HashMap<>());
        try {
            StoreOptions.Cluster cluster = StoreOptions.read(settings, scope);
            List<LeaderTerm> terms = LeaderHistory.read(settings, scope);
            LeaderChange change = LeaderChangeReader.read(settings, scope, cluster.view());
            if (change != null) {
                print(ClusterEvents.plain(change.sentence()) + "\n\n");
            }
            answers.ask(api, cluster.view().members());
            tell(api, new WhyText(scope, cluster.view(), terms, answers.said, answers.silent));
        } catch (StoreOptions.Failure failure) {
            List<Member> members = MembersAlone.after(failure, store);
            print(MembersAlone.header(failure, store));
            answers.ask(api, members);
            tell(
                    api,
                    new WhyText(
                            scope,
                            MembersAlone.view(members, answers.said),
                            MembersAlone.terms(answers.said),
                            answers.said,
                            answers.silent,
                            /* withoutEtcd= */ true));
        }
    }

    static String rules() {
        StringBuilder text = new StringBuilder();
        for (RuleId rule : RuleId.values()) {
            text.append("%-5s  %s\n".formatted(rule.code(), rule.sentence()));
        }
        for (MembershipRule rule : MembershipRule.values()) {
            text.append("%-5s  %s\n".formatted(rule.code(), rule.sentence()));
        }
        return text.toString();
    }

    private void tell(MemberApi api, WhyText why) throws StoreOptions.Failure {
        boolean known =
                name == null
                        || why.said().containsKey(name)
                        || why.silent().containsKey(name)
                        || why.terms().stream()
                                .anyMatch(term -> term.leader().value().equals(name));
        if (!known) {
            throw new StoreOptions.Failure(
                    1, name + " is not a member of " + why.scope() + " and has never led it");
        }
        Causes causes = new Causes(Instant.now());
        for (Member member : why.view().members()) {
            String each = member.name().value();
            if (why.said().containsKey(each) && (name == null || name.equals(each))) {
                causes.add(each, api.get(member, "/events?limit=" + Journal.SHOWN).text());
            }
        }
        print(why.of(name, causes.text()));
    }

    /// @param said what each member answers to `/why`.
    /// @param silent why it does not, of each member that does not.
    private record Answers(Map<String, JsonNode> said, Map<String, String> silent) {

        void ask(MemberApi api, List<Member> members) {
            for (Member member : members) {
                MemberApi.Answer answer = api.get(member, "/why");
                JsonNode document = document(answer);
                if (document == null) {
                    boolean isPatroni = !member.isTamada() && answer.status() != 0;
                    silent.put(
                            member.name().value(),
                            isPatroni ? PatroniMember.TELLS_NOTHING : silence(answer));
                } else {
                    said.put(member.name().value(), document);
                }
            }
        }
    }

    private static @Nullable JsonNode document(MemberApi.Answer answer) {
        JsonNode json = answer.isGood() ? answer.json() : null;
        return json != null && json.path("decision").isObject() ? json : null;
    }

    private static String silence(MemberApi.Answer answer) {
        return switch (answer.status()) {
            case 0 -> "does not answer (" + answer.text() + ")";
            case 404 -> "cannot tell: its agent is no Tamada, or an older one";
            default -> "cannot tell now: its API answers " + answer.status();
        };
    }
}
