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
public final class OlderEtcdProbe {

    public enum Answer {
        /// Nobody keeps anything there, or etcd has no such API (any more).
        NOTHING,
        /// There is something, or only those who are allowed may know.
        SOMETHING,
        SILENCE
    }

    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int LEAST_SERVER_FAULT = 500;

    private final PeerRound round;
    private final @Nullable String authorization;

    public OlderEtcdProbe(PeerTls tls, @Nullable String username, @Nullable String password) {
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
    public Answer under(List<String> endpoints, String key, Duration timeout) {
        List<PeerRound.Target> targets = new ArrayList<>();
        for (String endpoint : endpoints) {
            targets.add(new PeerRound.Target(endpoint, endpoint));
        }
        List<Answer> answers =
                round.ask(
                        targets,
                        new PeerRequest("GET", "/v2/keys" + key, authorization, null),
                        timeout,
                        READING);
        if (answers.contains(Answer.SOMETHING)) {
            return Answer.SOMETHING;
        }
        return answers.contains(Answer.NOTHING) ? Answer.NOTHING : Answer.SILENCE;
    }

    private static final PeerRound.Reading<Answer> READING =
            new PeerRound.Reading<>() {
                @Override
                public Answer answered(String name, WebResponse answer) {
                    if (answer.status() == NOT_FOUND) {
                        return Answer.NOTHING;
                    }
                    return answer.status() >= OK && answer.status() < LEAST_SERVER_FAULT
                            ? Answer.SOMETHING
                            : Answer.SILENCE;
                }

                @Override
                public Answer missing(String name, String reason) {
                    return Answer.SILENCE;
                }
            };
}
