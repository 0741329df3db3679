package io.tamada.cli.unmanage;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.UnixUser;
import io.tamada.platform.process.ShortCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and writes files with the rights of the owner of the data. That user controls the
/// directories and the settings that name the files, so root must not follow them itself.
record OwnerFiles(@Nullable UnixUser owner) implements UnmanageFacts.FileSource {

    private static final String WRITE =
            """
            set -e; umask 022; file=$(readlink -m "$1"); mkdir -p "${file%/*}"
            umask 077; rm -f "$file.new"; cat >"$file.new"; chmod "$2" "$file.new"; sync "$file.new"
            mv -f "$file.new" "$file"; sync "${file%/*}"
            """;

    /// A directory that becomes empty was created for the file.
    private static final String REMOVE =
            """
            set -e; rm -f "$1"; sync "${1%/*}"; rmdir "${1%/*}" 2>/dev/null || true
            """;

    @Override
    public @Nullable String read(Path file) throws IOException {
        if (Files.notExists(file)) {
            return null;
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes(file)))
                    .toString();
        } catch (CharacterCodingException other) {
            throw new IOException(file + ": found another encoding, expected UTF-8 text", other);
        }
    }

    byte[] bytes(Path file) throws IOException {
        return Base64.getMimeDecoder()
                .decode(ShortCommand.run(ShortCommand.as(owner, "base64", file.toString()), ""));
    }

    /// Returns the change that would undo this one if it were applied now.
    FileChange undoOf(FileChange change) throws IOException {
        Path file = Path.of(change.path());
        String text = change.ofRoot() ? DurableFiles.readOrNull(file) : read(file);
        String mode =
                text == null
                        ? change.mode()
                        : Integer.toOctalString(
                                (Integer) Files.getAttribute(file, "unix:mode") & 0777);
        return new FileChange(change.path(), text, mode, change.ofRoot());
    }

    /// The change is atomic and durable.
    void apply(FileChange change) throws IOException {
        String text = change.text();
        if (text == null && Files.notExists(Path.of(change.path()))) {
            return;
        }
        List<String> line =
                ShortCommand.as(
                        change.ofRoot() ? null : owner,
                        "sh",
                        "-c",
                        text == null ? REMOVE : WRITE,
                        "sh",
                        change.path(),
                        change.mode());
        try {
            String _ = ShortCommand.run(line, text == null ? "" : text);
        } catch (IOException failure) {
            throw new IOException(
                    change.path()
                            + " cannot be changed"
                            + String.valueOf(failure.getMessage())
                                    .replace(String.join(" ", line), ""),
                    failure);
        }
    }
}
