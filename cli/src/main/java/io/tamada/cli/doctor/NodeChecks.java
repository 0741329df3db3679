package io.tamada.cli.doctor;

import io.tamada.cli.view.EtcdVotes;
import io.tamada.config.AgentSettings;
import io.tamada.config.Etcd3Settings;
import io.tamada.config.PostgresqlSettings;
import io.tamada.config.SettingsResult;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv.RangeResult;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.features.api.Diagnosis;
import io.tamada.node.etcd.NodeCertificates;
import io.tamada.platform.tls.PemFiles;
import io.tamada.platform.tls.TlsFileException;
import io.tamada.postgres.MemberQuery;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What is wrong as seen from this node: its way to etcd, its configuration, its certificates, the
/// roles that it names.
final class NodeChecks {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration SLOW = Duration.ofMillis(100);
    private static final int TRIES = 3;
    private static final Duration EXPIRY_WARN = Duration.ofDays(30);
    private static final Duration EXPIRY_FAIL = Duration.ofDays(2);

    private static final String RIGHTS =
            """
            SELECT rolcanlogin, rolsuper, rolreplication,
              has_function_privilege(oid, 'pg_catalog.pg_ls_dir(text, boolean, boolean)', 'EXECUTE')
              AND has_function_privilege(oid, 'pg_catalog.pg_stat_file(text, boolean)', 'EXECUTE')
              AND has_function_privilege(oid, 'pg_catalog.pg_read_binary_file(text)', 'EXECUTE')
              AND has_function_privilege(oid,
                'pg_catalog.pg_read_binary_file(text, bigint, bigint, boolean)', 'EXECUTE')
            FROM pg_catalog.pg_roles WHERE rolname =""";

    private final Diagnosis diagnosis;

    /// Whether the nodes run etcd themselves, so that the user does not maintain `etcd3.hosts`.
    private boolean managedEtcd;

    NodeChecks(Diagnosis diagnosis) {
        this.diagnosis = diagnosis;
    }

    /// Each endpoint by itself, by readings that a majority has to confirm.
    void etcd(Etcd3Settings settings, boolean managed) {
        managedEtcd = managed;
        for (HostPort endpoint : settings.hosts()) {
            Etcd3Settings alone =
                    settings.withHosts(List.of(endpoint))
                            .withSearch(Etcd3Settings.SearchSettings.NONE);
            endpoint("etcd " + endpoint, alone);
        }
        if (settings.hosts().size() == 1 && !managed) {
            diagnosis.warn(
                    "etcd",
                    "one endpoint alone is configured: while it is down, nobody who starts finds"
                            + " the others",
                    "name every member of etcd in etcd3.hosts");
        }
        if (settings.hosts().isEmpty()) {
            endpoint("etcd of " + settings.search().domain(), settings);
        }
    }

    /// @param votes null when etcd does not tell.
    void votes(@Nullable EtcdVotes votes) {
        if (votes == null) {
            return;
        }
        for (String name : votes.unreachable()) {
            diagnosis.warn("node " + name, "is unreachable", EtcdVotes.remedy(name));
        }
        if (votes.twoNodes() && votes.voters() == 1) {
            diagnosis.warn(
                    "votes",
                    votes.text() + ": " + EtcdVotes.TWO_NODES,
                    "add a third node for automatic failover");
        } else if (votes.toleratesOneFailure()) {
            diagnosis.ok("votes", votes.text() + "; etcd tolerates the failure of one voter");
        } else {
            diagnosis.warn(
                    "votes",
                    votes.text() + ": while one more is down, nobody can lead",
                    votes.voters() >= 3
                            ? "bring the others back"
                                    + (votes.ofNodes()
                                            ? ", or remove a lost node with tamada leave NAME and add a new one"
                                            : "")
                            : votes.ofNodes()
                                    ? "have three nodes; each gets its vote seconds after it has"
                                            + " come"
                                    : "run three members of etcd");
        }
    }

