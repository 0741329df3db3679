package io.tamada.config;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.ConstructNode;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.Schema;

/// Parses YAML into a tree with line numbers, and records syntax errors as problems. The messages
/// never quote the file, because the faulty line may contain a password.
final class YamlReader {

    /// A configuration file has a few kilobytes. The limit prevents a wrong path, such as a log
    /// file, from exhausting the memory.
    private static final long MAXIMUM_FILE_BYTES = 4L * 1024 * 1024;

    static final int MAXIMUM_DEPTH = 50;

    private static final Set<Tag> UNDERSTOOD =
            Set.of(
                    Untagged.NONE,
                    Tag.STR,
                    Tag.INT,
                    Tag.FLOAT,
                    Tag.BOOL,
                    Tag.NULL,
                    Tag.MAP,
                    Tag.SEQ,
                    Tag.MERGE);

    private final Problems problems;

    YamlReader(Problems problems) {
        this.problems = problems;
    }

    /// Reads a file or a directory. As in Patroni, the `*.yml` and `*.yaml` files of a directory
    /// are merged in the order of their names. Returns null if nothing could be read; the problem
    /// has then been recorded.
    YamlValue.@Nullable Mapping file(Path path) {
        if (!Files.isDirectory(path)) {
            return oneFile(path);
        }
        List<Path> parts = new ArrayList<>();
        try (Stream<Path> listing = Files.list(path)) {
            listing.filter(file -> file.toString().matches(".*\\.ya?ml"))
                    .filter(Files::isRegularFile)
                    .sorted()
                    .forEach(parts::add);
        } catch (IOException e) {
            unreadable(path, e);
            return null;
        }
        if (parts.isEmpty()) {
            problems.error(
                    new Origin(path.toString(), 0),
                    "",
                    "a directory without YAML files",
                    "at least one file that ends in .yml");
            return null;
        }
        YamlValue.Mapping merged = null;
        for (Path part : parts) {
            YamlValue.Mapping tree = oneFile(part);
            if (tree != null) {
                merged = merged == null ? tree : merged.overlaidWith(tree);
            }
        }
        return merged;
    }

    private YamlValue.@Nullable Mapping oneFile(Path path) {
        try {
            if (Files.exists(path) && Files.size(path) > MAXIMUM_FILE_BYTES) {
                problems.error(
                        new Origin(path.toString(), 0),
                        "",
                        "a file of " + Files.size(path) + " bytes",
                        "a YAML file of at most " + MAXIMUM_FILE_BYTES + " bytes");
                return null;
            }
            return text(TextFile.read(path), path.toString());
        } catch (CharacterCodingException _) {
            problems.error(
                    new Origin(path.toString(), 0),
                    "",
                    "bytes that are not valid UTF-8",
                    "UTF-8 text");
        } catch (IOException e) {
            unreadable(path, e);
        }
        return null;
    }

    private void unreadable(Path path, IOException e) {
        String found =
                switch (e) {
                    case NoSuchFileException _ -> "no such file";
                    case java.nio.file.AccessDeniedException _ -> "permission denied";
                    default -> "an error (" + e.getMessage() + ")";
                };
        problems.error(
                new Origin(path.toString(), 0),
                "",
                found,
                "a Patroni YAML file that the user "
                        + System.getProperty("user.name")
                        + " can read");
    }

    /// Parses a document that must be a mapping. Otherwise it records a problem and returns null.
    YamlValue.@Nullable Mapping text(String text, String source) {
        YamlValue value = value(text, source, null);
        if (value instanceof YamlValue.Mapping mapping) {
            return mapping;
        }
        if (value != null) {
            problems.error(value.origin(), "", value.kind(), "a mapping of settings (key: value)");
        }
        return null;
    }

    /// Parses any YAML text. If `at` is given, it is the origin of every value instead of its line.
    @Nullable YamlValue value(String text, String source, @Nullable Origin at) {
        LoadSettings settings =
                LoadSettings.builder()
                        .setLabel(source)
                        .setAllowDuplicateKeys(true)
                        .setMaxAliasesForCollections(MAXIMUM_DEPTH)
                        .setUseMarks(true)
                        .setSchema(new Untagged())
                        .build();
        try {
            Optional<Node> root = new Compose(settings).composeString(TextFile.unmarked(text));
            Origin top = at != null ? at : new Origin(source, 1);
            if (root.isEmpty()) {
                return new YamlValue.Mapping(top, Map.of());
            }
            if (at == null) {
                noteBareKeys(text, source);
            }
            Tree tree = new Tree(source, at);
            YamlValue value = tree.read(root.get(), top, "", 0);
            return tree.hasForeignTags ? null : value;
        } catch (YamlEngineException e) {
            YamlSyntaxError error = YamlSyntaxError.of(text, e);
            problems.error(
                    at != null ? at : new Origin(source, error.line()),
                    "",
                    error.found(),
                    error.expected());
        }
        return null;
    }

