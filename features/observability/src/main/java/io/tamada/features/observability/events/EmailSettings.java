package io.tamada.features.observability.events;

import io.tamada.config.AgentSettings;
import io.tamada.config.Secret;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingValues;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/// Declares and reads the section `tamada.email` of a node's file. Every `tamada` process loads
/// this class, so it must not use the mail library.
public final class EmailSettings {

    private static final Pattern ADDRESS =
            Pattern.compile(
                    "[\\w!#$%&'*+/=?^`{|}~-]++(\\.[\\w!#$%&'*+/=?^`{|}~-]++)*+@[A-Za-z0-9-]++(\\.[A-Za-z0-9-]++)*+");

    private static final int MAX_ADDRESS_LENGTH = 254;

    private static final SettingDefinition<String> HOST =
            SettingDefinition.node(
                            "tamada.email.*.host",
                            SettingType.checkedText(
                                    "text",
                                    "a host name or an IP address, without a port",
                                    host ->
                                            host.matches(
                                                    "[\\w.-]+|[\\p{XDigit}.]*:[\\p{XDigit}.]*:[\\p{XDigit}:.]*")))
                    .required()
                    .variable("TAMADA_EMAIL_HOST")
                    .describedAs(
                            """
                            Specifies the SMTP server through which events are
                            [sent by email](../how-to/monitoring.md#send-events-by-webhook-or-email). The variables define a destination
                            named `default`.
                            """);

    private static final SettingDefinition<Integer> PORT =
            SettingDefinition.node("tamada.email.*.port", SettingType.integer(1, 65535))
                    .withDerivedDefault("587 for `starttls`, 465 for `tls`, 25 for `none`")
                    .variable("TAMADA_EMAIL_PORT")
                    .describedAs("Specifies the port of the SMTP server.");

    private static final SettingDefinition<EmailDestination.SmtpEncryption> ENCRYPTION =
            SettingDefinition.node(
                            "tamada.email.*.encryption",
                            SettingType.choice(EmailDestination.SmtpEncryption.class))
                    .withDefault(EmailDestination.SmtpEncryption.STARTTLS)
                    .variable("TAMADA_EMAIL_ENCRYPTION")
                    .describedAs(
                            """
                            Specifies whether the connection must switch to TLS with STARTTLS, uses
                            TLS from the start, or is not encrypted. With TLS, the server's
                            certificate and name are verified.
                            """);

    private static final SettingDefinition<String> CA_FILE =
            SettingDefinition.node("tamada.email.*.ca_file", SettingType.NAME)
                    .withDerivedDefault("the CAs of the Java runtime")
                    .variable("TAMADA_EMAIL_CA_FILE")
                    .describedAs(
                            "Specifies a PEM file with the CA certificates for verifying the SMTP server.");

    private static final SettingDefinition<String> USERNAME =
            SettingDefinition.node("tamada.email.*.username", SettingType.NAME)
                    .variable("TAMADA_EMAIL_USERNAME")
                    .describedAs("Specifies the user name for SMTP authentication.");

    private static final SettingDefinition<String> PASSWORD =
            SettingDefinition.node("tamada.email.*.password", SettingType.TEXT)
                    .secret()
                    .variable("TAMADA_EMAIL_PASSWORD")
                    .describedAs(
                            "Specifies the password for SMTP authentication. It is sent only over TLS.");

    private static final SettingDefinition<String> FROM =
            SettingDefinition.node(
                            "tamada.email.*.from",
                            SettingType.checkedText(
                                    "address",
                                    "an address such as tamada@example.org",
                                    EmailSettings::isAddress))
                    .required()
                    .variable("TAMADA_EMAIL_FROM")
                    .describedAs("Specifies the address of the sender.");

    private static final SettingDefinition<List<String>> TO =
            SettingDefinition.node(
                            "tamada.email.*.to",
                            SettingType.checkedNames(
                                    "list of addresses",
                                    "addresses such as dba@example.org",
                                    EmailSettings::isAddress))
                    .required()
                    .variable("TAMADA_EMAIL_TO")
                    .describedAs("Lists the addresses of the recipients.");

    private static final SettingDefinition<List<String>> KINDS =
            SettingDefinition.node("tamada.email.*.kinds", WebhookSettings.EVENT_KINDS)
                    .withDefault(List.of())
                    .variable("TAMADA_EMAIL_KINDS")
                    .describedAs(
                            "Lists the kinds of events that are sent. If the list is empty, all events are sent.");

    public static final List<SettingDefinition<?>> ALL =
            List.of(HOST, PORT, ENCRYPTION, CA_FILE, USERNAME, PASSWORD, FROM, TO, KINDS);

    private EmailSettings() {}

    static List<EmailDestination> of(AgentSettings settings) {
        return settings.values().entries("tamada.email").entrySet().stream()
                .map(entry -> destination(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static EmailDestination destination(String name, SettingValues values) {
        String password = values.find(PASSWORD);
        return new EmailDestination(
                EmailDestination.PREFIX + name,
                Objects.requireNonNull(values.find(HOST)),
                Objects.requireNonNullElse(values.find(PORT), values.get(ENCRYPTION).defaultPort),
                values.get(ENCRYPTION),
                values.find(CA_FILE),
                values.find(USERNAME),
                password == null ? null : new Secret(password),
                Objects.requireNonNull(values.find(FROM)),
                Objects.requireNonNull(values.find(TO)),
                values.get(KINDS));
    }

    private static boolean isAddress(String text) {
        return text.length() <= MAX_ADDRESS_LENGTH && ADDRESS.matcher(text).matches();
    }
}
