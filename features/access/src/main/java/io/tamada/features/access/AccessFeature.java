package io.tamada.features.access;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.audit.AuditSpool;
import io.tamada.dcs.audit.AuditStore;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.OnDemandWorker;
import io.tamada.platform.audit.AuditEntry;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.settings.SettingValues;
import io.tamada.rest.api.AccessAuthority;
import io.tamada.rest.api.Account;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies tokens and stores the audit log for this member's REST API.
final class AccessFeature implements Feature, AccessAuthority {

    private static final Logger LOG = LoggerFactory.getLogger(AccessFeature.class);

    private static final Duration ETCD_TIMEOUT = Duration.ofSeconds(5);

    /// A read of the status waits this long for etcd, and only until the first cycle has read it.
    private static final Duration FIRST_READ_TIMEOUT = Duration.ofMillis(500);

    /// How often the agent looks for the entries that commands could not write to etcd.
    private static final Duration SPOOL_INTERVAL = Duration.ofSeconds(10);

    private static final Duration EXPIRY_INTERVAL = Duration.ofHours(1);

    private final FeatureContext context;
    private final ClusterKeys keys;
    private final TokenVerifier verifier;
    private final AuditWriter writer;
    private final OnDemandWorker writing;
    private final OnDemandWorker expiring;
    private final AuditSpool spool;
    private final ReadLogin readLogin;
    private volatile @Nullable SettingValues values;
    private @Nullable ClusterConfig config;
    private @Nullable Monotonic expiredAt;

    AccessFeature(FeatureContext context) {
        this.context = context;
        this.keys = context.cluster().keys();
        this.verifier =
                new TokenVerifier(
                        () -> new AccessTokenStore(kv(), keys, TokenVerifier.MAX_AGE).read(),
                        context.clock(),
                        InstantSource.system());
        this.spool = AuditSpool.in(context.stateDirectory());
        this.writer =
                new AuditWriter(entries -> auditLog().append(entries), spool, context.clock());
        this.writing = new OnDemandWorker(context.threads(), "audit", writer::write);
        this.expiring = new OnDemandWorker(context.threads(), "audit-expiry", this::expire);
        this.readLogin =
                new ReadLogin(
                        context.stateDirectory().resolve(LOGIN_MARKER),
                        this::readConfig,
                        context.clock());
    }

    private @Nullable ClusterConfig readConfig() throws IOException {
        var stored = kv().range(new KeyRange.Key(keys.config), FIRST_READ_TIMEOUT).orThrow().kvs();
        return stored.isEmpty()
                ? null
                : ClusterConfigCodec.decode(stored.getFirst().value(), _ -> {});
    }

    @Override
    public void start() {

        try {
            Files.createDirectories(spool.directory());
            writer.resume();
        } catch (IOException failure) {
            // Tokens must work on a member whose disk is full.
            LOG.warn(
                    "The saved entries of the audit log cannot be read: {}",
                    FileFailure.text(failure));
        }
    }

    @Override
    public void observe(Snapshot snapshot) throws IOException {
        ClusterView view = snapshot.view();
        ClusterConfig current = view == null ? null : view.config();
        if (current == null) {
            return;
        }
        if (!current.equals(config)) {
            values = ClusterConfigCodec.values(current);
            expiredAt = null;
            readLogin.observe(current);
            config = current;
        }
        if (snapshot.lease() instanceof LeaderLease.Held
                && (expiredAt == null
                        || expiredAt.until(snapshot.at()).compareTo(EXPIRY_INTERVAL) > 0)) {
            expiredAt = snapshot.at();
            expiring.wake();
        }
        if (writer.hasWork()) {
            writing.wake();
        }
    }

    @Override
    public Duration observationInterval() {
        return SPOOL_INTERVAL;
    }

    private @Nullable Duration expire() {
        SettingValues now = values;
        if (now != null && AccessProvider.RETENTION.problem(now) == null) {
            try {
                auditLog().expire(Instant.now().minus(now.get(AccessProvider.RETENTION.period())));
            } catch (IOException failure) {
                LOG.debug("The audit log was not expired: {}", failure.getMessage());
            }
        }
        return null;
    }

    @Override
    public Account verify(String token) {
        return verifier.verify(token);
    }

    @Override
    public boolean requiresLoginForReads() {
        return readLogin.isRequired();
    }

    @Override
    public String withoutSecrets(String config) {
        return StoreController.withoutSecrets(config);
    }

    @Override
    public void record(AuditEntry entry) {
        writer.queue().add(entry.withMember(context.settings().name().value()));
        writing.wake();
    }

    @Override
    public void withdraw(AuditEntry entry) {
        writer.queue().withdraw(entry.id());
    }

    @Override
    public void check(Diagnosis diagnosis) {
        String problem = writer.problem();
        if (problem != null) {
            diagnosis.warn(
                    "audit log",
                    "its entries are waiting on this member, because etcd does not store them: "
                            + problem,
                    "check that etcd is reachable, and that its user may write the keys below "
                            + keys.auditLog);
        }
        if (problem == null && writer.queue().hasWaitingChanges()) {
            diagnosis.warn(
                    "audit log",
                    "entries are waiting on this member, because a client sends changes or reads passwords very often",
                    "run tamada access audit to see which client it is");
        }
        SettingValues now = values;
        String retention = now == null ? null : AccessProvider.RETENTION.problem(now);
        if (retention != null) {
            diagnosis.warn("audit log", retention, "");
        }
    }

    @Override
    public void close(CloseReason reason) {
        writer.save();
    }

    FeatureContext context() {
        return context;
    }

    ClusterKeys keys() {
        return keys;
    }

    AccessTokenStore tokens() throws IOException {
        return new AccessTokenStore(kv(), keys, ETCD_TIMEOUT);
    }

    AuditStore auditLog() throws IOException {
        return new AuditStore(kv(), keys, ETCD_TIMEOUT);
    }

    EtcdKv kv() throws IOException {
        EtcdConnection etcd = context.etcd();
        if (etcd == null) {
            throw new IOException("the agent is not connected to etcd yet");
        }
        return etcd.kv();
    }
}
