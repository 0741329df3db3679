package io.tamada.features.maintenance;

import io.tamada.core.member.CollationVersions;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Interprets `/proc/PID/maps` of a postmaster. A package manager renames a new file over the old
/// one, and the kernel then marks the mapping of the old one as deleted.
final class MappedFiles {

    /// Runs a program and returns its output.
    interface ProgramOutput {
        String of(String... command) throws IOException;
    }

    /// Shared memory is also shown as deleted, but is not executable. The suffixes are the
    /// temporary names of dpkg and rpm.
    private static final Pattern DELETED_CODE =
            Pattern.compile(
                    "\\S+ ..x. \\S+ \\S+ \\d+ +(/(?!memfd:|dev/zero|SYSV).*?)(?:\\.dpkg-(?:new|tmp)|;\\p{XDigit}{8})? \\(deleted\\)");

    private static final Pattern C_LIBRARY = Pattern.compile(".*/libc(\\.so\\.6|-[\\d.]+\\.so)");

    /// ICU changes the order of text only in a major version, which is part of the file's name.
    private static final Pattern ICU = Pattern.compile("libicui18n\\.so\\.(\\d+)");

    private MappedFiles() {}

    static List<String> replaced(String maps) {
        return maps.lines()
                .filter(line -> line.endsWith(" (deleted)"))
                .map(DELETED_CODE::matcher)
                .filter(Matcher::matches)
                .map(line -> line.group(1))
                .distinct()
                .sorted()
                .toList();
    }

    /// Returns why a restart may change the order of text, or null if it does not.
    ///
    /// @param running the versions that the server reports. A library without a version there
    ///     provides no collation whose order could change.
    /// @param program the installed binary `postgres`.
    static @Nullable String collationChange(
            String maps, CollationVersions running, String program, ProgramOutput output) {
        try {
            if (running.libc() != null
                    && replaced(maps).stream().anyMatch(C_LIBRARY.asMatchPredicate())) {
                String installed =
                        output.of("getconf", "GNU_LIBC_VERSION").replace("glibc", "").strip();
                if (!installed.equals(running.libc())) {
                    return "the C library changes from %s to %s"
                            .formatted(running.libc(), installed);
                }
            }
            Matcher loaded = ICU.matcher(maps);
            if (running.icu() != null && loaded.find()) {
                Matcher linked = ICU.matcher(output.of("ldd", program));
                String installed = linked.find() ? linked.group(1) : "none";
                if (!installed.equals(loaded.group(1))) {
                    return "ICU changes from %s to %s".formatted(loaded.group(1), installed);
                }
            }
            return null;
        } catch (IOException failure) {
            return "the versions of the installed libraries are unknown (%s)"
                    .formatted(failure.getMessage());
        }
    }
}
