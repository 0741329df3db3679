package io.tamada.dcs.grpc;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.grpc.Metadata;
import io.tamada.dcs.EtcdClientSettings;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The user's token, fetched when there is none and dropped when etcd refuses it. Simple tokens
/// run out after minutes without use, on every member of etcd by its own count.
final class EtcdAuthToken {

    private static final Metadata.Key<String> TOKEN =
            Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /// An endpoint without a leader refuses at once instead of holding the call.
    private static final Metadata.Key<String> REQUIRE_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private static final String NOT_ENABLED = "authentication is not enabled";

    private volatile Supplier<EtcdClientSettings> settings;
    private volatile @Nullable String token;

    /// etcd has said that it wants no authentication.
    private volatile boolean needless;

    EtcdAuthToken(EtcdClientSettings settings) {
        this.settings = () -> settings;
        needless = settings.username() == null;
    }

    /// From now on user and password are these, whenever a token is needed.
    void use(Supplier<EtcdClientSettings> live) {
        settings = live;
    }

    /// Returns null if the client has no user, or is identified by its certificate.
    @Nullable String username() {
        return settings.get().username();
    }

    /// The headers of every call that the cluster has to answer.
    Metadata headers() {
        Metadata headers = token();
        headers.put(REQUIRE_LEADER, "true");
        return headers;
    }

    /// What a call carries that any member may answer for itself.
    Metadata token() {
        Metadata headers = new Metadata();
        String held = token;
        if (held != null) {
            headers.put(TOKEN, held);
        }
        return headers;
    }

    /// Gets a token where one is needed and missing.
    ///
    /// @return null when calls can be made, otherwise why not.
    CallAttempt.@Nullable Failed<AuthenticateResponse> ensure(Endpoint endpoint, Duration timeout) {
        if (needless || token != null) {
            return null;
        }
        String username = settings.get().username();
        String password = settings.get().password();
        if (username == null || password == null) {
            return null;
        }
        AuthenticateRequest request =
                AuthenticateRequest.newBuilder()
                        .setNameBytes(ByteString.copyFromUtf8(username))
                        .setPasswordBytes(ByteString.copyFromUtf8(password))
                        .build();
        return switch (SentRequest.sendAndAwait(
                endpoint.channel(),
                AuthGrpc.getAuthenticateMethod(),
                request,
                new Metadata(),
                timeout)) {
            case CallAttempt.Answered<AuthenticateResponse>(AuthenticateResponse answer) -> {
                token = answer.getToken();
                yield null;
            }
            case CallAttempt.Failed<AuthenticateResponse> failed -> {
                if (failed.reason().contains(NOT_ENABLED)) {
                    needless = true;
                    yield null;
                }
                yield new CallAttempt.Failed<>(
                        failed.failure(),
                        CallAttempt.CallEffect.NO_EFFECT,
                        "user " + username + ": " + failed.reason());
            }
        };
    }

    /// The token was refused, or is missing where it is wanted.
    void drop() {
        token = null;
        needless = settings.get().username() == null;
    }
}
