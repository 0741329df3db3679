package io.tamada.postgres.pooler;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// A range of client addresses in `pg_hba.conf`.
///
/// @param bits 32 for IPv4, 128 for IPv6.
/// @param address has no host bits. PostgreSQL ignores them, but PgBouncer matches no client with
///     such an address.
record Network(int bits, BigInteger address, BigInteger mask) {

    static final Network ALL_IPV4 = new Network(32, BigInteger.ZERO, BigInteger.ZERO);
    static final Network ALL_IPV6 = new Network(128, BigInteger.ZERO, BigInteger.ZERO);
    static final Network LOOPBACK_IPV4 = host(32, 0x7f000001);
    static final Network LOOPBACK_IPV6 = host(128, 1);

    private static final BigInteger IPV4_MAPPED = BigInteger.valueOf(0xffffL << 32);

    Network {
        address = address.and(mask);
    }

    private static Network host(int bits, long address) {
        return new Network(
                bits,
                BigInteger.valueOf(address),
                BigInteger.ONE.shiftLeft(bits).subtract(BigInteger.ONE));
    }

    /// Returns null unless both texts are numeric addresses.
    static @Nullable Network parse(String address, String mask) {
        try {
            return new Network(address.contains(":") ? 128 : 32, number(address), number(mask));
        } catch (IllegalArgumentException notNumeric) {
            return null;
        }
    }

    /// The zone of a link-local address is dropped, because PostgreSQL does not compare it.
    private static BigInteger number(String text) {
        byte[] bytes = InetAddress.ofLiteral(text.replaceFirst("%.*", "")).getAddress();
        BigInteger number = new BigInteger(1, bytes);
        // Java shortens ::ffff:10.0.0.1 to an IPv4 address.
        return bytes.length == 4 && text.contains(":") ? number.or(IPV4_MAPPED) : number;
    }

    /// Returns the addresses that are in both ranges, or null if there are none.
    @Nullable Network intersect(Network other) {
        return bits == other.bits && address.and(other.mask).equals(other.address.and(mask))
                ? new Network(bits, address.or(other.address), mask.or(other.mask))
                : null;
    }

    /// The address and mask fields of a line.
    String text() {
        return text(address) + " " + text(mask);
    }

    private String text(BigInteger number) {
        int width = bits == 32 ? 8 : 16;
        StringJoiner groups = new StringJoiner(bits == 32 ? "." : ":");
        for (int shift = bits - width; shift >= 0; shift -= width) {
            int group = number.shiftRight(shift).intValue() & ((1 << width) - 1);
            groups.add(Integer.toString(group, bits == 32 ? 10 : 16));
        }
        return groups.toString();
    }
}
