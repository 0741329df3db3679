package io.tamada.chaos.architecture;

import static io.tamada.chaos.architecture.SourceTree.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A simple name identifies one class, so that a search or a stack trace leads to one place.
///
/// The variants of a sealed type that are nested in it, such as `WriteResult.Refused`, are exempt,
/// because they are read together with the name of that type.
@Tag("slow")
class UniqueClassNamesTest {

    @Test
    void topLevelClassesOfProductAndTestsHaveDistinctNames() throws IOException {
        Map<String, List<String>> locations = new TreeMap<>();
        for (Path source : sources("(main|test)")) {
            String name = String.valueOf(source.getFileName()).replace(".java", "");
            add(locations, name, ROOT.relativize(source).toString());
        }
        assertThat(locations).containsKeys("HaLoop", "UniqueClassNamesTest");
        assertThat(duplicates(locations)).isEmpty();
    }

    @Test
    void nestedClassesOfTheProductHaveDistinctNames() throws IOException {
        Map<String, List<String>> locations = new TreeMap<>();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
            var sources = files.getJavaFileObjectsFromPaths(sources("main"));
            var task = (JavacTask) compiler.getTask(null, files, null, null, null, sources);
            for (CompilationUnitTree unit : task.parse()) {
                for (Tree declaration : unit.getTypeDecls()) {
                    if (declaration instanceof ClassTree type) {
                        String name = type.getSimpleName().toString();
                        add(locations, name, unit.getPackageName() + "." + name);
                        addNested(locations, type, name);
                    }
                }
            }
        }
        assertThat(locations).containsKeys("HaLoop", "Ticket");
        assertThat(duplicates(locations)).isEmpty();
    }

    private static void addNested(
            Map<String, List<String>> locations, ClassTree outer, String outerName) {
        for (Tree member : outer.getMembers()) {
            if (member instanceof ClassTree nested) {
                String name = outerName + "." + nested.getSimpleName();
                if (!isVariant(nested, outer)) {
                    add(locations, nested.getSimpleName().toString(), name);
                }
                addNested(locations, nested, name);
            }
        }
    }

    private static boolean isVariant(ClassTree nested, ClassTree outer) {
        String supertypes = nested.getExtendsClause() + "," + nested.getImplementsClause();
        return outer.getModifiers().getFlags().contains(Modifier.SEALED)
                && Pattern.compile("\\b" + outer.getSimpleName() + "\\b")
                        .matcher(supertypes)
                        .find();
    }

    private static void add(Map<String, List<String>> locations, String name, String location) {
        locations.computeIfAbsent(name, _ -> new ArrayList<>()).add(location);
    }

    private static List<List<String>> duplicates(Map<String, List<String>> locations) {
        return locations.values().stream().filter(found -> found.size() > 1).toList();
    }

    /// @param sourceSets a regular expression for the directory below `src`.
    private static List<Path> sources(String sourceSets) throws IOException {
        return SourceTree.files(".*/src/" + sourceSets + "/java/.*/\\w+\\.java");
    }
}
