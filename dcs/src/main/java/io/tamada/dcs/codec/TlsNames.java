package io.tamada.dcs.codec;

import io.tamada.platform.settings.ClusterSettings;
import java.net.IDN;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The syntax of `tamada.tls_names`: the host names and IP addresses that every node includes in
/// its certificate.
public final class TlsNames {

    public static final String KEY = ClusterSettings.TLS_NAMES.name();

    /// TLS clients limit the size of a certificate.
    public static final int MAXIMUM_COUNT = 50;

    public static final String EXPECTED =
            "host names or IP addresses without a port, such as db.example.com";

    private static final int MAXIMUM_LENGTH = 253;
    private static final String LABEL = "[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9_])?";
    private static final Pattern HOST_NAME =
            Pattern.compile("(?:\\*\\.)?%1$s(?:\\.%1$s)*".formatted(LABEL));
    private static final Pattern IPV4 =
            Pattern.compile("(?:(?:0|[1-9][0-9]{0,2})\\.){3}(?:0|[1-9][0-9]{0,2})");
    private static final Pattern IPV6 = Pattern.compile("\\[?[0-9a-f]*:[0-9a-f:.]+]?");

    private TlsNames() {}

    /// Splits a list that is written as one text, at commas and white space.
    public static List<String> split(String text) {
        List<String> items = new ArrayList<>(List.of(text.split("[,\\s]+", -1)));
        items.removeIf(String::isEmpty);
        return items;
    }

    /// Returns the name in the form that a certificate holds, or null if a certificate cannot hold
    /// it. This method never queries DNS.
    public static @Nullable String normalized(String text) {
        String name = text.strip().toLowerCase(Locale.ROOT);
        if (name.length() > MAXIMUM_LENGTH + 1) {
            return null;
        }
        try {
            if (IPV4.matcher(name).matches() || IPV6.matcher(name).matches()) {
                return InetAddress.ofLiteral(name).getHostAddress();
            }
            String ascii = IDN.toASCII(name).replaceFirst("\\.$", "");
            boolean isHostName =
                    ascii.length() <= MAXIMUM_LENGTH
                            && HOST_NAME.matcher(ascii).matches()
                            && !ascii.matches("[0-9.]+");
            return isHostName ? ascii : null;
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }
}
