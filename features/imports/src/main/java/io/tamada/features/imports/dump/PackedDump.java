package io.tamada.features.imports.dump;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/// Takes a dump out of a compressed file, or out of a zip or tar archive. The result replaces the
/// file: either another file of that name, or the files of the directory format beside it.
record PackedDump(Path file, ImportTools tools) {

    private static final int MAX_LAYERS = 3;
    private static final int TAR_MAGIC_OFFSET = 257;

    private static final int TAR_MODE_OFFSET = 100;
    private static final int PIECE_BYTES = 256 << 10;

    /// A program that decompresses a file in place, and the first bytes of such a file.
    private record Decompressor(String magic, String program, String suffix) {}

    private static final List<Decompressor> DECOMPRESSORS =
            List.of(
                    new Decompressor("1f8b", "gzip", ".gz"),
                    new Decompressor("28b52ffd", "zstd", ".zst"),
                    new Decompressor("04224d18", "lz4", ".lz4"),
                    new Decompressor("fd377a585a00", "xz", ".xz"),
                    new Decompressor("425a68", "bzip2", ".bz2"));

    void unpack() throws IOException, SqlFailure, InterruptedException {
        for (int layer = 0; layer < MAX_LAYERS && Files.exists(file); layer++) {
            byte[] beginning = beginning(file);
            String first = HexFormat.of().formatHex(beginning);
            Decompressor kind =
                    DECOMPRESSORS.stream()
                            .filter(it -> first.startsWith(it.magic()))
                            .findFirst()
                            .orElse(null);
            if (kind != null) {
                decompress(kind);
            } else if (first.startsWith("504b0304")
                    || (isTar(beginning) && !isTarFormat(beginning))) {
                extract(isTar(beginning));
            }
        }
    }

    static byte[] beginning(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(TAR_MAGIC_OFFSET + 8);
        }
    }

    static boolean isTar(byte[] beginning) {
        return new String(beginning, StandardCharsets.ISO_8859_1)
                .startsWith("ustar", TAR_MAGIC_OFFSET);
    }

    /// Whether `pg_dump` has written this tar archive. It gives all members the mode 0600, and
    /// `pg_restore` needs them in its order.
    private static boolean isTarFormat(byte[] beginning) {
        String text = new String(beginning, StandardCharsets.ISO_8859_1);
        return text.startsWith("toc.dat\0")
                && text.startsWith("0000600", TAR_MODE_OFFSET)
                && text.startsWith("ustar\0", TAR_MAGIC_OFFSET);
    }

    private void decompress(Decompressor kind)
            throws IOException, SqlFailure, InterruptedException {
        Path packed = Files.move(file, file.resolveSibling(file.getFileName() + kind.suffix()));
        // Without the option -m, lz4 would write to its standard output.
        require(
                kind.program(),
                packed,
                kind.program().equals("lz4") ? "-dm" : "-d",
                packed.toString());
        Files.deleteIfExists(packed);
    }

    private void require(String program, Path packed, String... arguments)
            throws IOException, SqlFailure, InterruptedException {
        if (!tools.run(program, List.of(arguments))) {
            throw new IOException(
                    "%s cannot unpack the file on the leader: %s"
                            .formatted(
                                    program,
                                    Tool.lastLines(tools.log(), 0)
                                            .replace(packed.toString(), "the file")));
        }
    }

    /// All members lose their directories, so none can be written anywhere else.
    private void extract(boolean isTar) throws IOException, SqlFailure, InterruptedException {
        Path members = tools.work().resolve("members");
        DurableFiles.deleteTree(members);
        Files.createDirectory(members);
        if (isTar) {
            require(
                    "tar",
                    file,
                    "--extract",
                    "--file=" + file,
                    "--directory=" + members,
                    "--transform=s,.*/,,",
                    "--keep-old-files",
                    "--no-same-owner",
                    "--no-same-permissions");
        } else {
            unzip(members);
        }
        List<Path> found;
        try (Stream<Path> all = Files.list(members)) {
            found =
                    all.filter(it -> Files.isRegularFile(it, LinkOption.NOFOLLOW_LINKS))
                            .filter(it -> !it.getFileName().toString().startsWith("."))
                            .sorted()
                            .toList();
        }
        Files.delete(file);
        if (found.contains(members.resolve("toc.dat"))) {
            for (Path member : found) {
                if (member.getFileName().toString().matches(UploadedDump.DIRECTORY_FILE)) {
                    Files.move(member, file.resolveSibling(member.getFileName()));
                }
            }
        } else if (found.size() == 1) {
            Files.move(found.getFirst(), file);
        } else {
            throw new IOException(
                    "the %s archive has %d files, and an import takes one dump; extract the archive, and name one of them: %s"
                            .formatted(
                                    isTar ? "tar" : "zip",
                                    found.size(),
                                    found.stream()
                                            .limit(10)
                                            .map(it -> it.getFileName().toString())
                                            .collect(Collectors.joining(", "))));
        }
        DurableFiles.deleteTree(members);
    }

    private void unzip(Path members) throws IOException, SqlFailure {
        try (var zip = new ZipFile(file.toFile(), StandardCharsets.ISO_8859_1)) {
            for (ZipEntry entry :
                    (Iterable<ZipEntry>) zip.stream().map(ZipEntry.class::cast)::iterator) {
                String name =
                        entry.getName()
                                .replaceFirst("(?s).*[/\\\\]", "")
                                .replaceAll("[^\\w.-]", "_");
                if (name.isEmpty() || name.startsWith(".")) {
                    continue;
                } else if (Files.exists(members.resolve(name))) {
                    throw new ZipException("it has several files named " + name);
                }
                try (var in = new CheckedInputStream(zip.getInputStream(entry), new CRC32());
                        OutputStream out =
                                Files.newOutputStream(
                                        members.resolve(name), StandardOpenOption.CREATE_NEW)) {
                    for (byte[] piece = in.readNBytes(PIECE_BYTES);
                            piece.length > 0;
                            piece = in.readNBytes(PIECE_BYTES)) {
                        out.write(piece);
                        tools.watch().poll(0);
                    }
                    if (in.getChecksum().getValue() != entry.getCrc()) {
                        throw new ZipException("the checksum of %s is wrong".formatted(name));
                    }
                }
            }
        } catch (ZipException failure) {
            throw new IOException(
                    "the zip archive cannot be unpacked on the leader: %s; extract the dump yourself"
                            .formatted(failure.getMessage()),
                    failure);
        }
    }
}
