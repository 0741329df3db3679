package io.tamada.rest.peer;

import io.tamada.core.membership.Handshake;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.port.HandshakePeers;
import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.PeerRound;
import io.tamada.platform.http.PeerTls;
import io.tamada.platform.http.WebResponse;
import io.tamada.rest.greeting.HandshakeApi;
import io.tamada.rest.greeting.HandshakeKey;
import io.tamada.rest.greeting.HandshakeRound;
import java.io.IOException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Greets nodes at their REST API, each by a question of two steps.
public final class HttpHandshakePeers implements HandshakePeers {

    private static final Logger LOG = LoggerFactory.getLogger(HttpHandshakePeers.class);

    private static final PeerRequest FIRST =
            new PeerRequest("GET", HandshakeRound.PATH, null, null);

    private final HandshakeKey key;
    private final HandshakeApi desk;
    private final String scheme;
    private final PeerRound round;
    private final ReachabilityProbe reachability = new ReachabilityProbe(InetAddress::getByName);
    private final SecureRandom random = new SecureRandom();

    private volatile @Nullable NodeId self;

    /// Whether another node was met by its name when nodes were last greeted.
    private volatile boolean findsNames;

    /// @param desk where this node answers others.
    /// @param https whether the nodes' API speaks TLS.
    public HttpHandshakePeers(HandshakeKey key, HandshakeApi desk, boolean https, PeerTls tls) {
        this.key = key;
        this.desk = desk;
        this.scheme = https ? "https" : "http";
        this.round = PeerRound.keepingConnections(tls);
    }

    @Override
    public void setOwnHandshake(Handshake own) {
        self = own.id();
        desk.setOwnHandshake(own);
    }

    @Override
    public List<HandshakeResult> handshake(List<NodeEndpoint> doors, Duration timeout) {
        List<PeerRound.PeerTarget> targets = new ArrayList<>(doors.size());
        for (NodeEndpoint endpoint : doors) {
            targets.add(new PeerRound.PeerTarget(endpoint.host(), url(endpoint)));
        }
        List<ReceivedHandshake> heard =
                round.send(
                        targets,
                        FIRST,
                        timeout,
                        new HandshakeAttempt(new HandshakeRound(key, random)));
        List<HandshakeResult> met = new ArrayList<>(doors.size());
        boolean byName = false;
        for (int i = 0; i < doors.size(); i++) {
            NodeEndpoint endpoint = doors.get(i);
            Handshake who =
                    heard.get(i) instanceof ReceivedHandshake.Of(Handshake handshake)
                            ? handshake
                            : null;
            met.add(new HandshakeResult(endpoint, who));
            byName |= who != null && isName(endpoint.host()) && !who.id().equals(self);
        }
        findsNames = byName;
        return met;
    }

    private static boolean isName(String host) {
        return host.indexOf(':') < 0 && host.chars().anyMatch(Character::isLetter);
    }

    private String url(NodeEndpoint endpoint) {
        String host =
                endpoint.host().indexOf(':') < 0 ? endpoint.host() : "[" + endpoint.host() + "]";
        return scheme + "://" + host + ":" + endpoint.apiPort();
    }

    /// A list has no room for null.
    private sealed interface ReceivedHandshake {
        record Of(Handshake handshake) implements ReceivedHandshake {}

        record Nothing() implements ReceivedHandshake {}
    }

    private record HandshakeAttempt(HandshakeRound handshakeRound)
            implements PeerRound.ResponseParser<ReceivedHandshake> {

        @Override
        public PeerRequest next(WebResponse first) throws IOException {
            return new PeerRequest(
                    "GET", handshakeRound.pathAfter(first.successfulBody()), null, null);
        }

        @Override
        public ReceivedHandshake answered(String name, WebResponse answer) throws IOException {
            return new ReceivedHandshake.Of(handshakeRound.handshake(answer.successfulBody()));
        }

        @Override
        public ReceivedHandshake missing(String name, String reason) {
            LOG.debug("greeted {}: {}", name, reason);
            return new ReceivedHandshake.Nothing();
        }
    }

    @Override
    public List<NodeAddress> unreachable(List<NodeAddress> addresses, Duration timeout) {
        return reachability.among(addresses, findsNames, timeout);
    }
}
