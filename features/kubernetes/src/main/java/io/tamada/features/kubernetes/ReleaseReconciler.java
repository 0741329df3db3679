package io.tamada.features.kubernetes;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.EtcdRecord;
import io.tamada.features.api.LeaderSessions;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Applies the values of the Helm release to the running cluster.
///
/// Every pod applies a file when the pod starts and when the file changes, because the file is then
/// known to be current. A new leader could otherwise revert a change that it has not received yet.
final class ReleaseReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(ReleaseReconciler.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private interface ReleaseChange {
        void apply(ClusterView view) throws IOException, SqlFailure;
    }

    private final LocalPod pod;
    private final ReleaseFiles files;
    private final Map<String, String> problems = new ConcurrentHashMap<>();

    private String appliedConfig = "";
    private boolean hadDefaultMode;
    private ReleaseFiles.@Nullable OwnerLogin appliedOwner;
    private final Map<ReleaseFiles.ExtraDatabase, ReleaseFiles.OwnerLogin> appliedExtraOwners =
            new HashMap<>();
    private boolean hasAppliedPooling;
    private volatile boolean hasRun;

    ReleaseReconciler(LocalPod pod, ReleaseFiles files) {
        this.pod = pod;
        this.files = files;
    }

    /// Whether every change has been tried once. A wrong value must not keep the pod from serving.
    boolean hasRun() {
        return hasRun;
    }

    /// Returns the subjects of the changes that keep failing.
    List<String> failing() {
        return problems.keySet().stream().sorted().toList();
    }

    void poll() throws InterruptedException {
        ClusterView view = pod.context().cluster().lastView();
        if (view.config() == null || !(view.initialization() instanceof Initialization.Done)) {
            return;
        }
        // The settings are applied even without a primary, because they may be what it needs to
        // start.
        attempt("the settings", view, _ -> applyConfig());
        attempt("pooling.enabled", view, this::applyPooling);
        if (view.runningPrimary() != null) {
            attempt("the application's password", view, this::applyPassword);
            attempt("extraDatabases", view, this::applyExtraPasswords);
            hasRun = true;
        }
        if (!problems.isEmpty()) {
            Thread.sleep(RETRY_INTERVAL);
        }
    }

    private void attempt(String subject, ClusterView view, ReleaseChange change) {
        try {
            change.apply(view);
            problems.remove(subject);
        } catch (IOException | SqlFailure | ProblemException failure) {
            String reason = String.valueOf(failure.getMessage());
            if (!reason.equals(problems.put(subject, reason))) {
                LOG.warn("Cannot apply {} of the Helm release: {}", subject, reason);
            }
        }
    }

    private void applyConfig() throws IOException {
        String declared = files.config();
        boolean hasDefaultMode = files.hasDefaultMode();
        if (declared.equals(appliedConfig) && hasDefaultMode == hadDefaultMode) {
            return;
        }
        ClusterAccess cluster = pod.context().cluster();
        var applied = new EtcdRecord<>(cluster, cluster.keys().declaredConfig, JsonNode.class);
        JsonNode before =
                Objects.requireNonNullElse(applied.find(), ApiJson.MAPPER.createObjectNode());
        JsonNode after =
                hasDefaultMode
                        ? DeclaredConfig.withDefaultMode(before, ApiJson.parse(declared))
                        : ApiJson.parse(declared);
        ObjectNode patch = DeclaredConfig.patch(before, after);
        if (!patch.isEmpty()) {
            pod.send("PATCH", "/config", patch.toString());
            applied.write(after);
        }
        appliedConfig = declared;
        hadDefaultMode = hasDefaultMode;
    }

    private void applyPooling(ClusterView view) {
        boolean isOn = Objects.requireNonNull(view.config()).pooling().enabled();
        if (isOn != PodRules.wantsPooling(pod.self(), pod.isPooled(), isOn, !hasAppliedPooling)) {
            pod.send(
                    "PATCH",
                    "/config",
                    ApiJson.text(Map.of("tamada", Map.of("pooling", Map.of("enabled", !isOn)))));
        }
        hasAppliedPooling = true;
    }

    private void applyPassword(ClusterView view) throws IOException, SqlFailure {
        ReleaseFiles.OwnerLogin owner = files.owner();
        if (owner.equals(appliedOwner)) {
            return;
        }
        try (SqlSession session = LeaderSessions.open(pod.context(), view, LocalPod.TIMEOUT)) {
            setPassword(session, owner, "DB_PASSWORD");
        }
        appliedOwner = owner;
    }

    /// The problem of one database does not keep the others from getting their passwords.
    private void applyExtraPasswords(ClusterView view) throws IOException {
        List<ReleaseFiles.ExtraDatabase> databases = files.extraDatabases();
        appliedExtraOwners.keySet().retainAll(databases);
        List<String> failures = new ArrayList<>();
        for (ReleaseFiles.ExtraDatabase database : databases) {
            try {
                applyExtraPassword(view, database);
            } catch (IOException | SqlFailure | ProblemException failure) {
                failures.add("%s: %s".formatted(database.name(), failure.getMessage()));
            }
        }
        if (!failures.isEmpty()) {
            throw ProblemException.unavailable(String.join("; ", failures));
        }
    }

    /// The leader creates the database and its owner, and refuses a role that has privileges in
    /// other databases. Such a role must not get the application's password.
    private void applyExtraPassword(ClusterView view, ReleaseFiles.ExtraDatabase database)
            throws IOException, SqlFailure {
        ReleaseFiles.OwnerLogin owner = database.login();
        if (owner.equals(appliedExtraOwners.get(database))) {
            return;
        }
        try (SqlSession session = LeaderSessions.open(pod.context(), view, LocalPod.TIMEOUT)) {
            if (session.rows(
                            "SELECT datname FROM pg_catalog.pg_database JOIN pg_catalog.pg_roles r ON r.oid = datdba WHERE datname = ? AND rolname = ? AND NOT rolsuper",
                            database.name(),
                            owner.role())
                    .isEmpty()) {
                throw ProblemException.unavailable(
                        "the leader has not yet created this database for the ordinary role %s; if this lasts, run tamada doctor"
                                .formatted(owner.role()));
            }
            setPassword(session, owner, String.valueOf(database.passwordFile().getFileName()));
        }
        appliedExtraOwners.put(database, owner);
    }

    /// An unchanged password is not set again, because a new salt breaks the clients of the
    /// poolers.
    ///
    /// @param key the key of the password in the Secret.
    private static void setPassword(SqlSession session, ReleaseFiles.OwnerLogin owner, String key)
            throws SqlFailure {
        String password = owner.password().reveal();
        if (password.isEmpty()) {
            throw ProblemException.invalidRequest(key + ": found nothing, expected a password");
        }
        List<SqlRow> roles =
                session.rows(
                        "SELECT coalesce(rolpassword, '') FROM pg_catalog.pg_authid WHERE rolname = ?",
                        owner.role());
        if (roles.isEmpty() || !SqlSession.isScramVerifierOf(roles.getFirst().text(1), password)) {
            session.execute(
                    "SET log_statement = none; SET log_min_duration_statement = -1; SET log_min_error_statement = panic");
            session.execute(
                    "%s ROLE %s LOGIN PASSWORD %s"
                            .formatted(
                                    roles.isEmpty() ? "CREATE" : "ALTER",
                                    SqlSession.identifier(owner.role()),
                                    SqlSession.literal(SqlSession.scramVerifier(password))));
            LOG.info("The role {} now has the password from the Secret.", owner.role());
        }
    }
}
