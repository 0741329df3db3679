package io.tamada.features.observability.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.core.cluster.EventKind;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.observability.events.WebhookResult.DeliveryStatus;
import io.tamada.platform.tls.PemFiles;
import io.tamada.rest.tls.TestPki;
import jakarta.mail.MessagingException;
import jakarta.mail.Session;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.subethamail.smtp.MessageHandler;
import org.subethamail.smtp.RejectException;
import org.subethamail.smtp.auth.EasyAuthenticationHandlerFactory;
import org.subethamail.smtp.auth.LoginFailedException;
import org.subethamail.smtp.server.SMTPServer;

/// Sends events to an SMTP server on the loopback interface.
@Timeout(60)
@Tag("slow")
class EmailDeliveryTest {

    private static final ClusterEvent EVENT =
            ClusterEvent.of(EventKind.FAILOVER, "b", "b took over from a").withId("1");
    private static final String LOGIN = "username: agent, password: hush";

    private static Path certificates = Path.of("");

    private record ReceivedMail(List<String> recipients, MimeMessage message) {}

    private final BlockingQueue<ReceivedMail> received = new LinkedBlockingQueue<>();
    private final List<String> logins = new CopyOnWriteArrayList<>();
    private final List<SMTPServer> servers = new ArrayList<>();
    private volatile int replyToData = 250;

    /// The server's certificate is valid for `localhost`, but not for `127.0.0.1`.
    @BeforeAll
    static void createCertificates(@TempDir Path directory) throws Exception {
        TestPki.in(directory).sign("localhost");
        certificates = directory;
    }

    @AfterEach
    void stopServers() {
        servers.forEach(SMTPServer::stop);
    }

    private final class Mailbox implements MessageHandler {
        private final List<String> recipients = new ArrayList<>();

        @Override
        public void from(String from) throws RejectException {
            recipients.clear();
        }

        @Override
        public void recipient(String recipient) throws RejectException {
            if (recipient.startsWith("gone") || recipient.startsWith("busy")) {
                throw new RejectException(recipient.startsWith("gone") ? 550 : 450, "no mailbox");
            }
            recipients.add(recipient);
        }

        @Override
        public String data(InputStream data) throws RejectException, IOException {
            if (replyToData != 250) {
                throw new RejectException(replyToData, "not accepted");
            }
            try {
                received.add(new ReceivedMail(recipients, new MimeMessage((Session) null, data)));
            } catch (MessagingException malformed) {
                throw new IOException(malformed);
            }
            return "queued";
        }

        @Override
        public void done() {}
    }

