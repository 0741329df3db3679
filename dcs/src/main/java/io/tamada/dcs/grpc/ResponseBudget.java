package io.tamada.dcs.grpc;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.grpc.Status;
import io.tamada.platform.json.BoundedJson;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/// Limits the memory that the values in one response of etcd occupy, also after they are parsed.
///
/// A value that does not fit is replaced by a malformed one. Its key is never left out, because an
/// absent key allows an agent to take the leader lock or to initialize the cluster.
final class ResponseBudget {

    /// This is neither JSON nor a number, and the slash keeps it from being the name of a member.
    static final ByteString TOO_LARGE =
            ByteString.copyFromUtf8("n/a: too large for Tamada to read");

    /// Values up to this size are never replaced, so large values cannot displace the leader key.
    private static final int SMALL_VALUE_BYTES = 2048;

    /// This applies once to the large values, and once to the keys and the small values.
    private static final int MAX_BYTES = 4 << 20;

    /// The records of the durable operations are the largest legitimate response.
    private static final int MAX_TOKENS = 300_000;

    private static final int BYTES_PER_KEY = 200;

    private int smallBytesLeft = MAX_BYTES;
    private int largeBytesLeft = MAX_BYTES;
    private int tokensLeft = MAX_TOKENS;

    /// Returns the entry as it may be kept, or fails the call if there are too many keys.
    KeyValue admit(KeyValue entry) {
        ByteString value = admit(entry.getValue());
        smallBytesLeft -=
                BYTES_PER_KEY + entry.getKey().size() + (isSmall(value) ? value.size() : 0);
        if (smallBytesLeft < 0) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription("the response has too many keys")
                    .asRuntimeException();
        }
        return entry.toBuilder().setValue(value).build();
    }

    ByteString admit(ByteString value) {
        if (isSmall(value)) {
            return value;
        } else if (value.size() > largeBytesLeft) {
            return TOO_LARGE;
        }
        int limit = Math.min(tokensLeft, BoundedJson.MAX_TOKENS);
        int tokens =
                BoundedJson.countTokens(
                        new InputStreamReader(value.newInput(), StandardCharsets.UTF_8), limit);
        if (tokens > limit) {
            return TOO_LARGE;
        }
        largeBytesLeft -= value.size();
        tokensLeft -= tokens;
        return value;
    }

    private static boolean isSmall(ByteString value) {
        return value.size() <= SMALL_VALUE_BYTES;
    }
}
