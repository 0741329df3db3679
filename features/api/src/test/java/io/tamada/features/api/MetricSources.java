package io.tamada.features.api;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the names of metrics in the main sources. A sample scrape alone would miss a metric that
/// is exported only in a state that the sample does not cover.
final class MetricSources {

    private static final Pattern MODULE = Pattern.compile("<module>([^<]+)");
    private static final Pattern DEFINES_METRICS =
            Pattern.compile("import io\\.micrometer\\.|\\.(gauge|counter)\\(");
    private static final Pattern NAME =
            Pattern.compile("\"((?:tamada|patroni|postgresql|pgbouncer)(?:[._][a-z0-9]+)+)\"");

    private MetricSources() {}

    /// Returns the modules that define at least one metric.
    static Set<String> modules() throws IOException {
        String pom = Files.readString(ReferencePages.root().resolve("pom.xml"));
        Set<String> modules = new TreeSet<>();
        for (String module : MODULE.matcher(pom).results().map(m -> m.group(1)).toList()) {
            if (!names(module).isEmpty()) {
                modules.add(module);
            }
        }
        return modules;
    }

    /// Returns the names with underscores, as Prometheus spells them.
    static Set<String> names(String module) throws IOException {
        Path sources = ReferencePages.root().resolve(module).resolve("src/main/java");
        Set<String> names = new TreeSet<>();
        if (!Files.isDirectory(sources)) {
            return names;
        }
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
                String source = Files.readString(file);
                if (DEFINES_METRICS.matcher(source).find()) {
                    NAME.matcher(source)
                            .results()
                            .forEach(name -> names.add(name.group(1).replace('.', '_')));
                }
            }
        }
        return names;
    }
}
