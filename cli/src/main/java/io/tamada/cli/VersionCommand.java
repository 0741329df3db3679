package io.tamada.cli;

import io.tamada.agent.run.Version;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.MemberApi;
import io.tamada.command.MemberOption;
import io.tamada.command.RoleChoice;
import io.tamada.config.DcsSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.member.Member;
import io.tamada.rest.api.Unaudited;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Prints the versions of Tamada and of its Java runtime, and those of running members.
@Unaudited
@Command(
        name = "version",
        description = {
            "Show the version of this program and of the members.",
            "The members are queried only if you name a cluster, or use --all or --member."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada version", "  tamada version --all", "  tamada version --member db2"})
final class VersionCommand extends DcsCommand {

    private static boolean isPatronictl;

    @Parameters(
            arity = "0..*",
            paramLabel = "[CLUSTER [MEMBER...]]",
            hideParamSyntax = true,
            description =
                    "Name of the cluster, and the members to query. Default: scope in the configuration file, and all members.")
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = {"--all"},
            description = "Query the members, without having to name the cluster.")
    private boolean all;

    @Mixin private MemberOption memberOption = new MemberOption();

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    /// The output for a program.
    ///
    /// @param members the versions that each queried member reports, or the reason why it has not.
    record VersionDocument(String tamada, String java, Map<String, String> members) {}

    /// Playbooks take the third word of `patronictl version` as the version of Patroni.
    static void reportAsPatronictl() {
        isPatronictl = true;
    }

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        Map<String, String> members = new LinkedHashMap<>();
        printForPeople(
                isPatronictl
                        ? "patronictl version " + SettingsMapping.PATRONI_VERSION + "\n"
                        : "tamada " + Version.text() + " (Java " + Runtime.version() + ")\n");
        if (!arguments.isEmpty() || all || memberOption.isGiven()) {
            printForPeople("\n");
            query(store, members);
        }
        print(
                output.write(
                        new VersionDocument(Version.text(), Runtime.version().toString(), members),
                        ""));
    }

    private void printForPeople(String text) {
        if (output.isForPeople()) {
            print(text);
        }
    }

    private void query(DcsOptions store, Map<String, String> members)
            throws DcsOptions.CommandException {
        DcsSettings settings = store.settings();
        MemberApi api = new MemberApi(settings);
        var view =
                DcsOptions.read(settings, arguments.isEmpty() ? null : arguments.getFirst()).view();
        List<String> wanted = memberOption.selected(arguments, view);
        List<Member> nodes = new ArrayList<>(RoleChoice.ANY.among(view));
        // Patroni's tools do not show witnesses.
        if (!isPatronictl) {
            nodes.addAll(view.witnesses());
        }
        for (Member member : nodes) {
            if (wanted.isEmpty() || wanted.contains(member.name().value())) {
                String versions = reportedVersion(api.get(member, "/patroni"));
                members.put(member.name().value(), versions);
                printForPeople(member.name() + ": " + versions + "\n");
            }
        }
    }

    private static String reportedVersion(MemberApi.MemberApiResponse answer) {
        if (answer.status() == 0) {
            return "failed to get version: " + answer.text();
        }
        ObjectNode status = answer.json();
        return status == null
                ? "failed to get version: the response (HTTP " + answer.status() + ") is not JSON"
                : versions(status);
    }

    /// @param status a member's status document.
    static String versions(JsonNode status) {
        String ours = status.at("/tamada/version").asString("");
        int server = status.path("server_version").asInt(0);
        return "Patroni "
                + status.at("/patroni/version").asString("unknown")
                + (server == 0 ? "" : " PostgreSQL " + dotted(server))
                + (ours.isEmpty() ? "" : " (Tamada " + ours + ")");
    }

    private static String dotted(int version) {
        return version < 100_000
                ? "%d.%d.%d".formatted(version / 10_000, version / 100 % 100, version % 100)
                : "%d.%d".formatted(version / 10_000, version % 10_000);
    }
}
