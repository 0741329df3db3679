package io.tamada.features.observability.report;

import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.GroupedAs;
import io.tamada.command.MemberApi;
import io.tamada.command.MembersWithoutDcs;
import io.tamada.command.NodeOnly;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.config.TextFile;
import io.tamada.core.member.Member;
import io.tamada.core.port.ControlStore;
import io.tamada.dcs.codec.ExportFilter;
import io.tamada.features.observability.command.ClusterEvents;
import io.tamada.features.observability.events.ClusterEvent;
import io.tamada.features.observability.journal.Journal;
import io.tamada.features.observability.journal.JournalFile;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.postgres.server.ServerInspection;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.api.Unaudited;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

/// Collects the information that is needed to analyze a problem elsewhere. If a part cannot be
/// read, its file contains the error instead, because a report is needed most when something is
/// broken.
@Unaudited
@NodeOnly
@GroupedAs(parent = "cluster", name = "report")
@Command(
        name = "report",
        description = {
            "Collect diagnostic data for a bug report.",
            "The ZIP archive contains the configuration without secrets, the state of each member, the events, the journals, the versions and the last log lines. Logs may quote data, so read the archive before you share it."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada cluster report", "  tamada cluster report --failover"})
public final class ReportCommand extends DcsCommand {

    @Option(
            names = "--failover",
            description =
                    "Print a summary of the last failover as Markdown, instead of writing an archive.")
    private boolean failover;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description =
                    "File for the archive, which must not exist yet. Default: tamada-report-TIME.zip in the current directory.")
    private @Nullable Path output;

    @Spec private @Nullable CommandSpec command;

    private final Map<String, String> files = new TreeMap<>();
    private final Redaction redaction = new Redaction();

    private interface ReportSource {
        String read() throws CommandException, IOException;
    }

    @Override
    public void run(DcsOptions store) throws CommandException {
        DcsSettings settings = store.settings();
        String scope = DcsOptions.scope(null, settings);
        if (failover) {
            String summary = FailoverReport.of(scope, ClusterEvents.read(settings));
            if (summary == null) {
                throw new CommandException(
                        1, "no failover is recorded in the recent events of cluster " + scope);
            }
            print(ExportFilter.text(summary));
            return;
        }
        ofThisNode(store);
        MemberApi api = new MemberApi(settings);
        for (Member member : members(store, scope)) {
            ofMember(api, member);
        }
        Path file =
                output != null
                        ? output
                        : Path.of(
                                "tamada-report-"
                                        + Instant.now().toString().replaceAll("[-:]|[.].*", "")
                                        + ".zip");
        write(file);
        print(
                "Wrote %s. Passwords, commands and URLs are omitted. Logs may quote data, so read the archive before you share it.%n"
                        .formatted(file));
    }

    private void ofThisNode(DcsOptions store) {
        add(
                "versions.txt",
                () ->
                        "%s%nJava %s%nLinux %s %s%n"
                                .formatted(
                                        Objects.requireNonNull(command).version()[0],
                                        Runtime.version(),
                                        System.getProperty("os.version"),
                                        System.getProperty("os.arch")));
        Path file = store.place();
        if (file != null) {
            add("configuration.json", () -> redaction.configuration(TextFile.read(file)));
        }
        AgentSettings agent = store.agent();
        if (agent != null) {
            Path data = agent.postgresql().dataDirectory();
            add(
                    "journal.json",
                    () ->
                            JournalFile.latest(
                                            InstanceSettings.stateDirectoryOf(data), Journal.SHOWN)
                                    .toString());
            add("server.log", () -> String.join("\n", ServerInspection.lastLines(data)));
        }
    }

    private List<Member> members(DcsOptions store, String scope) {
        try {
            DcsOptions.Cluster cluster = DcsOptions.read(store.settings(), scope);
            ControlStore.StoredConfig config = cluster.seen().config();
            add(
                    "dynamic-configuration.json",
                    () -> config == null ? "{}" : redaction.configuration(config.json()));
            add(
                    "events.json",
                    () ->
                            ClusterEvents.read(store.settings()).events().stream()
                                    .map(ClusterEvent::json)
                                    .toList()
                                    .toString());
            return cluster.view().members();
        } catch (CommandException failure) {
            add("etcd.txt", () -> String.valueOf(failure.getMessage()));
            return Objects.requireNonNullElse(MembersWithoutDcs.of(store), List.of());
        }
    }

    private void ofMember(MemberApi api, Member member) {
        String folder =
                "member-" + URLEncoder.encode(member.name().value(), StandardCharsets.UTF_8) + "/";
        MemberApi.MemberApiResponse status = api.get(member, "/patroni");
        add(folder + "status.json", status::text);
        if (status.status() == 0) {
            return;
        }
        Map.of(
                        "cluster.json",
                        "/cluster",
                        "why.json",
                        "/why",
                        "journal.json",
                        "/events?limit=" + Journal.SHOWN,
                        "metrics.txt",
                        "/metrics")
                .forEach((name, path) -> add(folder + name, () -> api.get(member, path).text()));
        MemberApi.MemberApiResponse inside = api.send(member, "POST", "/ui/inspect", "{}");
        ObjectNode logs = inside.json();
        add(
                folder + "logs.json",
                () ->
                        logs == null
                                ? inside.text()
                                : logs.retain("agent_log", "server_log").toString());
    }

    private void add(String name, ReportSource source) {
        try {
            files.put(name, source.read());
        } catch (CommandException | IOException failure) {
            files.put(name, "This information could not be read: " + failure.getMessage());
        }
    }

    private void write(Path file) throws CommandException {
        try (var zip =
                new ZipOutputStream(
                        Files.newOutputStream(Files.createFile(file, DurableFiles.PRIVATE_FILE)))) {
            for (Map.Entry<String, String> one : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(one.getKey()));
                zip.write(redaction.file(one.getValue()).getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException failure) {
            throw CommandException.usage(
                    "--output: " + FileFailure.text(failure) + "; expected a new file");
        }
    }
}
