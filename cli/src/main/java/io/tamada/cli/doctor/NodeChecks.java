package io.tamada.cli.doctor;

import io.tamada.cli.view.EtcdVotes;
import io.tamada.config.AgentSettings;
import io.tamada.config.Etcd3Settings;
import io.tamada.config.PostgresqlSettings;
import io.tamada.config.SettingsResult;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.core.net.HostPort;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.text.Quoting;
import io.tamada.dcs.EtcdGrant;
import io.tamada.dcs.EtcdMaintenance.Alarm;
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

/// Checks this node's connection to etcd, its configuration, its certificates, and the PostgreSQL
/// roles that it is configured to use.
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
            FROM pg_catalog.pg_roles WHERE rolname =\
            """;

    private final Diagnosis diagnosis;

    /// Whether the nodes run etcd themselves, so that the user does not maintain `etcd3.hosts`.
    private boolean managedEtcd;

    private boolean isOnlyEtcdMember;

    private boolean hasQuorum;

    NodeChecks(Diagnosis diagnosis) {
        this.diagnosis = diagnosis;
    }

    /// Checks each endpoint separately, with linearizable reads.
    ///
    /// @param listsMembers whether etcd has just listed its members, which requires a quorum.
    void etcd(Etcd3Settings settings, boolean managed, boolean isOnlyMember, boolean listsMembers) {
        hasQuorum = listsMembers;
        managedEtcd = managed;
        isOnlyEtcdMember = isOnlyMember;
        for (HostPort endpoint : settings.hosts()) {
            Etcd3Settings alone =
                    settings.withHosts(List.of(endpoint))
                            .withSearch(Etcd3Settings.SearchSettings.NONE);
            endpoint("etcd " + endpoint, alone);
        }
        if (settings.hosts().size() == 1 && !managed) {
            diagnosis.warn(
                    "etcd",
                    "only one endpoint is configured, so an agent that starts while it is down cannot find the other etcd members",
                    "list every etcd member in etcd3.hosts");
        }
        if (settings.hosts().isEmpty()) {
            endpoint("etcd of " + settings.search().domain(), settings);
        }
    }

    /// @param votes null if the members of etcd cannot be listed.
    void votes(@Nullable EtcdVotes votes) {
        if (votes == null) {
            return;
        }
        for (String name : votes.unreachable()) {
            diagnosis.warn("node " + name, "is unreachable", votes.remedy(name));
        }
        if (!votes.reachesMajority()) {
            diagnosis.warn("votes", votes.text(), EtcdVotes.SLOW_OR_BLOCKED);
        } else if (votes.twoNodes() && votes.voters() == 1) {
            diagnosis.warn(
                    "votes",
                    votes.text() + ": " + EtcdVotes.TWO_NODES,
                    "add a third node for automatic failover");
        } else if (votes.toleratesOneFailure()) {
            diagnosis.ok(
                    "votes",
                    votes.text()
                            + "; the failure of %s is tolerated"
                                    .formatted(
                                            votes.toleratedFailures() == 1
                                                    ? "one"
                                                    : Integer.toString(votes.toleratedFailures())));
        } else {
            diagnosis.warn(
                    "votes",
                    votes.text()
                            + ": if %s fails, etcd loses its quorum and no leader can be elected"
                                    .formatted(votes.voters() == 1 ? "it" : "one more"),
                    votes.voters() >= 3
                            ? "start the unreachable etcd members"
                                    + (votes.ofNodes()
                                            ? ", or remove a lost node with tamada node remove NAME and add a new one"
                                            : "")
                            : votes.ofNodes()
                                    ? "run three nodes; a new node becomes a voting etcd member within seconds of joining"
                                    : "run three etcd members");
        }
    }

    void joins(@Nullable EtcdMembership etcd) {
        for (String name : etcd == null ? List.<String>of() : etcd.unfinishedJoins()) {
            diagnosis.warn(
                    "node " + name,
                    "has not finished joining, but the primary is already fenced if its agent or etcd stalls",
                    "if the join was abandoned, run: tamada node remove " + name);
        }
    }

    private void endpoint(String about, Etcd3Settings settings) {
        try (EtcdConnection etcd = EtcdConnection.openForCommand(SettingsMapping.etcd(settings))) {
            long bestNanos = Long.MAX_VALUE;
            for (int i = 0; i < TRIES; i++) {
                long before = System.nanoTime();
                switch (etcd.kv().range(new KeyRange.Key(Bytes.utf8("/tamada-doctor")), TIMEOUT)) {
                    case KvResult.Answered<RangeResult> _ ->
                            bestNanos = Math.min(bestNanos, System.nanoTime() - before);
                    // etcd checks the permission after the linearizable part of the read.
                    case KvResult.NotApplied<RangeResult>(_, String reason)
                            when EtcdGrant.isDenied(reason) ->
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
            if (hasReportedAlarm(about, etcd)) {
                return;
            }
            Duration best = Duration.ofNanos(bestNanos);
            String text = "a linearizable read took %d ms".formatted(best.toMillis());
            if (best.compareTo(SLOW) > 0) {
                diagnosis.warn(
                        about,
                        text,
                        "check its disk (fsync latency) and the network, because the leader renews its lease through etcd");
            } else {
                diagnosis.ok(about, text);
            }
        } catch (IllegalArgumentException unusable) {
            diagnosis.fail(
                    about,
                    String.valueOf(unusable.getMessage()),
                    "correct the etcd3 section of the configuration file");
        }
    }

    /// Under an alarm, etcd answers reads and refuses writes.
    private boolean hasReportedAlarm(String about, EtcdConnection etcd) {
        if (!(etcd.maintenance().alarms(TIMEOUT)
                        instanceof EtcdResult.Done<List<Alarm>>(var alarms))
                || alarms.isEmpty()) {
            return false;
        }
        String kind = alarms.getFirst().kind();
        if (kind.equals("NOSPACE")) {
            diagnosis.fail(
                    about,
                    "is out of space (alarm NOSPACE) and refuses writes, so running agents can appear to be stopped",
                    managedEtcd
                            ? "the agents reclaim the space within minutes if all etcd members are running and have free disk space; delete any keys that another program has stored there"
                            : "compact and defragment etcd, and then run etcdctl alarm disarm");
        } else {
            diagnosis.fail(
                    about,
                    "has raised the alarm " + kind + " and refuses writes",
                    "see the log of etcd, and replace the member that it names");
        }
        return true;
    }

    private void unreachable(String about, String reason) {
        if (reason.contains("not supported for learner")) {
            diagnosis.ok(about, "is a learner, which is not a voting member yet");
            return;
        }
        if (isOnlyEtcdMember) {
            diagnosis.fail(about, "does not answer: " + reason, "see the checks below");
            return;
        }
        if (managedEtcd && !hasQuorum) {
            diagnosis.fail(
                    about,
                    "does not answer: " + reason,
                    "start the node at that address if it is stopped; a running member does not answer either while etcd has no majority");
            return;
        }
        diagnosis.fail(
                about,
                "does not answer: " + reason,
                managedEtcd
                        ? "start the node at that address or, if it is permanently lost and etcd has a majority, remove it"
                                + " with tamada node remove NAME"
                        : "start that etcd member, or remove it from etcd3.hosts or from the DNS records of etcd3.srv");
    }

    /// @param read null if the configuration file is not an agent's.
    void configuration(@Nullable SettingsResult read) {
        if (read == null) {
            return;
        }
        // bootstrap.dcs has no effect on an existing cluster.
        List<String> unsafe =
                read instanceof SettingsResult.Loaded(var settings, _)
                        ? settings.bootstrap().unsupported().stream()
                                .filter(setting -> !setting.isInitial())
                                .map(Object::toString)
                                .toList()
                        : List.of();
        for (String line : read.warnings()) {
            if (unsafe.contains(line)) {
                diagnosis.fail("configuration", line, "correct the configuration file");
            } else {
                diagnosis.warn("configuration", line, "correct the configuration file");
            }
        }
        switch (read) {
            case SettingsResult.Loaded _ -> diagnosis.ok("configuration", "valid");
            case SettingsResult.Refused(List<String> errors, _) ->
                    errors.forEach(line ->
                            diagnosis.fail(
                                    "configuration", line, "correct the configuration file"));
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
                    "renew the certificate, and load it with tamada config reload or SIGHUP");
        } catch (TlsFileException unreadable) {
            diagnosis.fail(
                    about,
                    String.valueOf(unreadable.getMessage()),
                    "correct or replace the certificate file");
        }
    }

    /// Checks the certificate of the chain that expires first. The thresholds shrink with its
    /// lifetime, because a short-lived certificate is normally renewed automatically in its last
    /// days.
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
            diagnosis.fail(about, "expired on " + end, hint);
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

    /// Checks the roles on the leader's server, connected as the configured superuser.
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
                RIGHTS + " " + Quoting.escapeString(name))) {
            case MemberQuery.QueryResult.Rows(_, var rows) ->
                    rights(about, use, rows.isEmpty() ? null : rows.getFirst());
            case MemberQuery.QueryResult.Failed(String state, String message) ->
                    diagnosis.warn(
                            about,
                            "cannot be checked on %s: %s".formatted(server, message),
                            "28P01".equals(state)
                                    ? "correct the superuser's password in the configuration file"
                                    : "check that pg_hba.conf allows the superuser to connect from this machine");
            case MemberQuery.QueryResult.OtherRole _ -> throw new IllegalStateException(about);
        }
    }

    /// @param row whether the role can log in, is a superuser, can replicate, and can run the
    ///     functions that pg_rewind needs; null if the role does not exist.
    void rights(String about, String use, @Nullable List<? extends @Nullable Object> row) {
        if (row == null) {
            diagnosis.fail(
                    about,
                    "does not exist",
                    "create it with CREATE ROLE, as configured in postgresql.authentication");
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
            diagnosis.fail(about, "cannot log in", "run ALTER ROLE … LOGIN");
        } else if (!enough) {
            diagnosis.fail(
                    about,
                    "lacks the required privileges",
                    switch (use) {
                        case "superuser" -> "run ALTER ROLE … SUPERUSER";
                        case "replication" -> "run ALTER ROLE … REPLICATION";
                        default ->
                                "grant it EXECUTE on pg_ls_dir, pg_stat_file and pg_read_binary_file";
                    });
        } else {
            diagnosis.ok(about, "has the required privileges");
        }
    }
}
