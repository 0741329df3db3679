package io.tamada.features.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// A repository in memory, and the commands of pgBackRest that work on it. A command has its
/// effects in the order in which pgBackRest has them, with a crash point after each one.
public final class FakeRepository {

    private static final String BACKUPS = "backup/shop/";
    private static final String MANIFEST = "/backup.manifest";
    private static final String DATA = "/bundle/1";

    /// An entry of `backup.info`. The backup has begun and ended in one segment.
    public record StoredBackup(
            String label, WalSegment segment, Instant time, Map<String, String> annotations) {

        public boolean isFull() {
            return !label.contains("_");
        }

        String fullLabel() {
            return label.substring(0, label.indexOf('F') + 1);
        }
    }

    /// The contents of the files, by path.
    public final SortedMap<String, String> files = new TreeMap<>();

    /// The backups that `pgbackrest info` lists, oldest first.
    public final List<StoredBackup> backups = new ArrayList<>();

    /// Selects the commands that fail without an effect, by name.
    public Predicate<String> failing = _ -> false;

    /// Whether `backup.info` cannot be written until the files of a backup are removed. Space that
    /// the removal of WAL frees is taken by the archiver.
    public boolean isFull;

    private final BackupClusterModel model;

    /// The major versions that the stanza has had. Each has an archive of its own.
    private final List<Integer> versions = new ArrayList<>();

    /// The position in [#versions], counted from 1, by the label of a backup.
    private final Map<String, Integer> versionOf = new HashMap<>();

    private int labels;

    FakeRepository(BackupClusterModel model) {
        this.model = model;
    }

    public List<String> labels() {
        return backups.stream().map(StoredBackup::label).toList();
    }

    /// Returns the labels of the backups that have files, whether or not they are listed.
    public List<String> directories() {
        return List.copyOf(entries(BACKUPS, false).keySet());
    }

    public List<StoredBackup> backupsOf(DurableOperation operation) {
        return backups.stream()
                .filter(it -> operation.id().equals(it.annotations().get(BackupEntry.OPERATION)))
                .toList();
    }

    /// Returns the numbers of the archived segments.
    public List<Integer> segments() {
        return files.keySet().stream()
                .filter(it -> it.endsWith(".lz4"))
                .map(it -> it.substring(it.lastIndexOf('/') + 1))
                .map(it -> Integer.parseInt(it, 16, 24, 16))
                .toList();
    }

    /// Asserts that a backup is listed, and has its files and the WAL that makes it consistent.
    public void assertRestorable(String label) {
        assertThat(labels()).contains(label);
        StoredBackup backup = backups.get(labels().indexOf(label));
        assertThat(files)
                .containsKeys(
                        BACKUPS + label + MANIFEST,
                        BACKUPS + label + DATA,
                        BACKUPS + backup.fullLabel() + DATA,
                        path(Objects.requireNonNull(versionOf.get(label)), backup.segment()));
    }

    /// The segments have no contents, so they get a format in which the catalog seeks no times.
    private String path(int version, WalSegment segment) {
        String name = segment.toString();
        return archiveOf(version)
                + name.substring(0, 16)
                + "/"
                + name
                + "-"
                + "0".repeat(40)
                + ".lz4";
    }

    private String archiveOf(int version) {
        return "archive/shop/%d-%d/".formatted(versions.get(version - 1), version);
    }

    /// Creates the stanza, or upgrades it to the version of the model.
    void createStanza() {
        if (!acceptsVersion()) {
            versions.add(model.cluster.major());
        }
    }

    boolean acceptsVersion() {
        return !versions.isEmpty() && versions.getLast() == model.cluster.major();
    }

    void archive(WalSegment segment) {
        files.put(path(versions.size(), segment), "");
    }

    void archive(String name, String contents) {
        files.put(archiveOf(versions.size()) + name, contents);
    }

    void add(StoredBackup backup) {
        files.put(BACKUPS + backup.label() + DATA, "");
        files.put(BACKUPS + backup.label() + MANIFEST, "");
        backups.add(backup);
        versionOf.put(backup.label(), versions.size());
    }

    /// Runs a command, and returns its exit code.
    int run(List<String> arguments, Path output) throws IOException {
        String command = arguments.getFirst();
        String last = arguments.getLast();
        if (failing.test(command)) {
            Files.writeString(output, "ERROR: [049]: Connection refused");
            return 49;
        } else if (isFull && command.equals("expire")) {
            Files.writeString(output, "ERROR: [064]: No space left on device");
            return 64;
        } else if (command.equals("backup") && !acceptsVersion()) {
            Files.writeString(
                    output, "ERROR: [051]: PostgreSQL version does not match stanza version");
            return 51;
        }
        Files.writeString(
                output,
                switch (command) {
                    case "info" -> info();
                    case "repo-ls" -> list(arguments);
                    case "repo-get" -> Objects.requireNonNull(files.get(last));
                    default -> {
                        change(arguments);
                        model.cluster.passCrashPoint();
                        yield "";
                    }
                });
        return 0;
    }

