package io.tamada.platform.os;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The address that one node of a cluster has at a time.
///
/// @param prefixLength that of the nodes' subnet, or 32.
public record VirtualIp(String host, int prefixLength) {

    public static final String EXPECTED =
            "an unused IPv4 address with the prefix length of the nodes' subnet, such as 192.0.2.10/24";

    private static final int ADDRESS_BITS = 32;
    private static final Pattern FORM =
            Pattern.compile(
                    "((?:(?:0|[1-9]\\d{0,2})\\.){3}(?:0|[1-9]\\d{0,2}))(?:/([1-9]|[12]\\d|30|32))?");

    /// Returns null unless the text is such an address. The prefix length may be omitted.
    public static @Nullable VirtualIp parse(@Nullable String text) {
        Matcher parts = FORM.matcher(text == null ? "" : text.strip());
        if (!parts.matches()
                || Stream.of(parts.group(1).split("\\.", -1))
                        .anyMatch(it -> Integer.parseInt(it) > 255)) {
            return null;
        }
        InetAddress address = InetAddress.ofLiteral(parts.group(1));
        int prefix = parts.group(2) == null ? ADDRESS_BITS : Integer.parseInt(parts.group(2));
        int mask = prefix == ADDRESS_BITS ? 0 : -1 >>> prefix;
        int machine = ByteBuffer.wrap(address.getAddress()).getInt() & mask;
        boolean isNetworkOrBroadcast = mask != 0 && (machine == 0 || machine == mask);
        return address.isAnyLocalAddress() || address.isMulticastAddress() || isNetworkOrBroadcast
                ? null
                : new VirtualIp(parts.group(1), prefix);
    }

    @Override
    public String toString() {
        return host + "/" + prefixLength;
    }
}
