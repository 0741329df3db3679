package io.tamada.features.imports.dump;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/// A dump that a command has sent to the leader: one file, or the files of the directory format.
///
/// @param work the private directory of the import.
public record UploadedDump(Path work) {

    /// The name of the only file of a dump that is not a directory.
    public static final String SINGLE_FILE = "dump";

    public static final String DIRECTORY_FILE =
            "toc[.]dat|blobs(_\\d{1,10})?[.]toc|(blob_)?\\d{1,10}[.]dat([.](gz|lz4|zst))?";

    private static final int TAR_MAGIC_OFFSET = 257;

    /// A program that decompresses a file in place, and the first bytes of such a file.
    private record Decompressor(String magic, String program, String suffix) {}

    private static final List<Decompressor> DECOMPRESSORS =
            List.of(
                    new Decompressor("1f8b", "gzip", ".gz"),
                    new Decompressor("28b52ffd", "zstd", ".zst"),
                    new Decompressor("04224d18", "lz4", ".lz4"),
                    new Decompressor("fd377a585a00", "xz", ".xz"),
                    new Decompressor("425a68", "bzip2", ".bz2"));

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
        Path file = directory().resolve(SINGLE_FILE);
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

    /// Decompresses the dump, and writes it to disk.
    public void unpack(ImportTools tools) throws IOException, SqlFailure, InterruptedException {
        Path file = path();
        String first = Files.isDirectory(file) ? "" : HexFormat.of().formatHex(beginning(file));
        for (Decompressor kind : DECOMPRESSORS) {
            if (first.startsWith(kind.magic())) {
                Path packed = Files.move(file, file.resolveSibling(SINGLE_FILE + kind.suffix()));
                // Without the option -m, lz4 would write to its standard output.
                if (!tools.run(
                        kind.program(),
                        List.of(kind.program().equals("lz4") ? "-dm" : "-d", packed.toString()))) {
                    throw new IOException(
                            "%s cannot decompress the file on the leader: %s"
                                    .formatted(
                                            kind.program(),
                                            Tool.lastLines(tools.log(), 0)
                                                    .replace(packed.toString(), "the file")));
                }
                Files.deleteIfExists(packed);
            }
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

    private static byte[] beginning(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(TAR_MAGIC_OFFSET + 5);
        }
    }

    /// Must follow [#unpack].
    public DumpFormat format() throws IOException {
        if (Files.isDirectory(path())) {
            return DumpFormat.DIRECTORY;
        }
        String first = new String(beginning(path()), StandardCharsets.ISO_8859_1);
        return first.startsWith("PGDMP")
                ? DumpFormat.CUSTOM
                : first.startsWith("ustar", TAR_MAGIC_OFFSET) ? DumpFormat.TAR : DumpFormat.PLAIN;
    }
}
