package io.tamada.features.observability.events;

import io.tamada.config.Secret;
import io.tamada.dcs.codec.Secrets;
import io.tamada.platform.tls.PemFiles;
import io.tamada.platform.tls.TlsFileException;
import jakarta.mail.Address;
import jakarta.mail.Message;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.eclipse.angus.mail.smtp.SMTPSendFailedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends one event by SMTP. No other class uses the mail library, so the library is loaded only
/// when the first message is sent.
final class EmailRequest {

    private static final Logger LOG = LoggerFactory.getLogger(EmailRequest.class);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_CAUSES = 3;
    private static final int MAX_DETAIL_LENGTH = 500;

    private EmailRequest() {}

    static WebhookResult send(EmailDestination destination, String scope, ClusterEvent event) {
        String problem = destination.problem();
        if (problem != null) {
            return WebhookResult.unavailable(problem);
        }
        try {
            if (Stream.of(InetAddress.getAllByName(destination.host()))
                    .anyMatch(WebhookRequest::isRefused)) {
                return WebhookResult.unavailable(WebhookRequest.REFUSED_ADDRESS);
            }
            Session session = Session.getInstance(properties(destination));
            deliver(
                    session.getTransport("smtp"),
                    destination,
                    message(session, destination, scope, event));
            return new WebhookResult(
                    WebhookResult.DeliveryStatus.DELIVERED,
                    "the server accepted the message",
                    Duration.ZERO);
        } catch (MessagingException
                | IOException
                | TlsFileException
                | GeneralSecurityException failure) {
            // Only a permanent rejection of the content may be the fault of this event.
            boolean isRejected =
                    failure instanceof SMTPSendFailedException reply
                            && reply.getReturnCode() >= 500
                            && !reply.getCommand().startsWith("MAIL");
            return new WebhookResult(
                    isRejected
                            ? WebhookResult.DeliveryStatus.REJECTED
                            : WebhookResult.DeliveryStatus.UNAVAILABLE,
                    describe(failure, destination),
                    Duration.ZERO);
        }
    }

    private static Properties properties(EmailDestination destination)
            throws TlsFileException, GeneralSecurityException {
        Properties properties = new Properties();
        properties.setProperty("mail.from", destination.from());
        properties.setProperty(
                "mail.smtp.connectiontimeout", Long.toString(CONNECT_TIMEOUT.toMillis()));
        properties.setProperty("mail.smtp.timeout", Long.toString(RESPONSE_TIMEOUT.toMillis()));
        properties.setProperty("mail.smtp.quitwait", "false");
        properties.setProperty("mail.smtp.ssl.checkserveridentity", "true");
        // The library would otherwise try again with the default CAs if the configured ones fail.
        properties.setProperty("mail.smtp.socketFactory.fallback", "false");
        switch (destination.encryption()) {
            case STARTTLS -> {
                properties.setProperty("mail.smtp.starttls.enable", "true");
                properties.setProperty("mail.smtp.starttls.required", "true");
            }
            case TLS -> properties.setProperty("mail.smtp.ssl.enable", "true");
            case NONE -> {
                return properties;
            }
        }
        if (destination.caFile() != null) {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, PemFiles.trust(Path.of(destination.caFile())), null);
            properties.put("mail.smtp.ssl.socketFactory", tls.getSocketFactory());
        }
        return properties;
    }

    private static MimeMessage message(
            Session session, EmailDestination destination, String scope, ClusterEvent event)
            throws MessagingException {
        EmailText text = EmailText.of(scope, event);
        MimeMessage message = new MimeMessage(session);
        message.setFrom(new InternetAddress(destination.from()));
        for (String recipient : destination.to()) {
            message.addRecipient(Message.RecipientType.TO, new InternetAddress(recipient));
        }
        message.setSubject(text.subject(), "UTF-8");
        message.setText(text.body(), "UTF-8");
        message.setHeader("Auto-Submitted", "auto-generated");
        message.saveChanges();
        // The ID is the same in every attempt, so that a mail system can recognize duplicates.
        String id =
                UUID.nameUUIDFromBytes(
                                (event.id() + destination.name()).getBytes(StandardCharsets.UTF_8))
                        .toString();
        message.setHeader(
                "Message-ID",
                "<" + id + destination.from().substring(destination.from().indexOf('@')) + ">");
        return message;
    }

    private static void deliver(
            Transport transport, EmailDestination destination, MimeMessage message)
            throws MessagingException {
        Secret password = destination.password();
        try {
            transport.connect(
                    destination.host(),
                    destination.port(),
                    destination.username(),
                    password == null ? null : password.reveal());
            transport.sendMessage(message, message.getAllRecipients());
        } catch (SendFailedException failure) {
            // A mailbox that no longer exists must not keep the message from the other recipients.
            Address[] refused = failure.getInvalidAddresses();
            Address[] others = failure.getValidUnsentAddresses();
            if (refused == null || refused.length == 0 || others == null || others.length == 0) {
                throw failure;
            }
            LOG.warn(
                    "{}: the server refuses the recipients {}: {}",
                    EventDestination.label(destination.name()),
                    List.of(refused),
                    describe(failure, destination));
            transport.sendMessage(message, others);
        } finally {
            try {
                transport.close();
            } catch (MessagingException _) {
                // A failure of QUIT does not change whether the server has accepted the message.
            }
        }
    }

    /// Joins the messages of the failure and its causes, which include the server's reply.
    private static String describe(Exception failure, EmailDestination destination) {
        String messages =
                Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .map(cause ->
                                Objects.requireNonNullElse(
                                                cause.getMessage(),
                                                cause.getClass().getSimpleName())
                                        .strip())
                        .distinct()
                        .collect(Collectors.joining(": "));
        Secret password = destination.password();
        String text =
                EmailText.oneLine(
                        password == null || password.reveal().isEmpty()
                                ? messages
                                : messages.replace(password.reveal(), Secrets.HIDDEN));
        return "SMTP server %s, port %d: %s"
                .formatted(
                        destination.host(),
                        destination.port(),
                        text.substring(0, Math.min(text.length(), MAX_DETAIL_LENGTH)));
    }
}
