package io.tamada.config;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// A value that must not appear in a log, an error message or a debugger's summary.
///
/// @param reveal the plain value, for the code that has to send it.
public record Secret(String reveal) {

    /// Derives another secret from this one with a one-way function.
    ///
    /// @param purpose a label; each purpose yields a different secret.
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
