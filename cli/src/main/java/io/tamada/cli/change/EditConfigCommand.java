package io.tamada.cli.change;

import io.tamada.cli.editor.Editor;
import io.tamada.command.ClusterArgument;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.GroupedAs;
import io.tamada.command.MemberApi;
import io.tamada.command.OperatorIdentity;
import io.tamada.command.Prompter;
import io.tamada.command.RemoteCluster;
import io.tamada.command.StandbyPromotion;
import io.tamada.command.UnifiedDiff;
import io.tamada.command.YesOption;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ConfigChange.Author;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.ControlStore.StoredConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.rest.control.JsonBody;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/// Changes the dynamic configuration, by options, a file, or an editor.
@GroupedAs(parent = "config", name = "edit")
@Command(
        name = "edit-config",
        description = {
            "Change the dynamic configuration of the cluster.",
            "The dynamic configuration is stored in etcd and applies to all members. Without --set, --pg, --apply or --replace, the command opens it in $EDITOR. The change is shown and validated before it is stored."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada config edit",
            "  tamada config edit --pg work_mem=8MB",
            "  tamada config edit --set synchronous_mode=true --yes"
        })
public final class EditConfigCommand extends DcsCommand {

    private static final String YAML = "a YAML file";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Mixin private ClusterArgument clusterArgument = new ClusterArgument();

    @Option(
            names = {"-q", "--quiet"},
            description = "Do not show the changes.")
    private boolean quiet;

    @Option(
            names = {"-s", "--set"},
            paramLabel = "PATH=VALUE",
            description =
                    "Set one setting of Tamada, such as ttl=20; for a PostgreSQL parameter, use -p. An empty value or null removes the setting. The option can be repeated.")
    private List<String> pairs = new ArrayList<>();

    @Option(
            names = {"-p", "--pg"},
            paramLabel = "NAME=VALUE",
            description =
                    "Set a PostgreSQL parameter. This is short for --set postgresql.parameters.NAME=VALUE. The option can be repeated.")
    private List<String> parameters = new ArrayList<>();

    @Option(
            names = {"--apply"},
            paramLabel = "FILE",
            description = "Merge a YAML file into the configuration. Use - for standard input.")
    private @Nullable String applied;

    @Option(
            names = {"--replace"},
            paramLabel = "FILE",
            description =
                    "Replace the whole configuration with a YAML file. Use - for standard input.")
    private @Nullable String replacement;

    @Option(
            names = "--dry-run",
            description = "Only show and check the changes, and store nothing.")
    private boolean dryRun;

    @Mixin private YesOption.YesOrForceOption yes = new YesOption.YesOrForceOption();

