package io.tamada.node.etcd;

import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Tracks which etcd version last ran on this member's data. etcd must be upgraded one minor
/// version at a time, and 3.6 relies on membership data that only 3.5.26 and later repair
/// (https://etcd.io/docs/latest/upgrades/upgrade_3_6).
final class DataVersion {

    private static final int MAX_STEP = 1;
    private static final int TRUSTS_THE_LIST = 6;
    private static final int PUTS_IT_RIGHT = 26;

    /// Matches the cluster version in etcd's database, which is used if an older agent did not
    /// record the version.
    private static final Pattern STORED = Pattern.compile("clusterVersion3\\.(\\d{1,2})\\.");

    private static final int BLOCK_BYTES = 1 << 20;
    private static final int OVERLAP_BYTES = 32;

    private final Path note;
    private final Path database;

    DataVersion(Path directory, Path data) {
        this.note = directory.resolve("last-version");
        this.database = data.resolve("member").resolve("snap").resolve("db");
    }

    /// @param patch -1 if the patch version is unknown.
    private record Last(int minor, int patch) {}

    void ranBy(EtcdBinary program) throws IOException {
        boolean _ = DurableFiles.replace(note, program.version() + "\n");
    }

    /// Returns the reason why this binary must not run on the data, or null if it may. A downgrade
    /// is left for etcd itself to check.
    @Nullable String whyNot(EtcdBinary program) throws IOException {
        Last last = last();
        if (last == null || program.minor() <= last.minor) {
            return null;
        }
        int next = last.minor + MAX_STEP;
        if (program.minor() > next) {
            return ("the etcd data was written by etcd 3.%d, but the installed version"
                            + " is %s; upgrade one minor version at a time, to 3.%d first")
                    .formatted(last.minor, program.version(), next);
        }
        return program.minor() == TRUSTS_THE_LIST && last.patch < PUTS_IT_RIGHT
                ? ("the etcd data was written by etcd 3.%d%s, but the installed"
                                + " version is %s; run 3.%d.%d or later on this data first")
                        .formatted(
                                last.minor,
                                last.patch < 0 ? "" : "." + last.patch,
                                program.version(),
                                last.minor,
                                PUTS_IT_RIGHT)
                : null;
    }

    private @Nullable Last last() throws IOException {
        String text = DurableFiles.readOrNull(note);
        Matcher version = EtcdBinary.VERSION.matcher(text == null ? "" : text);
        if (version.find()) {
            return new Last(Integer.parseInt(version.group(1)), Integer.parseInt(version.group(2)));
        }
        int minor = stored();
        return minor < 0 ? null : new Last(minor, -1);
    }

    /// Returns the highest minor version in the database, or -1 if there is none. The cluster
    /// version only increases, and stale pages may still contain earlier values.
    private int stored() throws IOException {
        int highest = -1;
        if (Files.notExists(database)) {
            return highest;
        }
        try (InputStream in = Files.newInputStream(database)) {
            String before = "";
            for (byte[] block = in.readNBytes(BLOCK_BYTES);
                    block.length > 0;
                    block = in.readNBytes(BLOCK_BYTES)) {
                String text = before + new String(block, StandardCharsets.ISO_8859_1);
                Matcher found = STORED.matcher(text);
                while (found.find()) {
                    highest = Math.max(highest, Integer.parseInt(found.group(1)));
                }
                before = text.substring(Math.max(0, text.length() - OVERLAP_BYTES));
            }
        }
        return highest;
    }
}
