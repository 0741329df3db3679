package io.tamada.rest.peer;

import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.PeerRound;
import io.tamada.platform.http.PeerTls;
import io.tamada.platform.http.WebResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Looks behind etcd's API of version 2, whose keys nobody sees by version 3: a Patroni with the
/// section `etcd` keeps its cluster there.
public final class EtcdV2Probe {

    public enum V2Keys {
        /// Nobody keeps anything there, or etcd has no such API (any more).
        ABSENT,
        /// There is something, or only those who are allowed may know.
        PRESENT,
        UNREACHABLE
    }

    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int MIN_SERVER_FAULT = 500;

    private final PeerRound round;
    private final @Nullable String authorization;

    public EtcdV2Probe(PeerTls tls, @Nullable String username, @Nullable String password) {
        this.round = new PeerRound(tls);
        this.authorization =
                username == null
                        ? null
                        : "Basic "
                                + Base64.getEncoder()
                                        .encodeToString(
                                                (username
                                                                + ":"
                                                                + (password == null
                                                                        ? ""
                                                                        : password))
                                                        .getBytes(StandardCharsets.UTF_8));
    }

    /// @param endpoints such as `http://10.0.0.1:2379`; one answer is enough, because they
    ///     share their data.
    /// @param key such as `/service/shop`.
    public V2Keys under(List<String> endpoints, String key, Duration timeout) {
        List<PeerRound.PeerTarget> targets = new ArrayList<>();
        for (String endpoint : endpoints) {
            targets.add(new PeerRound.PeerTarget(endpoint, endpoint));
        }
        List<V2Keys> answers =
                round.send(
                        targets,
                        new PeerRequest("GET", "/v2/keys" + key, authorization, null),
                        timeout,
                        READING);
        if (answers.contains(V2Keys.PRESENT)) {
            return V2Keys.PRESENT;
        }
        return answers.contains(V2Keys.ABSENT) ? V2Keys.ABSENT : V2Keys.UNREACHABLE;
    }

    private static final PeerRound.ResponseParser<V2Keys> READING =
            new PeerRound.ResponseParser<>() {
                @Override
                public V2Keys answered(String name, WebResponse answer) {
                    if (answer.status() == NOT_FOUND) {
                        return V2Keys.ABSENT;
                    }
                    return answer.status() >= OK && answer.status() < MIN_SERVER_FAULT
                            ? V2Keys.PRESENT
                            : V2Keys.UNREACHABLE;
                }

                @Override
                public V2Keys missing(String name, String reason) {
                    return V2Keys.UNREACHABLE;
                }
            };
}
