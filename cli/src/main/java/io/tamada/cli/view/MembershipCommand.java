package io.tamada.cli.view;

import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.GroupedAs;
import io.tamada.command.MajorityAdvice;
import io.tamada.command.MemberApi;
import io.tamada.command.MembersWithoutDcs;
import io.tamada.command.TextTable;
import io.tamada.config.DcsSettings;
import io.tamada.core.member.Member;
import io.tamada.core.membership.MembershipRule;
import io.tamada.rest.api.Unaudited;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// Shows the nodes with managed etcd, their etcd members, and the next planned membership change.
@Unaudited
@GroupedAs(parent = "node", name = "list")
@Command(
        name = "membership",
        description = {
            "Show the nodes and their managed etcd members.",
            "The output also shows the next planned membership change and the reason for it. A node that runs with MEMBERSHIP_DRY_RUN=true reports its plan but does not carry it out."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada node list", "  tamada node list plan"})
public final class MembershipCommand extends DcsCommand {

    private static final String PLAN = "plan";

    @Parameters(
            arity = "0..1",
            paramLabel = PLAN,
            description = "Show only the planned change, without the table of nodes.")
    private @Nullable String part;

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    /// The output for a program.
    ///
    /// @param reports the field `membership` of `GET /cluster`, for each member that has it.
    record NodeListDocument(Map<String, JsonNode> reports, Set<String> unreachable) {}

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        if (part != null && !part.toLowerCase(Locale.ROOT).equals(PLAN)) {
            throw DcsOptions.CommandException.usage(
                    "found " + part + ", expected plan or no argument");
        }
        DcsSettings settings = store.settings();
        MemberApi api = new MemberApi(settings);
        TreeMap<String, JsonNode> reported = new TreeMap<>();
        List<String> withoutReport = new ArrayList<>();
        Set<String> unreachable = new TreeSet<>();
        List<Member> members;
        String etcdFailure = null;
        try {
            members = DcsOptions.read(settings, null).view().agents();
        } catch (DcsOptions.CommandException failure) {
            members = MembersWithoutDcs.after(failure, store);
            etcdFailure = MajorityAdvice.appendedTo(failure, store);
        }
        for (Member member : members) {
            MemberApi.MemberApiResponse response = api.get(member, "/cluster");
            if (response.status() == 0) {
                unreachable.add(member.name().value());
            }
            JsonNode answer = response.json();
            JsonNode membership = answer == null ? null : answer.get("membership");
            if (membership == null) {
                withoutReport.add(member.name().value());
            } else {
                reported.put(member.name().value(), membership);
            }
        }
        if (etcdFailure != null) {
            warn(etcdFailure);
        }
        if (reported.isEmpty()) {
            throw new DcsOptions.CommandException(
                    1,
                    withoutReport.isEmpty()
                            ? "the cluster has no members"
                            : "none of the members "
                                    + withoutReport
                                    + " is a reachable node with managed etcd");
        }
        // Without a majority no node can be removed, so tamada node remove is not advised then.
        EtcdVotes votes = etcdFailure == null ? EtcdVotes.read(settings) : null;
        List<String> removable = votes == null ? List.of() : votes.unreachable();
        unreachable.addAll(removable);
        // A replacement that answers may have the name of the lost node.
        unreachable.removeAll(reported.keySet());
        StringBuilder text = new StringBuilder();
        if (part == null) {
            text.append(nodes(mostRecent(reported), unreachable));
        }
        text.append(plans(reported));
        if (votes != null) {
            removable.forEach(name -> text.append(votes.unreachableLine(name)).append('\n'));
        }
        print(output.write(new NodeListDocument(reported, unreachable), text.toString()));
        for (String name : withoutReport) {
            warn(name + " does not answer, or is not a node with managed etcd");
        }
    }

    /// The node that changes the membership sees each change first. The others can be ten seconds
    /// behind it.
    static JsonNode mostRecent(SortedMap<String, JsonNode> reported) {
        return reported.values().stream()
                .filter(MembershipCommand::plansForAll)
                .findFirst()
                .orElse(reported.firstEntry().getValue());
    }

    private static boolean plansForAll(JsonNode membership) {
        JsonNode rule = membership.path("rule");
        return rule.isObject() && !MembershipRule.isOfOneNode(rule.path("code").asString(""));
    }

    private static String notes(JsonNode node, Set<String> unreachable) {
        boolean leaves = node.path("leaves").asBoolean(false);
        if (unreachable.contains(node.path("name").asString(""))) {
            return leaves ? "unreachable, leaves" : "unreachable";
        }
        int lost = node.path("cannot_reach").asInt(0);
        if (leaves || lost == 0) {
            return leaves ? "leaves" : "";
        }
        return "cannot reach " + lost + (lost == 1 ? " node" : " nodes");
    }

    private static String nodes(JsonNode membership, Set<String> unreachable) {
        boolean hasSites = membership.path("nodes").valueStream().anyMatch(it -> it.has("site"));
        List<String> columns = new ArrayList<>(List.of("Node", "Host", "etcd", "Notes"));
        if (hasSites) {
            columns.add(2, "Site");
        }
        List<List<String>> rows = new ArrayList<>();
        for (JsonNode node : membership.path("nodes")) {
            List<String> notes =
                    new ArrayList<>(
                            List.of(
                                    node.has("witness") ? "witness" : "",
                                    notes(node, unreachable)));
            notes.removeIf(String::isEmpty);
            List<String> row =
                    new ArrayList<>(
                            List.of(
                                    node.path("name").asString(""),
                                    node.path("host").asString(""),
                                    node.path("etcd").asString(""),
                                    String.join(", ", notes)));
            if (hasSites) {
                row.add(2, node.path("site").asString(""));
            }
            rows.add(row);
        }
        return new TextTable(
                        " etcd cluster " + membership.path("etcd_cluster").asString("none") + " ",
                        columns,
                        Set.of(),
                        rows)
                .text();
    }

    private static String plans(Map<String, JsonNode> reported) {
        StringBuilder text = new StringBuilder();
        reported.forEach((name, membership) -> {
            if (plansForAll(membership)) {
                add(text, name, membership.path("rule"));
            }
        });
        if (text.isEmpty()) {
            reported.forEach((name, membership) -> add(text, name, membership.path("rule")));
        }
        return text.toString();
    }

    private static void add(StringBuilder text, String name, JsonNode rule) {
        String because = rule.path("because").asString("");
        text.append(name).append(": ").append(rule.path("sentence").asString(""));
        if (!because.isEmpty()) {
            text.append(": ").append(because);
        }
        text.append(" [").append(rule.path("code").asString("")).append("]\n");
        for (JsonNode fact : rule.path("evidence")) {
            text.append("  - ").append(fact.asString("")).append('\n');
        }
    }
}