    private void endpoint(String about, Etcd3Settings settings) {
        try (EtcdConnection etcd = EtcdConnection.open(SettingsMapping.etcd(settings))) {
            long bestNanos = Long.MAX_VALUE;
            for (int i = 0; i < TRIES; i++) {
                long before = System.nanoTime();
                switch (etcd.kv().range(new KeyRange.Key(Bytes.utf8("/tamada-doctor")), TIMEOUT)) {
                    case KvResult.Answered<RangeResult> _ ->
                            bestNanos = Math.min(bestNanos, System.nanoTime() - before);
                    case KvResult.NotApplied<RangeResult>(_, String reason) -> {
                        unreachable(about, reason);
                        return;
                    }
                    case KvResult.Unknown<RangeResult>(String reason) -> {
                        unreachable(about, reason);
                        return;
                    }
                }
            }
            Duration best = Duration.ofNanos(bestNanos);
            String text = "confirmed reading in %d ms".formatted(best.toMillis());
            if (best.compareTo(SLOW) > 0) {
                diagnosis.warn(
                        about, text, "look at its disk (fsync) and the network: renewals need it");
            } else {
                diagnosis.ok(about, text);
            }
        } catch (IllegalArgumentException unusable) {
            diagnosis.fail(about, String.valueOf(unusable.getMessage()), "mend etcd3 in the file");
        }
    }

    private void unreachable(String about, String reason) {
        if (reason.contains("not supported for learner")) {
            diagnosis.ok(about, "a learner, which has no vote yet");
            return;
        }
        diagnosis.fail(
                about,
                "does not answer: " + reason,
                managedEtcd
                        ? "start the node at that address or, if it is permanently lost, remove it"
                                + " with tamada leave NAME"
                        : "start that member of etcd, or take it out of etcd3.hosts or etcd3.srv's records");
    }

    /// @param read null when the file is no agent's.
    void configuration(@Nullable SettingsResult read) {
        if (read == null) {
            return;
        }
        read.warnings().forEach(line -> diagnosis.warn("configuration", line, "mend the file"));
        switch (read) {
            case SettingsResult.Loaded _ -> diagnosis.ok("configuration", "valid");
            case SettingsResult.Refused(List<String> errors, _) ->
                    errors.forEach(line -> diagnosis.fail("configuration", line, "mend the file"));
        }
    }

    void certificates(AgentSettings settings, Instant now) {
        Map<String, String> files = new TreeMap<>();
        var rest = settings.rest().tls();
        if (rest != null) {
            put(files, "restapi.certfile", rest.certfile());
            put(files, "restapi.cafile", rest.cafile());
        }
        put(files, "ctl.certfile", settings.ctl().certfile());
        put(files, "ctl.cacert", settings.ctl().cacert());
        put(files, "etcd3.cert", settings.etcd3().cert());
        put(files, "etcd3.cacert", settings.etcd3().cacert());
        String server = settings.postgresql().parameters().get("ssl_cert_file");
        if (server != null) {
            put(
                    files,
                    "ssl_cert_file",
                    settings.postgresql().dataDirectory().resolve(server).toString());
        }
        files.forEach((key, file) -> certificate(key + " " + file, Path.of(file), now));
    }

    private static void put(Map<String, String> files, String key, @Nullable String file) {
        if (file != null) {
            files.put(key, file);
        }
    }

    void certificate(String about, Path file, Instant now) {
        try {
            expiry(
                    about,
                    PemFiles.certificates(file),
                    now,
                    "renew it; SIGHUP or tamada reload takes it in");
        } catch (TlsFileException unreadable) {
            diagnosis.fail(about, String.valueOf(unreadable.getMessage()), "mend the file");
        }
    }

