package io.tamada.rest.peer;

import io.tamada.core.failsafe.FailsafeRequest;
import io.tamada.core.failsafe.FailsafeResponse;
import io.tamada.core.port.FailsafePeers;
import io.tamada.core.wal.Lsn;
import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.PeerRound;
import io.tamada.platform.http.PeerTls;
import io.tamada.platform.http.WebResponse;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.document.FailsafeDocument;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// `POST /failsafe` to other members, Tamadas and Patronis alike. Consent is status 200 and the
/// body `Accepted`, to the letter.
public final class HttpFailsafePeers implements FailsafePeers {

    private static final int OK = 200;
    private static final int SHOWN = 120;

    private static final PeerRound.ResponseParser<FailsafeResponse> READING =
            new PeerRound.ResponseParser<>() {
                @Override
                public FailsafeResponse answered(String name, WebResponse answer) {
                    return answer.status() == OK && answer.body().equals(FailsafeDocument.ACCEPTED)
                            ? new FailsafeResponse.Accepted(
                                    name,
                                    promised(answer.headers().get(FailsafeDocument.TTL_HEADER)),
                                    position(answer.headers().get(FailsafeDocument.LSN_HEADER)))
                            : new FailsafeResponse.Missing(name, refusal(answer));
                }

                @Override
                public FailsafeResponse missing(String name, String reason) {
                    return new FailsafeResponse.Missing(name, reason);
                }
            };

    private final PeerRound round;
    private final Supplier<RestServerSettings.@Nullable BasicAuth> login;

    /// @param login what the members ask for before they change anything; null for nothing.
    public HttpFailsafePeers(PeerTls tls, Supplier<RestServerSettings.@Nullable BasicAuth> login) {
        this.round = new PeerRound(tls);
        this.login = login;
    }

    @Override
    public List<FailsafeResponse> requestAcknowledgements(
            FailsafeRequest call, SortedMap<String, String> members, Duration timeout) {
        List<PeerRound.PeerTarget> targets = new ArrayList<>(members.size());
        for (Map.Entry<String, String> member : members.entrySet()) {
            targets.add(new PeerRound.PeerTarget(member.getKey(), member.getValue()));
        }
        return round.send(
                targets,
                new PeerRequest("POST", "/failsafe", authorization(), FailsafeDocument.of(call)),
                timeout,
                READING);
    }

    private @Nullable String authorization() {
        RestServerSettings.BasicAuth known = login.get();
        return known == null ? null : "Basic " + known.encoded();
    }

    private static @Nullable Duration promised(@Nullable String header) {
        return header != null && header.matches("[0-9]{1,9}")
                ? Duration.ofMillis(Long.parseLong(header))
                : null;
    }

    private static @Nullable Lsn position(@Nullable String header) {
        return header != null && header.matches("[0-9]{1,18}")
                ? new Lsn(Long.parseLong(header))
                : null;
    }

    /// Shown to people, and it comes from another machine: printable, and not too long.
    private static String refusal(WebResponse answer) {
        String text = answer.body().replaceAll("[^ -~]", " ").strip();
        return "HTTP status "
                + answer.status()
                + (text.isEmpty() ? "" : ": " + text.substring(0, Math.min(text.length(), SHOWN)));
    }
}
