package io.tamada.config;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// A value that is never shown: not in a log, not in an error, not in a debugger's summary.
///
/// @param reveal the value itself, for the one place that sends it.
public record Secret(String reveal) {

    /// Another secret that follows from this one, and does not lead back.
    ///
    /// @param purpose in words; each has a secret of its own.
    public Secret derived(String purpose) {
        if (reveal.isEmpty()) {
            return this;
        }
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(reveal.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
            byte[] made = mac.doFinal(("tamada " + purpose).getBytes(StandardCharsets.UTF_8));
            return new Secret(HexFormat.of().formatHex(made));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this Java runtime has no HmacSHA256", missing);
        }
    }

    @Override
    public String toString() {
        return "***";
    }
}