    /// The new configuration.
    ///
    /// @param text the YAML text as the user wrote it.
    /// @param file the temporary file of the editor, or null if no editor was used.
    private record Edit(ObjectNode document, String text, @Nullable Path file) {}

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        DcsSettings settings = store.settings();
        String name = DcsOptions.scope(clusterArgument.name, settings);
        var seen = DcsOptions.read(settings, name).seen();
        StoredConfig stored = seen.config();
        if (stored == null) {
            throw new DcsOptions.CommandException(
                    1, "The config key does not exist in the cluster " + name);
        }
        ObjectNode before = JsonBody.parse(stored.json());
        if (before == null) {
            throw new DcsOptions.CommandException(
                    1, "the config key in etcd does not contain a JSON object");
        }
        Edit edit = edit(before, name);
        if (edit.document().equals(before)) {
            remove(edit.file());
            if (!quiet) {
                print("Not changed\n");
            }
            return;
        }
        RetentionEdit retention = RetentionEdit.of(before, edit.document());
        if (!retention.document().equals(edit.document())) {
            edit =
                    new Edit(
                            retention.document(),
                            ConfigEdit.text(retention.document()),
                            edit.file());
        }
        if (!quiet) {
            showChanges(ConfigEdit.text(before), edit.text());
        }
        judge(store, stored.json(), edit);
        retention.warnings().forEach(this::warn);
        String promotion = StandbyPromotion.warning(seen.view());
        ClusterConfig after =
                ClusterConfigCodec.decode(Bytes.utf8(JsonBody.write(edit.document())), _ -> {});
        if (promotion != null && after != null && !after.standbyCluster()) {
            warn("This change promotes the standby cluster. " + promotion);
        }
        if (!quiet) {
            retention.messages().forEach(message -> print(message + "\n"));
        }
        boolean piped = STANDARD_INPUT.equals(applied) || STANDARD_INPUT.equals(replacement);
        if (dryRun) {
            print("This was a dry run. Nothing was changed.\n");
        } else if (piped && !yes.isGiven()) {
            print("Use --force option to apply changes\n");
        } else if (yes.confirms(this, "Apply these changes?")) {
            write(settings, name, edit, stored.revision());
            print("Configuration changed\n");
        }
        remove(edit.file());
    }

    private Edit edit(ObjectNode before, String name) throws DcsOptions.CommandException {
        ObjectNode wanted = before;
        if (replacement != null) {
            wanted = ConfigEdit.merged(JsonBody.empty(), file(replacement));
        }
        if (applied != null) {
            wanted = ConfigEdit.merged(wanted, file(applied));
        }
        List<String> all = new ArrayList<>(pairs);
        parameters.forEach(pair -> all.add("postgresql.parameters." + pair.stripLeading()));
        if (!all.isEmpty()) {
            wanted = ConfigEdit.set(wanted, all);
        }
        if (replacement != null || applied != null || !all.isEmpty()) {
            return new Edit(wanted, ConfigEdit.text(wanted), null);
        }
        Path edited = edited(ConfigEdit.text(before), name);
        String text = text(edited.toString(), YAML);
        ObjectNode document = ConfigEdit.read(text, edited.toString());
        return new Edit(ConfigEdit.merged(JsonBody.empty(), document), text, edited);
    }

    private static Path edited(String text, String name) throws DcsOptions.CommandException {
        Editor editor = Editor.of(System.getenv("EDITOR"), System.getenv("PATH"));
        if (editor == null) {
            throw new DcsOptions.CommandException(
                    1, "EDITOR environment variable is not set. editor or vi are not available");
        }
        try {
            return editor.edit(text, name);
        } catch (IOException failed) {
            throw new DcsOptions.CommandException(1, String.valueOf(failed.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new DcsOptions.CommandException(1, "interrupted");
        }
    }

    private static ObjectNode file(String name) throws DcsOptions.CommandException {
        return ConfigEdit.read(
                text(name, YAML), name.equals(STANDARD_INPUT) ? "standard input" : name);
    }

    private void showChanges(String before, String after) {
        boolean coloured = Prompter.isTerminal() && System.getenv("NO_COLOR") == null;
        for (String line : UnifiedDiff.of(before, after)) {
            print((coloured ? coloured(line) : line) + "\n");
        }
    }

    private static String coloured(String line) {
        return switch (line.charAt(0)) {
            case '+' -> "\u001b[32m" + line + "\u001b[0m";
            case '-' -> "\u001b[31m" + line + "\u001b[0m";
            case '@' -> "\u001b[36m" + line + "\u001b[0m";
            default -> line;
        };
    }

    private void judge(DcsOptions store, String before, Edit edit)
            throws DcsOptions.CommandException {
        ConfigTrial.TrialResult verdict =
                ConfigTrial.of(before, JsonBody.write(edit.document()), store.agent());
        ConfigTrial.TrialResult ofMember =
                store.isRemote() && verdict.errors().isEmpty()
                        ? ConfigTrial.onMember(store.settings(), before, edit.document())
                        : null;
        if (ofMember != null) {
            verdict = ofMember;
        }
        // With a token, the member that receives the change checks it in any case.
        if ((dryRun || !store.isRemote())
                && edit.document()
                        .path("postgresql")
                        .propertyStream()
                        .anyMatch(setting -> setting.getKey().matches("(parameters|pg_hba).*"))) {
            verdict.notes().forEach(this::warn);
        }
        verdict.warnings().forEach(this::warn);
        if (!verdict.errors().isEmpty()) {
            throw new DcsOptions.CommandException(
                    1, String.join("\n", verdict.errors()) + kept(edit.file()));
        }
    }

    private static WriteResult writeThroughApi(DcsSettings settings, Edit edit, long revision)
            throws DcsOptions.CommandException {
        MemberApi.MemberApiResponse response =
                new MemberApi(settings)
                        .send(
                                RemoteCluster.members(settings).getFirst(),
                                "PUT",
                                "/config?revision=" + revision,
                                JsonBody.write(edit.document()));
        return switch (response.status()) {
            case 200 -> new WriteResult.Done();
            case 409 -> new WriteResult.Refused(response.text());
            case 0, 502 -> new WriteResult.Unknown(response.text());
            default ->
                    throw new DcsOptions.CommandException(1, response.text() + kept(edit.file()));
        };
    }

    private static void write(DcsSettings settings, String name, Edit edit, long revision)
            throws DcsOptions.CommandException {
        WriteResult result =
                settings.isRemote()
                        ? writeThroughApi(settings, edit, revision)
                        : DcsOptions.query(
                                settings,
                                name,
                                control ->
                                        control.replaceConfig(
                                                JsonBody.write(edit.document()),
                                                revision,
                                                new Author(
                                                        OperatorIdentity.name(),
                                                        "tamada edit-config",
                                                        Instant.now().toEpochMilli()),
                                                TIMEOUT));
        switch (result) {
            case WriteResult.Done() -> {}
            case WriteResult.Refused _ ->
                    throw new DcsOptions.CommandException(
                            1,
                            "Config modification aborted due to concurrent changes"
                                    + kept(edit.file()));
            case WriteResult.Unknown(String reason) ->
                    throw new DcsOptions.CommandException(
                            1,
                            "it is not known whether the configuration was changed: "
                                    + reason
                                    + kept(edit.file()));
        }
    }

    private static String kept(@Nullable Path file) {
        return file == null ? "" : "\nYour changes are saved in " + file;
    }

    private static void remove(@Nullable Path file) throws DcsOptions.CommandException {
        try {
            if (file != null) {
                Files.deleteIfExists(file);
            }
        } catch (IOException stays) {
            throw new DcsOptions.CommandException(1, "cannot remove " + file);
        }
    }
}