    /// Of a chain the certificate counts that ends first. One that is made for days is renewed in
    /// its last days, by programs or by the node itself, and nobody is to be alarmed before.
    void expiry(String about, Collection<X509Certificate> chain, Instant now, String renewal) {
        X509Certificate first =
                Collections.min(chain, Comparator.comparing(X509Certificate::getNotAfter));
        boolean automatic = NodeCertificates.isIssuedByNode(first);
        String hint =
                automatic
                        ? "the node's agent should have renewed it; check that the agent runs, and read its log"
                        : renewal;
        Instant end = first.getNotAfter().toInstant();
        Duration life = Duration.between(first.getNotBefore().toInstant(), end);
        if (end.isBefore(now)) {
            diagnosis.fail(about, "has expired on " + end, hint);
        } else if (end.isBefore(now.plus(shorter(EXPIRY_FAIL, life.dividedBy(8))))) {
            diagnosis.fail(about, "expires on " + end, hint);
        } else if (end.isBefore(now.plus(shorter(EXPIRY_WARN, life.dividedBy(4))))) {
            diagnosis.warn(about, "expires on " + end, hint);
        } else {
            diagnosis.ok(
                    about,
                    "valid until "
                            + end
                            + (automatic ? "; the agent renews it automatically" : ""));
        }
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /// Asks the leader's server, as the superuser of the file.
    void privileges(AgentSettings settings, HostPort server) {
        PostgresqlSettings postgresql = settings.postgresql();
        var superuser = postgresql.superuser();
        var login =
                new MemberQuery.QueryLogin(
                        superuser.username() == null ? "postgres" : superuser.username(),
                        superuser.password() == null ? null : superuser.password().reveal(),
                        postgresql.database(),
                        superuser.tls());
        role(server, login, login.user(), "superuser");
        String replication = postgresql.replication().username();
        role(server, login, replication == null ? "replicator" : replication, "replication");
        PostgresqlSettings.DatabaseLogin rewind = postgresql.rewind();
        if (rewind != null) {
            role(
                    server,
                    login,
                    rewind.username() == null ? "rewind_user" : rewind.username(),
                    "rewind");
        }
    }

    private void role(HostPort server, MemberQuery.QueryLogin login, String name, String use) {
        String about = "role " + name + " (" + use + ")";
        switch (MemberQuery.query(
                server.host(),
                server.port(),
                login,
                null,
                RIGHTS + " '" + name.replace("'", "''") + "'")) {
            case MemberQuery.QueryResult.Rows(_, var rows) ->
                    rights(about, use, rows.isEmpty() ? null : rows.getFirst());
            case MemberQuery.QueryResult.Failed(String state, String message) ->
                    diagnosis.warn(
                            about,
                            "cannot be looked at on %s: %s".formatted(server, message),
                            "28P01".equals(state)
                                    ? "the superuser's password in the file is wrong"
                                    : "let pg_hba.conf admit the superuser from here");
            case MemberQuery.QueryResult.OtherRole _ -> throw new IllegalStateException(about);
        }
    }

    /// @param row may log in, is superuser, may replicate, may do what pg_rewind does.
    void rights(String about, String use, @Nullable List<? extends @Nullable Object> row) {
        if (row == null) {
            diagnosis.fail(
                    about, "is not there", "CREATE ROLE it, as postgresql.authentication says");
            return;
        }
        boolean superuser = Boolean.TRUE.equals(row.get(1));
        boolean enough =
                switch (use) {
                    case "superuser" -> superuser;
                    case "replication" -> superuser || Boolean.TRUE.equals(row.get(2));
                    default -> superuser || Boolean.TRUE.equals(row.get(3));
                };
        if (!Boolean.TRUE.equals(row.getFirst())) {
            diagnosis.fail(about, "may not log in", "ALTER ROLE … LOGIN");
        } else if (!enough) {
            diagnosis.fail(
                    about,
                    "lacks what it is for",
                    switch (use) {
                        case "superuser" -> "ALTER ROLE … SUPERUSER";
                        case "replication" -> "ALTER ROLE … REPLICATION";
                        default ->
                                "GRANT EXECUTE on pg_ls_dir, pg_stat_file and pg_read_binary_file"
                                        + " to it";
                    });
        } else {
            diagnosis.ok(about, "may do what it is for");
        }
    }
}