    private int startServer(String encryption) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                PemFiles.identity(
                        certificates.resolve("localhost.crt"),
                        certificates.resolve("localhost.key"),
                        null),
                null,
                null);
        SMTPServer.Builder builder =
                SMTPServer.port(0)
                        .bindAddress(InetAddress.getLoopbackAddress())
                        .hostName("localhost")
                        .insertReceivedHeaders(false)
                        .messageHandlerFactory(_ -> new Mailbox())
                        .authenticationHandlerFactory(
                                new EasyAuthenticationHandlerFactory((user, password, _) -> {
                                    logins.add(user);
                                    if (!password.equals("hush")) {
                                        throw new LoginFailedException();
                                    }
                                }));
        SMTPServer server =
                switch (encryption) {
                    case "starttls" ->
                            builder.requireTLS()
                                    .requireAuth()
                                    .startTlsSocketFactory(tls, false)
                                    .build();
                    case "tls" -> builder.requireAuth().serverSocketFactory(tls).build();
                    default -> builder.build();
                };
        server.start();
        servers.add(server);
        return server.getPortAllocated();
    }

    private static SettingsResult read(String entry) {
        return SettingsReader.read(
                Map.of(
                        "PATRONI_CONFIGURATION",
                        """
                        scope: shop
                        name: a
                        restapi: {listen: '127.0.0.1:8008'}
                        etcd3: {host: 127.0.0.1}
                        postgresql: {listen: 127.0.0.1, data_dir: d, authentication: {replication: {username: r}}}
                        tamada: {email: {ops: {%s}}}
                        """
                                .formatted(entry)));
    }

    private static EmailDestination destination(String host, int port, String more) {
        String recipients = more.contains("to:") ? "" : ", to: dba@example.org";
        SettingsResult result =
                read(
                        "host: %s, port: %d, from: tamada@example.org, %s%s"
                                .formatted(host, port, more, recipients));
        return EmailSettings.of(((SettingsResult.Loaded) result).settings()).getFirst();
    }

    private static String trusting(String encryption) {
        return "encryption: %s, ca_file: '%s', "
                .formatted(encryption, certificates.resolve("ca.crt"));
    }

    private static WebhookResult send(String host, int port, String more) {
        return EmailRequest.send(destination(host, port, more), "shop", EVENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"starttls", "tls"})
    void deliversOverTlsWithALoginAndTheSameIdInEveryAttempt(String encryption) throws Exception {
        int port = startServer(encryption);
        for (int attempt = 0; attempt < 2; attempt++) {
            WebhookResult result = send("localhost", port, trusting(encryption) + LOGIN);
            assertThat(result.kind()).as(result.detail()).isEqualTo(DeliveryStatus.DELIVERED);
        }

        MimeMessage message = received.take().message();
        assertThat(message.getSubject())
                .isEqualTo("[shop] " + EVENT.severity() + ": b took over from a");
        assertThat(message.getContent()).asString().contains("Kind: failover", "Member: b");
        assertThat(message.getSentDate()).isNotNull();
        assertThat(received.take().message().getMessageID()).isEqualTo(message.getMessageID());
    }

    @ParameterizedTest
    @ValueSource(strings = {"starttls", "tls"})
    void anUnverifiedServerGetsNoPassword(String encryption) throws Exception {
        int port = startServer(encryption);

        assertThat(send("localhost", port, "encryption: " + encryption + ", " + LOGIN).detail())
                .contains("PKIX");
        assertThat(send("127.0.0.1", port, trusting(encryption) + LOGIN).detail())
                .contains("subject alternative");
        assertThat(logins).isEmpty();
    }

    @Test
    void aServerWithoutTlsGetsNoPassword() throws Exception {
        int port = startServer("none");

        assertThat(send("localhost", port, LOGIN).detail()).contains("STARTTLS is required");
        assertThat(send("localhost", port, "encryption: none, " + LOGIN).detail())
                .contains("not sent without TLS");
        assertThat(logins).isEmpty();
        assertThat(received).isEmpty();
    }

    @Test
    void aWrongPasswordDropsNoEvent() throws Exception {
        WebhookResult result =
                send(
                        "localhost",
                        startServer("starttls"),
                        trusting("starttls") + "username: agent, password: mistyped");

        assertThat(result.kind()).isEqualTo(DeliveryStatus.UNAVAILABLE);
        assertThat(result.detail()).contains("535").doesNotContain("mistyped");
    }

    @Test
    void theTextOfAnEventCannotAddAHeaderOrARecipient() throws Exception {
        String text = "é\r\nBcc: other@example.org\r\n\r\n.\r\nRCPT TO:<other@example.org>";
        EmailRequest.send(
                destination("localhost", startServer("none"), "encryption: none"),
                "shop\nX-Scope: 1",
                EVENT.withText(text).withMember(text).withId(text));

        ReceivedMail mail = received.take();
        assertThat(mail.recipients()).containsExactly("dba@example.org");
        assertThat(Collections.list(mail.message().getAllHeaders()))
                .extracting(header -> header.getName())
                .containsExactlyInAnyOrder(
                        "Date",
                        "From",
                        "To",
                        "Message-ID",
                        "Subject",
                        "MIME-Version",
                        "Content-Type",
                        "Content-Transfer-Encoding",
                        "Auto-Submitted");
        assertThat(mail.message().getSubject())
                .endsWith("é Bcc: other@example.org . RCPT TO:<other@example.org>");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    dba@example.org, gone@example.org | 250 | DELIVERED   | 1
                    dba@example.org, busy@example.org | 250 | UNAVAILABLE | 0
                    gone@example.org                  | 250 | UNAVAILABLE | 0
                    dba@example.org                   | 451 | UNAVAILABLE | 0
                    dba@example.org                   | 554 | REJECTED    | 0
                    """)
    void theReplyDeterminesWhetherAnEventIsRetried(
            String recipients, int reply, String status, int messages) throws Exception {
        replyToData = reply;
        WebhookResult result =
                send(
                        "localhost",
                        startServer("none"),
                        "encryption: none, to: [" + recipients + "]");

        assertThat(result.kind().name()).as(result.detail()).isEqualTo(status);
        assertThat(received).hasSize(messages);
    }

    @Test
    void doctorWarnsUntilTheWantedEventIsDelivered() throws Exception {
        Semaphore attempts = new Semaphore(0);
        WebhookDeliveries deliveries =
                new WebhookDeliveries(
                        new DroppedEvents(),
                        (email, event) ->
                                EmailRequest.send((EmailDestination) email, "shop", event),
                        task -> Thread.ofPlatform().daemon().start(task),
                        attempts::release);
        List<EventDestination> destinations =
                List.of(
                        destination(
                                "localhost",
                                startServer("none"),
                                "encryption: none, kinds: [failover]"));
        EventLog log =
                EventLog.EMPTY
                        .knowing(destinations)
                        .plus(
                                List.of(ClusterEvent.of(EventKind.COMMAND, "a", "unwanted"), EVENT),
                                Instant.EPOCH);
        replyToData = 451;
        deliveries.offer(destinations, log);
        attempts.acquire();
        assertThat(findings(deliveries)).startsWith("WARN  email ops: the last ");

        replyToData = 250;
        assertThat(received.take().message().getSubject()).endsWith(EVENT.text());
        while (!findings(deliveries).isEmpty()) {
            attempts.acquire();
        }
        assertThat(deliveries.recordProgress(log).delivered()).isEqualTo(Map.of("email:ops", 2L));
    }

    private static String findings(WebhookDeliveries deliveries) {
        Diagnosis diagnosis = new Diagnosis();
        deliveries.check(diagnosis);
        return diagnosis.text();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    host: 'h:587', from: a@h, to: b@h         | ops.host
                    host: h, to: b@h                          | ops.from
                    host: h, from: "a@h\\nBcc: c@h", to: b@h  | ops.from
                    host: h, from: a@h                        | ops.to
                    host: h, from: a@h, to: [b@h, 'B <b@h>']  | ops.to
                    """)
    void anInvalidEntryIsReportedWithoutItsPassword(String entry, String key) {
        assertThat(((SettingsResult.Refused) read(entry + ", " + LOGIN)).errors())
                .singleElement()
                .asString()
                .contains(key)
                .doesNotContain("hush");
    }
}
