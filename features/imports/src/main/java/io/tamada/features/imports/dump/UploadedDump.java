package io.tamada.features.imports.dump;

import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A dump that a command has sent to the leader: one file, or the files of the directory format.
///
/// @param work the private directory of the import.
public record UploadedDump(Path work) {

    /// The name of the only file of a dump that is not a directory.
    public static final String SINGLE_FILE = "dump";

    public static final String DIRECTORY_FILE =
            "toc[.]dat|blobs(_\\d{1,10})?[.]toc|(blob_)?\\d{1,10}[.]dat([.](gz|lz4|zst))?";

    public enum DumpFormat {
        PLAIN,
        CUSTOM,
        TAR,
        DIRECTORY
    }

    private Path directory() {
        return work.resolve("upload");
    }

    public boolean exists() {
        return Files.isDirectory(directory());
    }

    /// Returns what `pg_restore` or `psql` reads.
    public Path path() {
        Path file = Files.exists(extracted()) ? extracted() : directory().resolve(SINGLE_FILE);
        return Files.exists(file) ? file : directory();
    }

    /// Stores a piece of a file, and returns the size of the file. A piece can be sent again.
    public long write(String name, long offset, byte[] bytes) throws IOException {
        if (!name.equals(SINGLE_FILE) && !name.matches(DIRECTORY_FILE)) {
            throw ProblemException.invalidRequest(
                    "file: found another name, expected dump or the name of a file in the directory format of pg_dump");
        }
        Files.createDirectories(directory(), DurableFiles.PRIVATE_DIRECTORY);
        try (FileChannel file =
                FileChannel.open(
                        directory().resolve(name),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
            if (offset < 0 || offset > file.size()) {
                throw new ProblemException(
                        409,
                        "upload_incomplete",
                        "The leader has only %d bytes of the file, probably because it has changed. Repeat the command."
                                .formatted(file.size()));
            }
            for (ByteBuffer piece = ByteBuffer.wrap(bytes); piece.hasRemaining(); ) {
                var _ = file.write(piece, offset + piece.position());
            }
            return file.size();
        }
    }

    /// Brings the dump into a form that `pg_restore` or `psql` reads, and writes it to disk.
    ///
    /// @param warnings receives each conversion that can have changed a value.
    public void unpack(ImportTools tools, Consumer<String> warnings)
            throws IOException, SqlFailure, InterruptedException {
        Files.deleteIfExists(extracted());
        new PackedDump(directory().resolve(SINGLE_FILE), tools).unpack();
        if (format() == DumpFormat.PLAIN) {
            new WindowsText(path(), warnings).normalize();
        }
        try (Stream<Path> files = Files.list(directory())) {
            for (Path each : (Iterable<Path>) files::iterator) {
                requireNoOtherFiles(each);
                try (FileChannel channel = FileChannel.open(each, StandardOpenOption.WRITE)) {
                    channel.force(true);
                }
            }
        }
    }

    /// The tables of contents name the files that `pg_restore` loads, which could otherwise be any
    /// that the agent can read.
    private static void requireNoOtherFiles(Path file) throws IOException {
        String name = file.getFileName().toString();
        if (name.endsWith(".toc") || name.equals("toc.dat")) {
            try (var scanner = new java.util.Scanner(file, StandardCharsets.ISO_8859_1)) {
                if (scanner.findWithinHorizon(name.endsWith(".toc") ? "/" : "\0[./]*[.][.]/", 0)
                        != null) {
                    throw new IOException(
                            "%s refers to a file outside of the dump".formatted(name));
                }
            }
        }
    }

    /// Takes one database out of the output of `pg_dumpall`. Must follow [#unpack].
    ///
    /// @param wanted null to take the database with the new name, or else the only one.
    /// @return the name of the database, or null if the file has another format.
    public @Nullable String selectDatabase(@Nullable String wanted, String newName)
            throws IOException {
        var cluster = new ClusterDump(path());
        if (format() == DumpFormat.PLAIN && cluster.exists()) {
            return cluster.extract(wanted, newName, extracted());
        } else if (wanted != null) {
            throw new IOException(
                    "--source-database applies only to the output of pg_dumpall; omit it");
        }
        return null;
    }

    private Path extracted() {
        return work.resolve("database.sql");
    }

    /// Must follow [#unpack].
    public DumpFormat format() throws IOException {
        if (Files.isDirectory(path())) {
            return DumpFormat.DIRECTORY;
        }
        byte[] first = PackedDump.beginning(path());
        return new String(first, StandardCharsets.ISO_8859_1).startsWith("PGDMP")
                ? DumpFormat.CUSTOM
                : PackedDump.isTar(first) ? DumpFormat.TAR : DumpFormat.PLAIN;
    }
}
