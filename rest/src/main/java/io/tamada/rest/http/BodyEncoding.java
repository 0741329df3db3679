package io.tamada.rest.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.Locale;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;

/// Handles the compression and the character set of a request body before a controller reads it.
final class BodyEncoding {

    private static final int BUFFER_CHARACTERS = 512;

    private BodyEncoding() {}

    /// Returns at most `limit` bytes. The limits and checks of the agent would not see the result
    /// if Micronaut decompressed the body.
    ///
    /// @param encoding the header `Content-Encoding`. A body with an unknown one is not changed.
    static byte[] decompressed(ByteBuf body, String encoding, int limit) throws IOException {
        try (InputStream sent = new ByteBufInputStream(body);
                InputStream plain =
                        switch (encoding.strip().toLowerCase(Locale.ROOT)) {
                            case "gzip", "x-gzip" -> new GZIPInputStream(sent);
                            case "deflate", "x-deflate" -> new InflaterInputStream(sent);
                            default -> sent;
                        }) {
            return plain.readNBytes(limit);
        }
    }

    /// The parsers would silently replace invalid bytes, and thereby change a value.
    static boolean isText(ByteBuffer body, Charset charset) {
        ByteBuffer bytes = body.duplicate();
        CharsetDecoder decoder = charset.newDecoder();
        CharBuffer characters = CharBuffer.allocate(BUFFER_CHARACTERS);
        CoderResult result;
        do {
            result = decoder.decode(bytes, characters.clear(), /* endOfInput= */ true);
        } while (result.isOverflow());
        return !result.isError();
    }
}