    private void noteBareKeys(String text, String source) {
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).strip().matches("\\w+:")) {
                problems.noteBareKey(new Origin(source, i + 1));
            }
        }
    }

    /// Marks scalars that have no explicit tag, so that [Yaml11] can resolve them.
    private static final class Untagged implements Schema {

        static final Tag NONE = new Tag("none");

        @Override
        public ScalarResolver getScalarResolver() {
            return (text, implicit) -> NONE;
        }

        @Override
        public Map<Tag, ConstructNode> getSchemaTagConstructors() {
            return Map.of();
        }
    }

    /// Turns composed nodes into values.
    private final class Tree {
        private final String source;
        private final @Nullable Origin at;

        /// Whether an unknown tag was found. Such values cannot be interpreted, so they are not
        /// validated.
        private boolean hasForeignTags;

        Tree(String source, @Nullable Origin at) {
            this.source = source;
            this.at = at;
        }

        YamlValue read(Node node, Origin origin, String path, int depth) {
            if (depth > MAXIMUM_DEPTH) {
                problems.error(
                        origin, path, "too many levels of nesting", "at most " + MAXIMUM_DEPTH);
                return new YamlValue.Scalar(origin, null, "");
            }
            if (!UNDERSTOOD.contains(node.getTag())) {
                foreignTag(node, origin, path);
            }
            return switch (node) {
                case ScalarNode scalar -> scalar(scalar, origin);
                case SequenceNode sequence -> {
                    List<YamlValue> items = new ArrayList<>();
                    for (Node item : sequence.getValue()) {
                        items.add(read(item, origin(item), path + "[]", depth + 1));
                    }
                    yield new YamlValue.Listing(origin, items);
                }
                case MappingNode mapping -> mapping(mapping, origin, path, depth);
                default -> throw new IllegalStateException("unknown node " + node.getNodeType());
            };
        }

        /// Reports an unknown tag without quoting it, because it may be the start of a password.
        private void foreignTag(Node node, Origin origin, String path) {
            hasForeignTags = true;
            if (node instanceof ScalarNode scalar && scalar.getValue().isEmpty()) {
                YamlSyntaxError error = YamlSyntaxError.needsQuotes(origin.line(), '!');
                problems.error(origin, path, error.found(), error.expected());
            } else {
                problems.error(
                        origin,
                        path,
                        "an unsupported YAML tag (!...)",
                        "a plain value, in quotes if it begins with !");
            }
        }

        private YamlValue.Scalar scalar(ScalarNode node, Origin origin) {
            String text = node.getValue();
            boolean plain =
                    node.getScalarStyle() == ScalarStyle.PLAIN && !node.getTag().equals(Tag.STR);
            return new YamlValue.Scalar(origin, plain ? Yaml11.resolve(text) : text, text);
        }

        private YamlValue.Mapping mapping(MappingNode node, Origin origin, String path, int depth) {
            Map<String, YamlValue> entries = new LinkedHashMap<>();
            Map<String, YamlValue> merged = new LinkedHashMap<>();
            for (NodeTuple tuple : node.getValue()) {
                Origin here = origin(tuple.getKeyNode());
                if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
                    problems.error(here, path, "a key that is not text", "key: value");
                    continue;
                }
                String name = key.getValue();
                if (tuple.getValueNode() instanceof ScalarNode none
                        && none.getValue().isEmpty()
                        && name.matches("[A-Za-z_][\\w.-]*[:=].+")) {
                    // In {user: a, password:b}, the value would be lost and the key would contain a
                    // password.
                    String word = name.replaceFirst("[:=].*", "");
                    problems.error(
                            here,
                            path,
                            "'" + word + "' without a colon and a space after it",
                            word + ": value");
                    continue;
                }
                String full = path.isEmpty() ? name : path + "." + name;
                YamlValue value = read(tuple.getValueNode(), here, full, depth + 1);
                if (name.equals("<<") && key.getScalarStyle() == ScalarStyle.PLAIN) {
                    merge(value, merged);
                } else {
                    YamlValue before = entries.put(name, value);
                    if (before != null) {
                        problems.warning(
                                here,
                                full,
                                "duplicate key (first on line "
                                        + before.origin().line()
                                        + "); the last value is used");
                    }
                }
            }
            merged.forEach(entries::putIfAbsent);
            return new YamlValue.Mapping(origin, entries);
        }

        /// Applies the YAML 1.1 merge key `<<`. Earlier sources take precedence over later ones.
        private void merge(YamlValue value, Map<String, YamlValue> into) {
            switch (value) {
                case YamlValue.Mapping mapping -> mapping.entries().forEach(into::putIfAbsent);
                case YamlValue.Listing list -> list.items().forEach(item -> merge(item, into));
                case YamlValue.Scalar scalar ->
                        problems.error(scalar.origin(), "<<", scalar.kind(), "a mapping");
            }
        }

        private Origin origin(Node node) {
            if (at != null) {
                return at;
            }
            Optional<Mark> mark = node.getStartMark();
            return new Origin(source, mark.map(start -> start.getLine() + 1).orElse(1));
        }
    }
}
