package io.tamada.cli.setup;

import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.GroupedAs;
import io.tamada.command.NodeOnly;
import io.tamada.command.PathCheck;
import io.tamada.command.Prompter;
import io.tamada.config.AgentSettings;
import io.tamada.config.NodeDirectory;
import io.tamada.config.RotatedSecret;
import io.tamada.config.Secret;
import io.tamada.config.TamadaSettings;
import io.tamada.node.NodeVolume;
import io.tamada.rest.api.Unaudited;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Prints the CA certificate with which clients verify the nodes of a cluster.
@Unaudited
@NodeOnly
@GroupedAs(parent = "access", name = "ca-certificate")
@Command(
        name = "ca-certificate",
        description = "Print the CA certificate that clients need for sslmode=verify-full.",
        footerHeading = "%nExamples:%n",
        footer = {"  tamada access ca-certificate", "  tamada access ca-certificate --publish"})
public final class CaCertificateCommand extends DcsCommand {

    private static final String NEW_SECRET_VARIABLE = "TAMADA_NEW_SECRET";

    @Option(
            names = "--new-secret",
            description =
                    "Also print the CA certificate that the cluster will have after its"
                            + " secret is changed. The new secret is read from"
                            + " $TAMADA_NEW_SECRET, or from a prompt. Default: print only the"
                            + " current CA certificate.")
    private boolean newSecret;

    @Option(
            names = "--publish",
            description =
                    "Instead of printing, write the copy that every user of this"
                            + " machine can read: NAME-ca.pem next to the configuration file"
                            + " NAME.yml. Default: print the certificate.")
    private boolean publish;

    @Override
    public void run(DcsOptions store) throws CommandException, IOException, InterruptedException {
        Path file = Objects.requireNonNullElse(store.place(), DcsOptions.MACHINES_FILE);
        Path copy = DcsOptions.caCertificateOf(PathCheck.absolute(file));
        if (!Files.isReadable(file)) {
            print(publicCopy(file, copy));
        } else if (publish) {
            CaCertificate.publish(copy, certificates(file, store.requireAgent()));
            print("Wrote " + copy + ".\n");
        } else {
            print(certificates(file, store.requireAgent()));
        }
    }

    /// Serves users who may not read the configuration file, which contains the secret.
    private String publicCopy(Path file, Path copy) throws CommandException, IOException {
        if (publish || newSecret || !Files.isReadable(copy)) {
            throw CommandException.invalid(
                    file.toString(),
                    "no readable file",
                    "the configuration file of a node; run this command on a node as root. After"
                            + " `tamada access ca-certificate --publish`, every user can print the certificate");
        }
        return Files.readString(copy);
    }

    private String certificates(Path file, AgentSettings settings)
            throws CommandException, IOException, InterruptedException {
        TamadaSettings.Node node = settings.tamada().node();
        Path ofContainer = new NodeDirectory(NodeVolume.of(settings)).caCertificate();
        var tls = settings.rest().tls();
        if (node == null
                && !newSecret
                && tls != null
                && ofContainer.toString().equals(tls.cafile())) {
            return Files.readString(ofContainer);
        }
        if (node == null) {
            throw CommandException.invalid(
                    file.toString(),
                    "no tamada.node section",
                    "the file of a node whose certificates Tamada issues; for other members, ask"
                            + " whoever issued the certificate in ssl_cert_file");
        }
        Secret secret = RotatedSecret.inEffect(settings, node);
        Path inUse = NodeDirectory.of(settings.postgresql().dataDirectory()).caCertificate();
        String caName = node.caNameIn(settings.scope());
        String current =
                Files.isReadable(inUse) ? Files.readString(inUse) : derived(secret, caName);
        return newSecret ? current + derived(promptForSecret(secret), caName) : current;
    }

    private static String derived(Secret secret, String cluster)
            throws IOException, InterruptedException {
        try (CaCertificate ca = CaCertificate.derive(secret, cluster)) {
            return ca.pem();
        }
    }

    private Secret promptForSecret(Secret current) throws CommandException {
        String given = System.getenv().getOrDefault(NEW_SECRET_VARIABLE, "");
        if (given.isEmpty() && Prompter.isTerminal()) {
            given = dialogue().secret("New cluster secret");
        }
        Secret secret =
                SetupPrompts.checkedSecret(
                        NEW_SECRET_VARIABLE, given, "the output of `openssl rand -hex 24`");
        if (secret.equals(current)) {
            throw CommandException.invalid(
                    NEW_SECRET_VARIABLE,
                    "the secret that is in use",
                    "the secret that is to replace it");
        }
        return secret;
    }
}
