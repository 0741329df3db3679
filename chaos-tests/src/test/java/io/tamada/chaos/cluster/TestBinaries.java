package io.tamada.chaos.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/// The programs of PostgreSQL that clusters are made of.
public final class TestBinaries {

    private static final Path INSTALLED = Path.of("/usr/lib/postgresql");

    /// Those of the newest version that is installed, unless `--oldest` has selected another.
    public static final Path POSTGRES =
            Optional.ofNullable(Integer.getInteger("tamada.postgres"))
                    .map(TestBinaries::ofVersion)
                    .orElseGet(() -> installed(newest()));

    private TestBinaries() {}

    /// Whether `--oldest` has selected the version.
    public static boolean isOldest() {
        return Integer.getInteger("tamada.postgres") != null;
    }

    private static int newest() {
        try (Stream<Path> versions = Files.list(INSTALLED)) {
            return versions.map(version -> version.getFileName().toString())
                    .filter(name -> name.matches("[0-9]+"))
                    .flatMapToInt(name -> IntStream.of(Integer.parseInt(name)))
                    .filter(major -> isServer(installed(major)))
                    .max()
                    .orElseThrow(() -> new IllegalStateException("no server in " + INSTALLED));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the binaries of a major version, next to which the agent finds the other versions.
    /// The test is skipped if `./tamada test` could not provide that version.
    public static Path ofVersion(int major) {
        String versions = System.getenv("TAMADA_TEST_POSTGRES_VERSIONS");
        Path directory = versions == null ? installed(major) : Path.of(versions, major + "/bin");
        Assumptions.assumeTrue(isServer(directory), "PostgreSQL " + major + " is not installed");
        return directory;
    }

    static Path installed(int major) {
        return INSTALLED.resolve(major + "/bin");
    }

    static boolean isServer(Path binDirectory) {
        return Files.isExecutable(binDirectory.resolve("postgres"));
    }

    /// The version that a program tells, such as `17.10`.
    static String version(String... line) {
        String reported =
                Launched.run(
                        Launched.As.CALLER, Path.of("/"), Duration.ofSeconds(30), List.of(line));
        for (String word : reported.split("\\s+", -1)) {
            if (word.matches("[0-9]+[.a-z].*")) {
                return word.replaceFirst("-.*", "");
            }
        }
        throw new IllegalStateException(String.join(" ", line) + " tells no version: " + reported);
    }

    /// Fills a directory with links to [#POSTGRES], except for the server, which is a copy.
    public static void linkInto(Path directory) throws IOException {
        try (Stream<Path> installed = Files.list(POSTGRES)) {
            for (Path program : installed.toList()) {
                Files.createSymbolicLink(directory.resolve(program.getFileName()), program);
            }
        }
        replaceServerIn(directory);
    }

    /// Replaces the file of the server as a package manager does.
    public static void replaceServerIn(Path directory) throws IOException {
        Path next = Files.copy(POSTGRES.resolve("postgres"), directory.resolve("postgres.new"));
        Files.move(next, directory.resolve("postgres"), StandardCopyOption.ATOMIC_MOVE);
    }
}
