package io.tamada.command;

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
import io.tamada.postgres.settings.InstanceSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Describes a cluster while etcd is unavailable. The only sources are then the member list that an
/// agent has recorded next to its data directory and the responses of those members.
public final class MembersWithoutDcs {

    private MembersWithoutDcs() {}

    /// Returns the members that this node's agent knows, including itself, or null if the
    /// configuration file is not an agent's.
    public static @Nullable List<Member> of(DcsOptions store) {
        AgentSettings agent = store.agent();
        if (agent == null) {
            return null;
        }
        Map<String, String> urls = new TreeMap<>();
        ClusterRecord record = recordOf(agent);
        if (record != null) {
            urls.putAll(record.members());
        }
        urls.put(agent.name().value(), SettingsMapping.profile(agent, "").apiUrl());
        List<Member> members = new ArrayList<>();
        urls.forEach((name, url) -> members.add(Member.at(new MemberName(name), url)));
        return members;
    }

    static @Nullable ClusterRecord recordOf(AgentSettings agent) {
        return ClusterRecordFile.stored(
                InstanceSettings.stateDirectoryOf(agent.postgresql().dataDirectory()),
                agent.scope(),
                agent.name());
    }

    /// Returns the known members for a command that has failed to read the DCS.
    ///
    /// @throws DcsOptions.CommandException if `failure` has another cause than an unreachable DCS,
    ///     or if the configuration file is not an agent's.
    public static List<Member> after(DcsOptions.CommandException failure, DcsOptions store)
            throws DcsOptions.CommandException {
        if (!failure.isOfStore) {
            throw failure;
        }
        List<Member> members = of(store);
        if (members == null) {
            throw needsAgentsFile(failure);
        }
        return members;
    }

    /// Adds a hint to the failure that explains how to run the command without etcd.
    private static DcsOptions.CommandException needsAgentsFile(
            DcsOptions.CommandException failure) {
        return new DcsOptions.CommandException(
                failure.code,
                failure.getMessage()
                        + "\nTo query the members without etcd, run this command on a node, with the agent's configuration file (-c FILE). tamada events --file reads the journal on that node's disk.");
    }

    /// Returns the warning that precedes the command's output.
    public static String header(DcsOptions.CommandException failure, DcsOptions store) {
        return MajorityAdvice.appendedTo(failure, store)
                + "\nThe following information comes from the reachable members, and may be out of date. No leader is elected while etcd is unavailable.\n\n";
    }

    /// Builds a cluster view without the DCS. The leader is a member that reports itself as the
    /// leader or, failing that, the member that another one names.
    ///
    /// @param reported the members' responses to `/why`.
    public static ClusterView view(List<Member> members, Map<String, JsonNode> reported) {
        return ClusterView.EMPTY
                .with()
                .leader(leader(reported))
                .members(members)
                .config(ClusterConfig.DEFAULTS)
                .build();
    }

    /// Returns the leader terms of the member that reports the newest term. The responses contain
    /// no epochs, so the position in the list is used instead.
    public static List<LeaderTerm> terms(Map<String, JsonNode> reported) {
        JsonNode longest = null;
        String newest = "";
        for (JsonNode answer : reported.values()) {
            JsonNode shown = answer.path("leaders");
            String last = shown.path(shown.size() - 1).at("/began/at").asString("");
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
                                new MemberName(term.path("leader").asString("")),
                                terms.size() + 1,
                                term.path("timeline").asInt(0),
                                transition(term.path("began")),
                                term.has("ended") ? transition(term.path("ended")) : null));
            }
        }
        return terms.stream().map(TermCauses::withoutUnrelated).toList();
    }

    private static LeaderTerm.Transition transition(JsonNode json) {
        return new LeaderTerm.Transition(
                json.path("at").asString(""),
                json.path("rule").asString(""),
                json.path("sentence").asString(""),
                json.path("because").asString(""));
    }

    private static @Nullable LeaderKey leader(Map<String, JsonNode> reported) {
        String leader = "";
        for (Map.Entry<String, JsonNode> answer : new TreeMap<>(reported).entrySet()) {
            if (answer.getValue().path("leads").asBoolean(false)) {
                leader = answer.getKey();
                break;
            }
            leader = leader.isEmpty() ? answer.getValue().path("leader").asString("") : leader;
        }
        if (leader.isEmpty()) {
            return null;
        }
        List<LeaderTerm> terms = terms(reported);
        boolean effective = !terms.isEmpty() && terms.getLast().leader().value().equals(leader);
        return new LeaderKey(new MemberName(leader), effective ? terms.getLast().epoch() : 0, 0, 0);
    }
}
