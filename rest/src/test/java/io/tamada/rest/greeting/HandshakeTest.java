package io.tamada.rest.greeting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.core.member.MemberName;
import io.tamada.core.membership.EtcdGenerations;
import io.tamada.core.membership.Handshake;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.time.Monotonic;
import io.tamada.rest.http.RequestTarget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// Two nodes recognise each other, and nobody else learns anything.
class HandshakeTest {

    private static final HandshakeKey KEY = key("the cluster's");
    private static final Handshake GREETING =
            new Handshake(
                    new NodeId("0123456789abcdef0123456789abcdef"),
                    new MemberName("node1"),
                    new NodeAddress("2001:db8::1", 8008, 5432, 2379, 2380),
                    -4_611_686_018_427_387_904L,
                    "7312345678901234567",
                    List.of(new NodeId("0123456789abcdef0123456789abcdef")),
                    new NodeId("0123456789abcdef0123456789abcdef"),
                    /* wantsVote= */ false,
                    new EtcdGenerations(1, 179_000_000_002L, 3),
                    5L << 30);

    private long nanos = 1_000_000_000L;
    private final HandshakeApi desk = new HandshakeApi(KEY, () -> new Monotonic(nanos));

    private static HandshakeKey key(String text) {
        return new HandshakeKey(text.getBytes(StandardCharsets.UTF_8));
    }

    private static HandshakeRound handshakeRound(HandshakeKey key) {
        return new HandshakeRound(key, new SecureRandom());
    }

    private HandshakeApi.HandshakeResponse query(String path) {
        RequestTarget target = Objects.requireNonNull(RequestTarget.parse(path));
        return desk.respond(target.query());
    }

    private String challenge() {
        HandshakeApi.HandshakeResponse answer = desk.respond(Map.of());
        assertThat(answer.status()).isEqualTo(200);
        return answer.body();
    }

    @Test
    void duringARotationEitherKeyIsAccepted() throws IOException {
        byte[] previous = "previous".getBytes(StandardCharsets.UTF_8);
        byte[] next = "next".getBytes(StandardCharsets.UTF_8);
        var serverKey = new HandshakeKey(previous);
        var clientKey = new HandshakeKey(previous);
        var server = new HandshakeApi(serverKey, () -> new Monotonic(nanos));
        server.setOwnHandshake(GREETING);
        HandshakeRound client = handshakeRound(clientKey);
        serverKey.replace(List.of(previous, next));
        clientKey.replace(List.of(next, previous));

        assertThat(client.handshake(greet(client, server).body())).isEqualTo(GREETING);

        serverKey.replace(List.of(next));
        assertThat(greet(handshakeRound(new HandshakeKey(previous)), server).status())
                .isEqualTo(403);
    }

    private static HandshakeApi.HandshakeResponse greet(HandshakeRound client, HandshakeApi server)
            throws IOException {
        String path = client.pathAfter(server.respond(Map.of()).body());
        return server.respond(Objects.requireNonNull(RequestTarget.parse(path)).query());
    }

    @Test
    void whoHasTheSecretLearnsWhoWeAre() throws IOException {
        desk.setOwnHandshake(GREETING);
        HandshakeRound handshakeRound = handshakeRound(KEY);
        HandshakeApi.HandshakeResponse answer = query(handshakeRound.pathAfter(challenge()));
        assertThat(answer.status()).isEqualTo(200);
        assertThat(handshakeRound.handshake(answer.body())).isEqualTo(GREETING);
    }

    @Test
    void whoHasAnotherSecretLearnsNothing() throws IOException {
        desk.setOwnHandshake(GREETING);
        HandshakeApi.HandshakeResponse answer =
                query(handshakeRound(key("another")).pathAfter(challenge()));
        assertThat(answer.status()).isEqualTo(403);
        assertThat(answer.body()).doesNotContain("node1");
    }

    @Test
    void aRecordedProofIsWorthNothing() throws IOException {
        desk.setOwnHandshake(GREETING);
        String path = handshakeRound(KEY).pathAfter(challenge());
        assertThat(query(path).status()).isEqualTo(200);
        assertThat(query(path).status()).isEqualTo(403);
    }

    @Test
    void aProofThatComesLateIsWorthNothing() throws IOException {
        desk.setOwnHandshake(GREETING);
        String path = handshakeRound(KEY).pathAfter(challenge());
        nanos += 16_000_000_000L;
        assertThat(query(path).status()).isEqualTo(403);
    }

    @Test
    void anAnswerToAnotherRoundIsNotBelieved() throws IOException {
        desk.setOwnHandshake(GREETING);
        String recorded = query(handshakeRound(KEY).pathAfter(challenge())).body();
        assertThatThrownBy(() -> handshakeRound(KEY).handshake(recorded))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("did not authenticate");
    }

    @Test
    void aChangedGreetingIsNotBelieved() throws IOException {
        desk.setOwnHandshake(GREETING);
        HandshakeRound handshakeRound = handshakeRound(KEY);
        String body = query(handshakeRound.pathAfter(challenge())).body().replace("node1", "node2");
        assertThatThrownBy(() -> handshakeRound.handshake(body)).isInstanceOf(IOException.class);
    }

    @Test
    void aNodeThatDoesNotKnowItselfYetSaysSo() throws IOException {
        assertThat(query(handshakeRound(KEY).pathAfter(challenge())).status()).isEqualTo(503);
    }

    @Test
    void aForeignChallengeIsNotAnswered() {
        assertThatThrownBy(() -> handshakeRound(KEY).pathAfter("{\"challenge\":\"x&proof=1\"}"))
                .isInstanceOf(IOException.class);
        assertThat(
                        desk.respond(Map.of("challenge", "12.34.56", "nonce", "a", "proof", "b"))
                                .status())
                .isEqualTo(403);
    }
}
