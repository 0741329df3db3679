package io.tamada.features.imports.dump;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Consumer;

/// Undoes what programs on Windows do to a script: UTF-16, a byte order mark, and CR LF.
///
/// @param warnings receives each conversion that can have changed a value.
record WindowsText(Path file, Consumer<String> warnings) {

    private static final int BUFFER_BYTES = 64 << 10;
    private static final String UTF8_MARK = "efbbbf";

    void normalize() throws IOException {
        String first = HexFormat.of().formatHex(beginning(4));
        if (first.matches("(fffe|feff).*|..00..00|00..00..") && !first.equals("00000000")) {
            transcode(
                    first.matches("(fffe|feff).*")
                            ? StandardCharsets.UTF_16
                            : first.startsWith("00")
                                    ? StandardCharsets.UTF_16BE
                                    : StandardCharsets.UTF_16LE);
        } else if (first.startsWith(UTF8_MARK)) {
            try (InputStream in = Files.newInputStream(file)) {
                in.skipNBytes(UTF8_MARK.length() / 2);
                Files.copy(in, converted(), StandardCopyOption.REPLACE_EXISTING);
            }
            replace();
        }
        String text = new String(beginning(BUFFER_BYTES), StandardCharsets.ISO_8859_1);
        if (text.contains("\0")) {
            throw new IOException(
                    "the file is neither a dump nor text; use the output of pg_dump, which may be in a zip or tar archive");
        } else if (text.startsWith("\r\n", text.indexOf('\n') - 1) && removeCarriageReturns()) {
            replace();
            warnings.accept(
                    "all lines end with CR LF, as on Windows, and are read as ending with LF; if a text of several lines had CR LF in the source, import a dump in the custom format");
        }
        Files.deleteIfExists(converted());
    }

    private byte[] beginning(int bytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(bytes);
        }
    }

    private Path converted() {
        return file.resolveSibling("converted");
    }

    private void replace() throws IOException {
        Files.move(converted(), file, StandardCopyOption.REPLACE_EXISTING);
    }

    private void transcode(Charset charset) throws IOException {
        try (Reader in =
                        new BufferedReader(
                                new InputStreamReader(
                                        Files.newInputStream(file), charset.newDecoder()));
                Writer out = Files.newBufferedWriter(converted())) {
            char[] buffer = new char[BUFFER_BYTES];
            var head = new String(Arrays.copyOf(buffer, Math.max(0, in.read(buffer))));
            if (head.startsWith("PGDMP")) {
                throw new IOException(
                        "the file is a binary dump that was converted to UTF-16, which has damaged it; run pg_dump with --file instead of PowerShell's >");
            }
            out.write(
                    head.replaceFirst(
                            "(?m)^SET client_encoding = '\\w+';", "SET client_encoding = 'UTF8';"));
            var _ = in.transferTo(out);
        } catch (CharacterCodingException _) {
            throw new IOException("the file begins as UTF-16, but is damaged");
        }
        replace();
        warnings.accept(
                "the file is in UTF-16, and PowerShell's > can have replaced characters that are not ASCII; check some texts, or run pg_dump with --file");
    }

    /// Returns false if a line ends otherwise, because a carriage return may then be part of a
    /// value.
    private boolean removeCarriageReturns() throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file));
                OutputStream out = new BufferedOutputStream(Files.newOutputStream(converted()))) {
            byte[] result = new byte[BUFFER_BYTES + 1];
            boolean isPending = false;
            for (byte[] bytes = in.readNBytes(BUFFER_BYTES);
                    bytes.length > 0;
                    bytes = in.readNBytes(BUFFER_BYTES)) {
                int length = 0;
                for (byte next : bytes) {
                    if (next == '\n' && !isPending) {
                        return false;
                    } else if (isPending && next != '\n') {
                        result[length++] = '\r';
                    }
                    isPending = next == '\r';
                    if (!isPending) {
                        result[length++] = next;
                    }
                }
                out.write(result, 0, length);
            }
            return true;
        }
    }
}
