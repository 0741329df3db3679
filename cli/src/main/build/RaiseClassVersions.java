import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/// A step of the build that converts the Java 5 class files of a jar to the format of Java 8.
///
/// The AOT cache of Java 25 omits classes without stack maps, so every command would load and
/// verify those of picocli again. The instructions of the classes do not change.
final class RaiseClassVersions {

    private static final ClassFileVersion VERSION =
            ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0);

    /// The methods must be copied instruction by instruction, or they would get no stack maps.
    private static final ClassTransform RAISE =
            ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
                    .andThen((out, it) -> out.with(it instanceof ClassFileVersion ? VERSION : it));

    private RaiseClassVersions() {}

    public static void main(String[] arguments) throws IOException {
        Path jar = Path.of(arguments[0]);
        Path fresh = Path.of(jar + ".new");
        try (var classes = new URLClassLoader(new URL[] {jar.toUri().toURL()});
                var in = new ZipFile(jar.toFile());
                var out = new ZipOutputStream(Files.newOutputStream(fresh))) {
            var format =
                    ClassFile.of(
                            ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
                            ClassFile.ClassHierarchyResolverOption.of(
                                    ClassHierarchyResolver.ofResourceParsing(classes).cached()));
            for (ZipEntry entry : in.stream().toList()) {
                byte[] content = in.getInputStream(entry).readAllBytes();
                // The original time keeps the build reproducible.
                var copy = new ZipEntry(entry.getName());
                copy.setTimeLocal(entry.getTimeLocal());
                out.putNextEntry(copy);
                out.write(entry.getName().endsWith(".class") ? raised(format, content) : content);
            }
        }
        Files.move(fresh, jar, StandardCopyOption.REPLACE_EXISTING);
    }

    private static byte[] raised(ClassFile format, byte[] content) {
        ClassModel model = format.parse(content);
        if (model.majorVersion() >= ClassFile.JAVA_6_VERSION) {
            return content;
        }
        byte[] raised = format.transformClass(model, RAISE);
        for (VerifyError error : format.verify(raised)) {
            throw error;
        }
        return raised;
    }
}
