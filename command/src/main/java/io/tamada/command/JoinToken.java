package io.tamada.command;

import io.tamada.dcs.secret.SecretCipher;
import io.tamada.rest.api.ApiJson;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Allows one new node to fetch the secrets that `tamada setup --join` needs.
///
/// The new machine cannot verify the cluster's certificate yet. The token is therefore never sent.
/// It is the key with which both sides authenticate their messages, and with which the secrets are
/// encrypted.
public final class JoinToken {

    public static final String VARIABLE = "TAMADA_JOIN_TOKEN";
    public static final String PATH = "/v1/topology/join";

    public static final String REGION_PATH = "/v1/region/join";

    /// The entry among the secrets for a standby region that has its first dynamic configuration.
    public static final String STANDBY_CONFIG = "standby config";

    /// @param node the name of the new node.
    /// @param proof shows that the client has the token for this name.
    public record JoinRequest(String node, String proof) {}

    /// @param secrets the environment variables for `tamada setup`, encrypted with the token.
    public record JoinResponse(String secrets) {}

    private final byte[] key;

    public JoinToken(byte[] key) {
        this.key = key.clone();
    }

    /// Returns null if the text is not a token.
    public static @Nullable JoinToken parse(String text) {
        return text.matches("\\p{XDigit}{64}")
                ? new JoinToken(HexFormat.of().parseHex(text))
                : null;
    }

    /// Returns what takes the place of the node's name in the token for a standby region.
    public static String ofRegion(String region) {
        return "region " + region;
    }

    public String reveal() {
        return HexFormat.of().formatHex(key);
    }

    /// The proof includes the name of the cluster, so that a misspelled one does not use the token
    /// up.
    public JoinRequest request(String cluster, String node) {
        return new JoinRequest(
                node, SecretCipher.encrypt(key, "request/" + cluster + "/" + node, new byte[0]));
    }

    public boolean accepts(String cluster, JoinRequest request) {
        return SecretCipher.decrypt(
                        key, "request/" + cluster + "/" + request.node(), request.proof())
                != null;
    }

    public JoinResponse seal(String node, Map<String, String> variables) {
        return new JoinResponse(
                SecretCipher.encrypt(key, "response/" + node, ApiJson.bytes(variables)));
    }

    /// Returns null if the sender of the response does not have this token.
    public @Nullable Map<String, String> open(String node, JoinResponse response) {
        byte[] plain = SecretCipher.decrypt(key, "response/" + node, response.secrets());
        if (plain == null) {
            return null;
        }
        Map<String, String> variables = new TreeMap<>();
        ApiJson.parse(new String(plain, StandardCharsets.UTF_8))
                .forEachEntry((name, value) -> variables.put(name, value.asString("")));
        return variables;
    }
}