    private void change(List<String> arguments) throws IOException {
        String last = arguments.getLast();
        switch (arguments.getFirst()) {
            case "stanza-create" -> createStanza();
            case "repo-put" -> files.put(last, "");
            case "repo-rm" -> {
                remove(last);
                isFull &= !last.startsWith(BACKUPS);
            }
            case "archive-push" -> {
                assertThat(versions).as("the versions of the stanza").isNotEmpty();
                archive(last.substring(last.lastIndexOf('/') + 1), Files.readString(Path.of(last)));
            }
            case "backup" -> backUp(arguments);
            case "expire" -> expire(options(arguments, "--set="));
            default -> throw new AssertionError(arguments);
        }
    }

    private void backUp(List<String> arguments) {
        assertThat(model.repositoryInUse())
                .as("the repository that receives the WAL")
                .isSameAs(this);
        String time = "20270201-%06d".formatted(++labels);
        String label =
                arguments.contains("--type=full")
                                || backups.isEmpty()
                                || !Objects.equals(
                                        versionOf.get(backups.getLast().label()), versions.size())
                        ? time + "F"
                        : backups.getLast().fullLabel() + "_" + time + "D";
        // pgBackRest resumes an aborted backup, which then has the new contents.
        directories().stream()
                .filter(it -> it.contains("20270201") && !labels().contains(it))
                .forEach(it -> remove(BACKUPS + it));
        files.put(BACKUPS + label + DATA, "");
        model.cluster.passCrashPoint();
        Map<String, String> annotations = new HashMap<>();
        for (String pair : options(arguments, "--annotation=")) {
            annotations.put(
                    pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
        }
        add(new StoredBackup(label, model.switchWal(), Instant.now(), annotations));
    }

    private void expire(List<String> sets) {
        for (String label : labels()) {
            if (sets.stream().anyMatch(label::startsWith)) {
                files.remove(BACKUPS + label + MANIFEST);
            }
        }
        model.cluster.passCrashPoint();
        backups.removeIf(it -> !files.containsKey(BACKUPS + it.label() + MANIFEST));
        model.cluster.passCrashPoint();
        directories().stream()
                .filter(it -> !labels().contains(it))
                .forEach(it -> remove(BACKUPS + it));
    }

    private void remove(String path) {
        files.keySet().removeIf(it -> it.equals(path) || it.startsWith(path + "/"));
    }

    private static List<String> options(List<String> arguments, String prefix) {
        return arguments.stream()
                .filter(it -> it.startsWith(prefix))
                .map(it -> it.substring(prefix.length()))
                .toList();
    }

    private String list(List<String> arguments) {
        var entries = entries(arguments.getLast() + "/", arguments.contains("--recurse"));
        for (String filter : options(arguments, "--filter=")) {
            entries.keySet().removeIf(name -> !name.matches(filter));
        }
        return arguments.contains("--output=json")
                ? ApiJson.text(entries)
                : String.join("\n", entries.keySet());
    }

    /// Every entry has a size of 1 MB.
    private SortedMap<String, Map<String, Integer>> entries(String prefix, boolean recurses) {
        SortedMap<String, Map<String, Integer>> entries = new TreeMap<>();
        for (String path : files.keySet()) {
            if (path.startsWith(prefix)) {
                int slash = recurses ? -1 : path.indexOf('/', prefix.length());
                entries.put(
                        path.substring(prefix.length(), slash < 0 ? path.length() : slash),
                        Map.of("size", 1 << 20));
            }
        }
        return entries;
    }

    private String info() {
        ObjectNode stanza = ApiJson.MAPPER.createObjectNode();
        int code = versions.isEmpty() ? 1 : backups.isEmpty() ? 2 : 0;
        stanza.putObject("status").put("code", code);
        stanza.putArray("repo").addObject().putObject("status").put("code", code);
        ArrayNode history = stanza.putArray("db");
        for (int major : versions) {
            history.addObject()
                    .put("id", history.size())
                    .put("version", Integer.toString(major))
                    .put("system-id", ModelCluster.system(major).value());
        }
        ArrayNode listed = stanza.putArray("backup");
        for (StoredBackup backup : backups) {
            ObjectNode entry = listed.addObject().put("label", backup.label());
            entry.put("type", backup.isFull() ? "full" : "diff");
            if (!backup.isFull()) {
                entry.putArray("reference").add(backup.fullLabel());
            }
            String segment = backup.segment().toString();
            long time = backup.time().getEpochSecond();
            entry.putObject("database").put("id", versionOf.get(backup.label()));
            entry.putObject("archive").put("start", segment).put("stop", segment);
            entry.putObject("timestamp").put("start", time).put("stop", time);
            backup.annotations().forEach(entry.putObject("annotation")::put);
        }
        return "[" + stanza + "]";
    }
}
