package io.tamada.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.decision.TermCauses;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.postgres.files.ClusterRecordFile;
import io.tamada.postgres.settings.PostgresSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A cluster without its store: the members that an agent has recorded beside its data, and what
/// these say. On the night when etcd is away that is all there is.
public final class MembersAlone {

    private MembersAlone() {}

    /// The members that the agent of this node knows, itself among them; null where the file is no
    /// agent's.
    public static @Nullable List<Member> of(StoreOptions store) {
        AgentSettings agent = store.agent();
        if (agent == null) {
            return null;
        }
        Map<String, String> urls = new TreeMap<>();
        ClusterRecord record =
                ClusterRecordFile.stored(
                        PostgresSettings.beside(agent.postgresql().dataDirectory()),
                        agent.scope(),
                        agent.name());
        if (record != null) {
            urls.putAll(record.members());
        }
        urls.put(agent.name().value(), SettingsMapping.profile(agent, "").apiUrl());
        List<Member> members = new ArrayList<>();
        urls.forEach((name, url) -> members.add(Member.at(new MemberName(name), url)));
        return members;
    }

    /// The same for a command that has failed to read the store.
    ///
    /// @throws StoreOptions.Failure `failure`, when it is of another kind or the file is no
    /// agent's.
    public static List<Member> after(StoreOptions.Failure failure, StoreOptions store)
            throws StoreOptions.Failure {
        if (!failure.isOfStore) {
            throw failure;
        }
        List<Member> members = of(store);
        if (members == null) {
            throw needsAgentsFile(failure);
        }
        return members;
    }

    /// What to do where that is not enough.
    private static StoreOptions.Failure needsAgentsFile(StoreOptions.Failure failure) {
        return new StoreOptions.Failure(
                failure.code,
                failure.getMessage()
                        + "\nOn a node, -c with its agent's file asks the members without etcd;"
                        + " events --file reads its own disk.");
    }

    /// What stands above everything that is shown.
    public static String header(StoreOptions.Failure failure, StoreOptions store) {
        return MajorityAdvice.appendedTo(failure, store)
                + "\nWhat follows is from the members that answer, and may be old. No leader is elected while etcd is unavailable.\n\n";
    }

    /// As if the store were there: the one of whom it is said that it leads, by itself first.
    ///
    /// @param said what members answer to `/why`.
    public static ClusterView view(List<Member> members, Map<String, JsonNode> said) {
        return ClusterView.EMPTY
                .with()
                .leader(leader(said))
                .members(members)
                .config(ClusterConfig.DEFAULTS)
                .build();
    }

    /// Terms as a member shows them, of the one that shows the newest. They have no epoch there:
    /// their place in the list stands for it.
    public static List<LeaderTerm> terms(Map<String, JsonNode> said) {
        JsonNode longest = null;
        String newest = "";
        for (JsonNode answer : said.values()) {
            JsonNode shown = answer.path("leaders");
            String last = shown.path(shown.size() - 1).at("/began/at").asText();
            if (longest == null || newest.compareTo(last) < 0) {
                longest = shown;
                newest = last;
            }
        }
        List<LeaderTerm> terms = new ArrayList<>();
        if (longest != null) {
            for (JsonNode term : longest) {
                terms.add(
                        new LeaderTerm(
                                new MemberName(term.path("leader").asText()),
                                terms.size() + 1,
                                term.path("timeline").asInt(),
                                turn(term.path("began")),
                                term.has("ended") ? turn(term.path("ended")) : null));
            }
        }
        return terms.stream().map(TermCauses::withoutUnrelated).toList();
    }

    private static LeaderTerm.Turn turn(JsonNode turn) {
        return new LeaderTerm.Turn(
                turn.path("at").asText(),
                turn.path("rule").asText(),
                turn.path("sentence").asText(),
                turn.path("because").asText());
    }

    private static @Nullable LeaderKey leader(Map<String, JsonNode> said) {
        String leader = "";
        for (Map.Entry<String, JsonNode> answer : new TreeMap<>(said).entrySet()) {
            if (answer.getValue().path("leads").asBoolean()) {
                leader = answer.getKey();
                break;
            }
            leader = leader.isEmpty() ? answer.getValue().path("leader").asText() : leader;
        }
        if (leader.isEmpty()) {
            return null;
        }
        List<LeaderTerm> terms = terms(said);
        boolean inForce = !terms.isEmpty() && terms.getLast().leader().value().equals(leader);
        return new LeaderKey(new MemberName(leader), inForce ? terms.getLast().epoch() : 0, 0, 0);
    }
}
