package io.tamada.node.etcd;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.files.WorkDirectories;
import io.tamada.platform.tls.PemFiles;
import io.tamada.platform.tls.TlsFileException;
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
import java.util.Base64;
import java.util.Collection;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages the certificates with which nodes prove to each other that they know the cluster's
/// secret. The CA has the same key on every node, and signs a short-lived certificate that this
/// node uses both as a server and as a client.
///
/// Each of the two files is replaced atomically. etcd and the agent's connections read them at
/// every TLS handshake, so a renewal needs no restart.
public final class NodeCertificates {

    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificates.class);

    /// A machine that was down for longer than this issues a new certificate when it starts.
    static final Duration LIFETIME = Duration.ofDays(10);

    /// A certificate is renewed when less than this time remains, which leaves time to notice that
    /// renewals fail.
    static final Duration RENEWED_BEFORE = Duration.ofDays(7);

    /// Certificates are backdated by this time, so that they are also valid on a node whose clock
    /// is behind.
    private static final Duration CLOCK_SKEW = Duration.ofDays(1);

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
            [server]
            basicConstraints = critical, CA:FALSE
            keyUsage = critical, digitalSignature
            extendedKeyUsage = serverAuth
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
    private final InstantSource clock;
    private final String openssl;

    /// The first secret signs the certificate. During a rotation, a second CA is trusted too.
    private List<ClusterSecret> secrets;

    /// The keys are derived on first use, because the derivation is slow.
    private final Map<ClusterSecret, String> caKeys = new HashMap<>();

    /// Whether the CA file is known to match the secrets.
    private boolean isCaFileCurrent;

    /// @param directory a directory for the exclusive use of this class, which is created if it is
    ///     missing.
    public NodeCertificates(Path directory, ClusterSecret secret, InstantSource clock) {
        this(directory, secret, clock, "openssl");
    }

    NodeCertificates(Path directory, ClusterSecret secret, InstantSource clock, String openssl) {
        this.openssl = openssl;
        this.directory = directory;
        this.secrets = List.of(secret);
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
                && validity.equals(LIFETIME.plus(CLOCK_SKEW));
    }

    /// Replaces the secrets. The files change at the next renewal.
    ///
    /// @param texts the secret that signs, optionally followed by another one whose CA is trusted.
    public synchronized void replaceSecrets(List<String> texts) {
        ClusterSecret first = secrets.getFirst();
        List<ClusterSecret> next =
                texts.stream()
                        .map(text -> new ClusterSecret(text, first.cluster(), first.signatures()))
                        .toList();
        isCaFileCurrent &= next.equals(secrets);
        secrets = next;
        caKeys.keySet().retainAll(next);
    }

    /// Brings existing files in line with the secrets, and keeps the names of the certificate.
    ///
    /// @return whether a certificate was issued.
    public synchronized boolean renewExisting() throws IOException, InterruptedException {
        try {
            return Files.exists(identity()) && renew(namesOf(read(identity())), /* force= */ false);
        } catch (GeneralSecurityException damaged) {
            throw new IOException(identity() + " is damaged", damaged);
        }
    }

    /// Whether a server presents an earlier certificate that a node has issued to itself.
    public boolean isOutdated(X509Certificate presented) {
        try {
            return isIssuedByNode(presented) && !presented.equals(read(identity()));
        } catch (IOException | GeneralSecurityException unusable) {
            return false;
        }
    }

    /// Returns the public keys of a CA file in Base64, in the order of the file. The result is
    /// empty if the file is unusable. Certificates cannot be compared directly, because the
    /// self-signature may differ each time.
    public static List<String> caKeysIn(Path file) {
        try {
            return PemFiles.certificates(file).stream()
                    .map(ca -> Base64.getEncoder().encodeToString(ca.getPublicKey().getEncoded()))
                    .toList();
        } catch (TlsFileException unusable) {
            return List.of();
        }
    }

    /// Returns the path of the CA file, in PEM format. Its first certificate is that of the CA
    /// that has signed this node's certificate.
    public Path caCertificate() {
        return directory.resolve("authority.pem");
    }

    /// Returns the path of the PEM file with this node's certificate and private key. They share
    /// one file so that they always match.
    public Path identity() {
        return directory.resolve("node.pem");
    }

    /// Derives another key from each secret. [#renew] must have been called first, and this
    /// derivation is then fast.
    ///
    /// @param purpose a label. Each label yields a different key.
    public synchronized List<byte[]> keysFor(String purpose) {
        return secrets.stream().map(secret -> keyFor(secret, purpose)).toList();
    }

    private byte[] keyFor(ClusterSecret secret, String purpose) {
        String known = caKeys.get(secret);
        if (known == null) {
            throw new IllegalStateException("renew() must be called first");
        }
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(known.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
            return mac.doFinal(purpose.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every JVM has HmacSHA256", missing);
        }
    }

    /// Returns whether the current certificate is within its validity period and is signed by the
    /// CA on disk. This check does not need the slow key derivation.
    public boolean areValid() {
        try {
            X509Certificate own = read(identity());
            own.verify(read(caCertificate()).getPublicKey());
            own.checkValidity(Date.from(clock.instant()));
            return true;
        } catch (IOException | GeneralSecurityException unusable) {
            return false;
        }
    }

    /// Calls [#renew] with every address of this machine.
    ///
    /// @param host the address at which other nodes reach this node.
    public boolean renewFor(String host) throws IOException, InterruptedException {
        return renew(addresses(host));
    }

    /// Works like [#renewFor(String)], and also replaces the additional names for this and every
    /// later renewal.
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

    /// Issues a certificate if the current one is missing, expires soon, or lacks one of the names.
    ///
    /// @param hosts the names and addresses at which this node is reached.
    /// @return whether a certificate was issued.
    /// @throws IOException with a message for the operator. The existing certificate is kept.
    public synchronized boolean renew(Collection<String> hosts)
            throws IOException, InterruptedException {
        List<String> names = new ArrayList<>(hosts);
        AdditionalNames additional = additionalNames();
        if (additional != null) {
            names.addAll(additional.all());
        }
        return renew(names, /* force= */ false);
    }

    /// @param force whether to replace a certificate that needs no renewal.
    private boolean renew(Collection<String> hosts, boolean force)
            throws IOException, InterruptedException {
        Set<String> names = new TreeSet<>(OF_EVERY_NODE);
        names.addAll(hosts);
        if (!force && isCaFileCurrent && isGood(names)) {
            return false;
        }
        Files.createDirectories(directory, DurableFiles.PRIVATE_DIRECTORY);
        Path work = WorkDirectories.create(directory, "work-");
        try {
            return make(work, names, force);
        } finally {
            DurableFiles.deleteTree(work);
        }
    }

    private boolean make(Path work, Set<String> names, boolean force)
            throws IOException, InterruptedException {
        OpenSsl tool = new OpenSsl(openssl, work);
        Files.writeString(work.resolve("conf"), CONFIGURATION + alternatives(names));
        String authority = "";
        // The signing CA is made last, so that it remains in ca.pem.
        for (ClusterSecret secret : secrets.reversed()) {
            authority = makeCa(tool, work, caKey(tool, secret)) + authority;
        }
        String key = caKey(tool, secrets.getFirst());
        Path all = Files.writeString(work.resolve("all.pem"), authority);
        boolean isSame = caKeysIn(all).equals(caKeysIn(caCertificate()));
        if (isSame) {
            // Earlier releases wrote the file for its owner only.
            publishCaCertificate();
        }
        if (!force && isSame && isGood(names)) {
            isCaFileCurrent = true;
            return false;
        }
        String identity = issue(tool, work, key, "node", clock.instant().plus(LIFETIME));
        if (!isSame) {
            boolean _ = DurableFiles.replace(caCertificate(), authority);
            publishCaCertificate();
        }
        boolean isNew = DurableFiles.replace(identity(), identity);
        isCaFileCurrent = true;
        LOG.info(
                "issued a certificate for this node, valid for {} days, with the names {}",
                LIFETIME.toDays(),
                names);
        return isNew;
    }

    /// Issues a certificate with the names of the current one, for a server that no agent manages
    /// any more. It is valid as long as the CA, because nothing would renew it, and it is not
    /// accepted from a client. No file of this node is changed.
    ///
    /// @return the certificate and its private key, in PEM format.
    public synchronized String issueForPlainServer() throws IOException, InterruptedException {
        Path work = Files.createTempDirectory("tamada-certificate");
        try {
            X509Certificate current = read(identity());
            Files.writeString(
                    work.resolve("conf"),
                    CONFIGURATION + alternatives(new TreeSet<>(namesOf(current))));
            OpenSsl tool = new OpenSsl(openssl, work);
            String key = caKey(tool, secrets.getFirst());
            String _ = makeCa(tool, work, key);
            X509Certificate ca = read(work.resolve("ca.pem"));
            current.verify(ca.getPublicKey());
            return issue(tool, work, key, "server", ca.getNotAfter().toInstant());
        } catch (GeneralSecurityException foreign) {
            throw new IOException(
                    identity() + " is damaged, or was not issued with the cluster secret", foreign);
        } finally {
            DurableFiles.deleteTree(work);
        }
    }

    /// @param extensions the section of [#CONFIGURATION] that says what the certificate is for.
    private String issue(OpenSsl tool, Path work, String caKey, String extensions, Instant end)
            throws IOException, InterruptedException {
        String _ =
                tool.run(
                        "", "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out node.key");
        String _ = tool.run("", "req -new -config conf -key node.key -out node.csr");
        String _ =
                tool.run(
                        caKey,
                        ("ca -config conf -batch -notext -cert ca.pem -keyfile /dev/stdin"
                                        + " -rand_serial -extensions %s -in node.csr -out node.crt"
                                        + " -startdate %s -enddate %s")
                                .formatted(
                                        extensions,
                                        ASN1.format(clock.instant().minus(CLOCK_SKEW)),
                                        ASN1.format(end)));
        return Files.readString(work.resolve("node.crt"))
                + Files.readString(work.resolve("node.key"));
    }

    private String caKey(OpenSsl tool, ClusterSecret secret)
            throws IOException, InterruptedException {
        String key = caKeys.get(secret);
        if (key == null) {
            key = secret.caKey(tool);
            caKeys.put(secret, key);
        }
        return key;
    }

    /// The CA certificate has the same validity period and serial number on every node.
    private static String makeCa(OpenSsl tool, Path work, String key)
            throws IOException, InterruptedException {
        Files.writeString(work.resolve("index"), "");
        Files.writeString(work.resolve("serial"), "01\n");
        String _ = tool.run(key, "req -new -config conf -key /dev/stdin -out ca.csr");
        String _ =
                tool.run(
                        key,
                        "ca -config conf -batch -notext -selfsign -keyfile /dev/stdin"
                                + " -extensions authority -in ca.csr -out ca.pem"
                                + " -startdate 20200101000000Z -enddate 21000101000000Z");
        return Files.readString(work.resolve("ca.pem"));
    }

    /// The CA certificate is public, and a copy of the file keeps its mode.
    private void publishCaCertificate() throws IOException {
        Files.setPosixFilePermissions(
                caCertificate(), PosixFilePermissions.fromString("rw-r--r--"));
    }

    private static String alternatives(Set<String> names) {
        StringBuilder text = new StringBuilder();
        int number = 0;
        for (String name : names) {
            if (!name.matches("(\\*\\.)?[A-Za-z0-9_.:-]+")) {
                throw new IllegalArgumentException(
                        "not a valid host name or address: '" + name + "'");
            }
            text.append(isAddress(name) ? "IP." : "DNS.").append(++number).append(" = ");
            text.append(name).append('\n');
        }
        // Before version 15, libpq compares an IP address only with the DNS names.
        for (String name : names) {
            if (isAddress(name) && !name.contains(":")) {
                text.append("DNS.").append(++number).append(" = ").append(name).append('\n');
            }
        }
        return text.toString();
    }

    private static boolean isAddress(String host) {
        return host.indexOf(':') >= 0 || host.matches("[0-9]+(\\.[0-9]+){3}");
    }

    /// Returns whether the certificate on disk is signed by the CA on disk, contains all the names,
    /// and is not due for renewal.
    private boolean isGood(Set<String> names) {
        try {
            X509Certificate own = read(identity());
            PublicKey authority = read(caCertificate()).getPublicKey();
            own.verify(authority);
            Instant now = clock.instant();
            // A certificate that was issued while the clock was ahead is not valid yet.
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

    /// Normalizes names for comparison, because an IPv6 address has several notations.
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
