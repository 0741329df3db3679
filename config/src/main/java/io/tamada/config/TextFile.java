package io.tamada.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads text files as editors and shells save them: in UTF-8, or in UTF-16 if a byte order mark
/// indicates it. The mark is removed from the text.
public final class TextFile {

    private static final char MARK = '\uFEFF';

    private TextFile() {}

    /// @throws java.nio.charset.CharacterCodingException if the file is not valid text.
    public static String read(Path path) throws IOException {
        byte[] bytes = Files.readAllBytes(path);
        Charset charset = StandardCharsets.UTF_8;
        if (bytes.length >= 2 && bytes[0] == (byte) 0xFF && bytes[1] == (byte) 0xFE) {
            charset = StandardCharsets.UTF_16LE;
        } else if (bytes.length >= 2 && bytes[0] == (byte) 0xFE && bytes[1] == (byte) 0xFF) {
            charset = StandardCharsets.UTF_16BE;
        }
        return unmarked(charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    }

    static String unmarked(String text) {
        return !text.isEmpty() && text.charAt(0) == MARK ? text.substring(1) : text;
    }
}
