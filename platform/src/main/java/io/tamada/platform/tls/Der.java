package io.tamada.platform.tls;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/// Implements the subset of ASN.1 DER (ITU-T X.690) that is needed to convert an older private key
/// to PKCS #8.
final class Der {

    private static final byte SEQUENCE = 0x30;
    private static final byte OCTET_STRING = 0x04;
    private static final byte CURVE = (byte) 0xA0;

    private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");

    /// SEQUENCE { OID 1.2.840.113549.1.1.1 (rsaEncryption), NULL }.
    private static final byte[] RSA = HexFormat.of().parseHex("300d06092a864886f70d0101010500");

    /// OID 1.2.840.10045.2.1 (ecPublicKey).
    private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

    private Der() {}

    /// Converts a PKCS #1 key ("RSA PRIVATE KEY", RFC 8017 appendix A.1.2) to PKCS #8.
    static byte[] pkcs8OfRsa(byte[] pkcs1) {
        return element(SEQUENCE, VERSION_0, RSA, element(OCTET_STRING, pkcs1));
    }

    /// Converts a SEC 1 key ("EC PRIVATE KEY", RFC 5915), which names its own curve, to PKCS #8.
    ///
    /// @throws IllegalArgumentException if the key is damaged or names no curve.
    static byte[] pkcs8OfEc(byte[] sec1) {
        return element(
                SEQUENCE,
                VERSION_0,
                element(SEQUENCE, EC, curve(sec1)),
                element(OCTET_STRING, sec1));
    }

    private static byte[] curve(byte[] sec1) {
        try {
            ByteBuffer key = ByteBuffer.wrap(sec1);
            key.get();
            int _ = length(key);
            while (key.hasRemaining()) {
                byte tag = key.get();
                int length = length(key);
                if (length < 0 || length > key.remaining()) {
                    break;
                }
                byte[] content = new byte[length];
                key.get(content);
                if (tag == CURVE) {
                    return content;
                }
            }
        } catch (BufferUnderflowException _) {
            throw new IllegalArgumentException("the key is damaged");
        }
        throw new IllegalArgumentException("the key does not specify an elliptic curve");
    }

    private static int length(ByteBuffer der) {
        int first = der.get() & 0xFF;
        if (first < 0x80) {
            return first;
        }
        int length = 0;
        for (int i = 0; i < (first & 0x7F); i++) {
            length = length << 8 | (der.get() & 0xFF);
        }
        return length;
    }

    private static byte[] element(byte tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        int length = content.size();
        int octets = length < 0x80 ? 0 : (32 - Integer.numberOfLeadingZeros(length) + 7) / 8;
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        whole.write(tag);
        whole.write(octets == 0 ? length : 0x80 | octets);
        for (int i = octets - 1; i >= 0; i--) {
            whole.write(length >>> (8 * i));
        }
        whole.writeBytes(content.toByteArray());
        return whole.toByteArray();
    }
}
