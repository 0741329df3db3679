package io.tamada.node.etcd;

import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificates with which nodes show each other that they have the cluster's secret: the
/// authority, whose key is the same on every node, and a short-lived key pair of this
/// node, signed by it, for servers and clients alike.
///
/// Both files are replaced in one step each. etcd reads them at every handshake, and so do the
/// agent's connections; nothing has to be restarted.
public final class NodeCertificates {

    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificates.class);

    /// A machine that was off for longer makes itself another one when it starts.
    static final Duration LIFETIME = Duration.ofDays(10);

    /// So much is left, at least, while the node runs: time to notice that renewing fails.
    static final Duration RENEWED_BEFORE = Duration.ofDays(7);

    /// Clocks differ: a certificate that begins now is not valid yet on a node whose clock is
    /// behind.
    private static final Duration CLOCKS_DIFFER = Duration.ofDays(1);

    private static final DateTimeFormatter ASN1 =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

    private static final List<String> OF_EVERY_NODE = List.of("127.0.0.1", "::1", "localhost");

    private static final String CONFIGURATION =
            """
            [ca]
            default_ca = here
            [here]
            database = index
            new_certs_dir = .
            serial = serial
            default_md = default
            policy = any
            email_in_dn = no
            unique_subject = no
            [any]
            commonName = supplied
            [authority]
            basicConstraints = critical, CA:TRUE, pathlen:0
            keyUsage = critical, keyCertSign
            subjectKeyIdentifier = hash
            [node]
            basicConstraints = critical, CA:FALSE
            keyUsage = critical, digitalSignature
            extendedKeyUsage = serverAuth, clientAuth
            subjectKeyIdentifier = hash
            authorityKeyIdentifier = keyid
            subjectAltName = @names
            [req]
            distinguished_name = name
            prompt = no
            [name]
            commonName = tamada
            [names]
            """;

    private final Path directory;
    private final ClusterSecret secret;
    private final InstantSource clock;
    private final String openssl;

    /// Derived when it is first needed: that takes a while.
    private @Nullable String authorityKey;

    /// @param directory private to this; made when it is missing.
    public NodeCertificates(Path directory, ClusterSecret secret, InstantSource clock) {
        this(directory, secret, clock, "openssl");
    }

    NodeCertificates(Path directory, ClusterSecret secret, InstantSource clock, String openssl) {
        this.openssl = openssl;
        this.directory = directory;
        this.secret = secret;
        this.clock = clock;
    }

    /// Whether the certificate has the issuer name and the lifetime of one that a node issues to
    /// itself. The signature is not checked, so the result is suitable only for messages.
    public static boolean isIssuedByNode(X509Certificate certificate) {
        Duration validity =
                Duration.between(
                        certificate.getNotBefore().toInstant(),
                        certificate.getNotAfter().toInstant());
        return certificate.getIssuerX500Principal().getName().equals("CN=tamada")
                && validity.equals(LIFETIME.plus(CLOCKS_DIFFER));
    }

    /// PEM of the authority, whom to trust.
    public Path authority() {
        return directory.resolve("authority.pem");
    }

    /// PEM of this node's certificate and its private key, in one file so that they always fit.
    public Path identity() {
        return directory.resolve("node.pem");
    }

    /// Another key that only those have who have the secret; it costs nothing once the certificates
    /// have been looked at.
    ///
    /// @param purpose in words; each has a key of its own.
    public synchronized byte[] keyFor(String purpose) {
        String known = authorityKey;
        if (known == null) {
            throw new IllegalStateException("renew() comes first");
        }
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(known.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
            return mac.doFinal(purpose.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every JVM has HmacSHA256", missing);
        }
    }

    /// Whether others take the certificate that is there now. Costs no work with the secret.
    public boolean areValid() {
        try {
            X509Certificate own = read(identity());
            own.verify(read(authority()).getPublicKey());
            own.checkValidity(Date.from(clock.instant()));
            return true;
        } catch (IOException | GeneralSecurityException unusable) {
            return false;
        }
    }

    /// As [#renew], for every address of this machine.
    ///
    /// @param host where others reach this node.
    public boolean renewFor(String host) throws IOException, InterruptedException {
        return renew(addresses(host));
    }

    /// As [#renewFor(String)], and replaces the additional names for this and every later renewal.
    public synchronized boolean renewFor(String host, AdditionalNames additional)
            throws IOException, InterruptedException {
        AdditionalNames before = additionalNames();
        boolean dropsName = before != null && !additional.all().containsAll(before.all());
        List<String> names = addresses(host);
        names.addAll(additional.all());
        boolean isNew = renew(names, dropsName);
        additional.write(directory);
        return isNew;
    }

    /// Returns null if no additional names were set yet.
    public @Nullable AdditionalNames additionalNames() throws IOException {
        return AdditionalNames.read(directory);
    }

    private static List<String> addresses(String host) {
        List<String> names = new ArrayList<>(OwnAddresses.all(host));
        names.add(host);
        return names;
    }

    /// Makes what is missing, what ends soon, and what lacks one of these names.
    ///
    /// @param hosts names and addresses under which this node is reached.
    /// @return whether something was made.
    /// @throws IOException with a sentence for people; the files are as they were.
    public synchronized boolean renew(Collection<String> hosts)
            throws IOException, InterruptedException {
        List<String> names = new ArrayList<>(hosts);
        AdditionalNames additional = additionalNames();
        if (additional != null) {
            names.addAll(additional.all());
        }
        return renew(names, /* force= */ false);
    }

    /// @param force whether to replace a certificate that is still good.
    private boolean renew(Collection<String> hosts, boolean force)
            throws IOException, InterruptedException {
        Set<String> names = new TreeSet<>(OF_EVERY_NODE);
        names.addAll(hosts);
        if (!force && authorityKey != null && isGood(names)) {
            return false;
        }
        Files.createDirectories(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Path work = Files.createTempDirectory(directory, "work-");
        try {
            return make(work, names, force);
        } finally {
            DurableFiles.deleteTree(work);
        }
    }

    private boolean make(Path work, Set<String> names, boolean force)
            throws IOException, InterruptedException {
        OpenSsl tool = new OpenSsl(openssl, work);
        String key = authorityKey == null ? secret.authorityKey(tool) : authorityKey;
        authorityKey = key;
        Files.writeString(work.resolve("conf"), CONFIGURATION + alternatives(names));
        Files.writeString(work.resolve("index"), "");
        Files.writeString(work.resolve("serial"), "01\n");
        // The same dates and number on every node.
        String _ = tool.run(key, "req -new -config conf -key /dev/stdin -out ca.csr");
        String _ =
                tool.run(
                        key,
                        "ca -config conf -batch -notext -selfsign -keyfile /dev/stdin"
                                + " -extensions authority -in ca.csr -out ca.pem"
                                + " -startdate 20200101000000Z -enddate 21000101000000Z");
        String authority = Files.readString(work.resolve("ca.pem"));
        boolean isSame = isAuthority(work.resolve("ca.pem"));
        if (isSame) {
            // Earlier releases wrote the file for its owner only.
            publishAuthority();
        }
        if (!force && isSame && isGood(names)) {
            return false;
        }
        Instant now = clock.instant();
        String _ =
                tool.run(
                        "", "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out node.key");
        String _ = tool.run("", "req -new -config conf -key node.key -out node.csr");
        String _ =
                tool.run(
                        key,
                        "ca -config conf -batch -notext -cert ca.pem -keyfile /dev/stdin -rand_serial"
                                + " -extensions node -in node.csr -out node.crt"
                                + " -startdate "
                                + ASN1.format(now.minus(CLOCKS_DIFFER))
                                + " -enddate "
                                + ASN1.format(now.plus(LIFETIME)));
        String identity =
                Files.readString(work.resolve("node.crt"))
                        + Files.readString(work.resolve("node.key"));
        if (!isSame) {
            boolean _ = DurableFiles.replace(authority(), authority);
            publishAuthority();
        }
        boolean isNew = DurableFiles.replace(identity(), identity);
        LOG.info(
                "issued a certificate for this node, valid for {} days, with the names {}",
                LIFETIME.toDays(),
                names);
        return isNew;
    }

    /// The CA certificate is public, and a copy of the file keeps its mode.
    private void publishAuthority() throws IOException {
        Files.setPosixFilePermissions(authority(), PosixFilePermissions.fromString("rw-r--r--"));
    }

    /// Whether the authority on disk has this one's key: it may sign itself otherwise each time.
    private boolean isAuthority(Path made) {
        try {
            return read(authority()).getPublicKey().equals(read(made).getPublicKey());
        } catch (IOException | GeneralSecurityException unusable) {
            return false;
        }
    }

    private static String alternatives(Set<String> names) {
        StringBuilder text = new StringBuilder();
        int number = 0;
        for (String name : names) {
            if (!name.matches("(\\*\\.)?[A-Za-z0-9_.:-]+")) {
                throw new IllegalArgumentException("no host: '" + name + "'");
            }
            text.append(isAddress(name) ? "IP." : "DNS.").append(++number).append(" = ");
            text.append(name).append('\n');
        }
        return text.toString();
    }

    private static boolean isAddress(String host) {
        return host.indexOf(':') >= 0 || host.matches("[0-9]+(\\.[0-9]+){3}");
    }

    /// Whether the certificate on disk is signed by the authority there, has all these names, and
    /// lasts.
    private boolean isGood(Set<String> names) {
        try {
            X509Certificate own = read(identity());
            PublicKey authority = read(authority()).getPublicKey();
            own.verify(authority);
            Instant now = clock.instant();
            // A certificate that was made while the clock was ahead is not valid yet.
            return own.getNotAfter().toInstant().isAfter(now.plus(RENEWED_BEFORE))
                    && !own.getNotBefore().toInstant().isAfter(now)
                    && namesOf(own).containsAll(canonical(names));
        } catch (IOException | GeneralSecurityException unusable) {
            return false;
        }
    }

    private static X509Certificate read(Path file) throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(file)) {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    private static Set<String> namesOf(X509Certificate certificate)
            throws GeneralSecurityException, IOException {
        Set<String> names = new HashSet<>();
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        for (List<?> alternative : alternatives == null ? List.<List<?>>of() : alternatives) {
            names.add(String.valueOf(alternative.get(1)));
        }
        return canonical(names);
    }

    /// An IPv6 address has many notations.
    private static Set<String> canonical(Collection<String> names) throws IOException {
        Set<String> canonical = new HashSet<>();
        for (String name : names) {
            canonical.add(
                    isAddress(name)
                            ? InetAddress.getByName(name).getHostAddress()
                            : name.toLowerCase(Locale.ROOT));
        }
        return canonical;
    }
}
