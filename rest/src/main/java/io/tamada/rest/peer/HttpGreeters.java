package io.tamada.rest.peer;

import io.tamada.core.membership.Greeting;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.port.Greeters;
import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.PeerRound;
import io.tamada.platform.http.PeerTls;
import io.tamada.platform.http.WebResponse;
import io.tamada.rest.greeting.GreetingApi;
import io.tamada.rest.greeting.GreetingKey;
import io.tamada.rest.greeting.GreetingRound;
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
public final class HttpGreeters implements Greeters {

    private static final Logger LOG = LoggerFactory.getLogger(HttpGreeters.class);

    private static final PeerRequest FIRST = new PeerRequest("GET", GreetingRound.PATH, null, null);

    private final GreetingKey key;
    private final GreetingApi desk;
    private final String scheme;
    private final PeerRound round;
    private final SilenceProbe silence = new SilenceProbe(InetAddress::getByName);
    private final SecureRandom random = new SecureRandom();

    private volatile @Nullable NodeId self;

    /// Whether another node was met by its name when nodes were last greeted.
    private volatile boolean findsNames;

    /// @param desk where this node answers others.
    /// @param https whether the nodes' API speaks TLS.
    public HttpGreeters(GreetingKey key, GreetingApi desk, boolean https, PeerTls tls) {
        this.key = key;
        this.desk = desk;
        this.scheme = https ? "https" : "http";
        this.round = new PeerRound(tls);
    }

    @Override
    public void answerWith(Greeting own) {
        self = own.id();
        desk.answerWith(own);
    }

    @Override
    public List<Met> greet(List<Door> doors, Duration timeout) {
        List<PeerRound.Target> targets = new ArrayList<>(doors.size());
        for (Door door : doors) {
            targets.add(new PeerRound.Target(door.host(), url(door)));
        }
        List<Heard> heard =
                round.ask(targets, FIRST, timeout, new Greeted(new GreetingRound(key, random)));
        List<Met> met = new ArrayList<>(doors.size());
        boolean byName = false;
        for (int i = 0; i < doors.size(); i++) {
            Door door = doors.get(i);
            Greeting who = heard.get(i) instanceof Heard.Of(Greeting greeting) ? greeting : null;
            met.add(new Met(door, who));
            byName |= who != null && isName(door.host()) && !who.id().equals(self);
        }
        findsNames = byName;
        return met;
    }

    private static boolean isName(String host) {
        return host.indexOf(':') < 0 && host.chars().anyMatch(Character::isLetter);
    }

    private String url(Door door) {
        String host = door.host().indexOf(':') < 0 ? door.host() : "[" + door.host() + "]";
        return scheme + "://" + host + ":" + door.apiPort();
    }

    /// A list has no room for null.
    private sealed interface Heard {
        record Of(Greeting greeting) implements Heard {}

        record Nothing() implements Heard {}
    }

    private record Greeted(GreetingRound greetingRound) implements PeerRound.Reading<Heard> {

        @Override
        public PeerRequest next(WebResponse first) throws IOException {
            return new PeerRequest(
                    "GET", greetingRound.pathAfter(first.successfulBody()), null, null);
        }

        @Override
        public Heard answered(String name, WebResponse answer) throws IOException {
            return new Heard.Of(greetingRound.greeting(answer.successfulBody()));
        }

        @Override
        public Heard missing(String name, String reason) {
            LOG.debug("greeted {}: {}", name, reason);
            return new Heard.Nothing();
        }
    }

    @Override
    public List<NodeAddress> silent(List<NodeAddress> addresses, Duration timeout) {
        return silence.among(addresses, findsNames, timeout);
    }
}
