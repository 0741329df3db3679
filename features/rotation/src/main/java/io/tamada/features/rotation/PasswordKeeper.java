package io.tamada.features.rotation;

import io.tamada.config.AgentSettings;
import io.tamada.config.RotatedAccount;
import io.tamada.config.RotatedPasswords;
import io.tamada.config.RotatedPasswords.RotatedPassword;
import io.tamada.config.RotatedSecret;
import io.tamada.config.Secret;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.SecretStores;
import io.tamada.node.NodeSecret;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this member's passwords, and on the primary those of the roles, equal to the entries in
/// the secret store.
class PasswordKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(PasswordKeeper.class);

    private static final String SECRET_NAME = "passwords";
    private static final Duration SQL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RELOAD_POLL_INTERVAL = Duration.ofMillis(20);

    private record StoredPasswords(Map<RotatedAccount, ClusterPassword> accounts) {}

    private final FeatureContext context;
    private final BooleanSupplier isPrimary;

    /// The passwords that this member has given to the roles in its present term.
    private final Map<RotatedAccount, Secret> assigned = new ConcurrentHashMap<>();

    private volatile Map<RotatedAccount, ClusterPassword> lastRead = Map.of();
    private volatile @Nullable String problem;

    PasswordKeeper(FeatureContext context, BooleanSupplier isPrimary) {
        this.context = context;
        this.isPrimary = isPrimary;
    }

    void termChanged() {
        assigned.clear();
    }

    /// Whether a password has ever been rotated, as far as this member knows.
    boolean isUsed() {
        return !lastRead.isEmpty() || !context.settings().rotated().byAccount().isEmpty();
    }

    PasswordStatus status() {
        Map<String, PasswordStatus.AccountStatus> accounts = new TreeMap<>();
        context.settings()
                .rotated()
                .byAccount()
                .forEach((account, rotated) -> {
                    ClusterPassword stored = lastRead.get(account);
                    accounts.put(
                            account.label(),
                            new PasswordStatus.AccountStatus(
                                    rotated.generation(),
                                    stored == null ? null : stored.changedAt()));
                });
        return new PasswordStatus(accounts, problem);
    }

    /// Whether the primary's role has this password. The REST API has no role.
    boolean isAssigned(RotatedAccount account, ClusterPassword stored) {
        return account == RotatedAccount.API
                || new Secret(stored.password()).equals(assigned.get(account));
    }

    synchronized Map<RotatedAccount, ClusterPassword> read() throws SecretStoreException {
        String text = readSecret();
        lastRead =
                text == null
                        ? Map.of()
                        : ApiJson.MAPPER
                                .convertValue(ApiJson.parse(text), StoredPasswords.class)
                                .accounts();
        return lastRead;
    }

    /// Only the leader calls this method.
    synchronized void store(RotatedAccount account, ClusterPassword password)
            throws SecretStoreException {
        Map<RotatedAccount, ClusterPassword> all = new TreeMap<>(read());
        all.put(account, password);
        writeSecret(ApiJson.text(new StoredPasswords(all)));
        lastRead = all;
    }

    /// Returns whether this member is up to date. Otherwise [#status] has the reason.
    synchronized boolean synchronize() throws InterruptedException {
        String found = null;
        try {
            var _ = read();
            if (isPrimary.getAsBoolean()) {
                publish(readCopies());
                pinDerivedPasswords();
            }
            copy();
            if (isPrimary.getAsBoolean()) {
                assignRoles();
            }
        } catch (SecretStoreException | IOException failure) {
            found = failure.getMessage();
        } catch (SqlFailure failure) {
            found = "The password of a role cannot be set: " + failure.getMessage();
        }
        if (found != null && isUsed() && !found.equals(problem)) {
            LOG.warn("The rotated passwords cannot be applied. {}", found);
        }
        problem = found;
        return found == null;
    }

    private void publish(RotatedPasswords local) throws SecretStoreException {
        for (RotatedAccount account : RotatedAccount.values()) {
            ClusterPassword own =
                    RotationRules.published(
                            account,
                            lastRead.get(account),
                            local.of(account),
                            account.password(context.settings()),
                            Instant.now());
            if (own != null) {
                store(account, own);
                LOG.info(
                        "The {} password of this member now applies to all members",
                        account.label());
            }
        }
    }

    private void pinDerivedPasswords() throws SecretStoreException {
        NodeSecret secret = context.clusterSecret();
        if (secret == null || secret.rotated() == null) {
            return;
        }
        for (RotatedAccount account : RotatedAccount.values()) {
            ClusterPassword pinned =
                    RotationRules.pinned(
                            account,
                            account.password(context.settings()),
                            secret.configured(),
                            Instant.now());
            if (pinned != null && !lastRead.containsKey(account)) {
                store(account, pinned);
            }
        }
    }

    private void copy() throws IOException, InterruptedException {
        RotatedPasswords before = readCopies();
        Map<RotatedAccount, RotatedPassword> copies = new HashMap<>(before.byAccount());
        lastRead.forEach((account, stored) -> {
            Secret effective = account.password(context.settings());
            RotatedPassword copy =
                    effective == null
                            ? null
                            : RotationRules.copied(account, stored, before.of(account), effective);
            if (copy != null) {
                copies.put(account, copy);
            }
        });
        NodeSecret secret = context.clusterSecret();
        RotatedSecret rotated = secret == null ? null : secret.rotated();
        if (rotated != null) {
            copies.replaceAll((account, copy) ->
                    RotationRules.overridingDerived(account, copy, rotated.trusted()));
        }
        var local = new RotatedPasswords(copies);
        if (!local.equals(before)) {
            writeCopies(local);
        }
        if (!isLoaded(local)) {
            reload(local);
        }
    }

    private boolean isLoaded(RotatedPasswords local) {
        AgentSettings settings = context.settings();
        return local.byAccount().entrySet().stream()
                .filter(it -> it.getValue().overrides(it.getKey().password(settings)))
                .allMatch(it -> it.getValue().equals(settings.rotated().of(it.getKey())));
    }

    void reload(RotatedPasswords local) throws IOException, InterruptedException {
        NodeSecret.reloadAgent();
        Deadline deadline = Deadline.after(RELOAD_TIMEOUT, context.clock());
        while (!isLoaded(local)) {
            if (deadline.hasPassed()) {
                throw new IOException(
                        "The agent has not reloaded its settings. Its log shows whether the configuration file has an error.");
            }
            Thread.sleep(RELOAD_POLL_INTERVAL);
        }
    }

    /// A password that has only been announced is not assigned, because it may be that of one
    /// member's file, and because the rotation can still be canceled.
    private void assignRoles() throws SqlFailure {
        InstanceSettings.DatabaseRoles roles = context.server().settings().roles();
        for (RotatedAccount account :
                List.of(RotatedAccount.REPLICATION, RotatedAccount.SUPERUSER)) {
            ClusterPassword stored = lastRead.get(account);
            InstanceSettings.DatabaseRole role =
                    account == RotatedAccount.SUPERUSER ? roles.superuser() : roles.replication();
            if (stored != null
                    && stored.changedAt() != null
                    && stored.password().equals(role.password())
                    && !isAssigned(account, stored)) {
                alterRole(roles.superuser(), role);
                assigned.put(account, new Secret(stored.password()));
            }
        }
    }

    void alterRole(InstanceSettings.DatabaseRole login, InstanceSettings.DatabaseRole role)
            throws SqlFailure {
        try (SqlSession primary =
                SqlSession.local(context.server().sessions(), login, SQL_TIMEOUT)) {
            // The commit does not wait for a standby, which may need this password first.
            primary.provideRole(role, "");
        }
    }

    @Nullable String readSecret() throws SecretStoreException {
        return SecretStores.ofAgent(context).get(SECRET_NAME);
    }

    void writeSecret(String text) throws SecretStoreException {
        SecretStores.ofAgent(context).put(SECRET_NAME, text);
    }

    RotatedPasswords readCopies() {
        return RotatedPasswords.read(context.settings().postgresql().dataDirectory());
    }

    void writeCopies(RotatedPasswords copies) throws IOException {
        copies.write(context.settings().postgresql().dataDirectory());
    }
}
