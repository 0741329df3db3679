package io.tamada.features.databases.change;

import io.tamada.core.cluster.EventKind;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.databases.model.Attachment;
import io.tamada.features.databases.model.AttachmentRequest;
import io.tamada.features.databases.model.AttachmentRules;
import io.tamada.features.databases.model.CatalogSite;
import io.tamada.features.databases.model.Credential;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.features.databases.model.NameRule;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Attaches and detaches applications, and rotates credentials. Each change is one transaction.
public final class CredentialChanges {

    public static final Duration DEFAULT_GRACE = Duration.ofHours(24);

    private final ChangeSession session;

    public CredentialChanges(ChangeSession session) {
        this.session = session;
    }

    /// Returns the credential of the attachment, which may have existed already.
    ///
    /// @param follower the follower whose addresses the variables have; null for this cluster.
    public Credential attach(String name, AttachmentRequest request, @Nullable String follower)
            throws SqlFailure, SecretStoreException {
        String application = NameRule.check("application", request.application());
        ManagedDatabase database = session.catalog().get(name).requireUsable();
        CatalogSite site =
                follower == null ? session.site().identity() : new CatalogSite(follower, true);
        List<Attachment> all =
                session.catalog().all().stream()
                        .flatMap(it -> site.attachments(it).stream())
                        .toList();
        String prefix = AttachmentRules.prefix(all, site.cluster(), name, request);
        for (Credential existing : database.attachmentsOf(application)) {
            if (site.owns(existing) && existing.prefix().equals(prefix)) {
                return existing;
            }
        }
        var roles = new RoleChanges(session);
        Credential created =
                roles.createCredential(
                        database, application, prefix, request.wantsWriter(), site.mark());
        List<Credential> credentials = new ArrayList<>(database.credentials());
        credentials.add(created);
        session.catalog().save(database.withCredentials(credentials), roles.statements());
        announce(application, "the database %s is attached as %s".formatted(name, prefix));
        return created;
    }

    /// Revokes the logins of an application, and ends its sessions.
    ///
    /// @param prefix null for all attachments of the application to this database.
    /// @param follower if not null, only the attachments to this follower are removed.
    public void detach(
            String name, String application, @Nullable String prefix, @Nullable String follower)
            throws SqlFailure {
        ManagedDatabase database = session.catalog().get(name);
        List<Credential> leaving =
                attachments(
                        database,
                        application,
                        prefix,
                        it -> follower == null || follower.equals(it.cluster()));
        List<String> logins = leaving.stream().flatMap(it -> it.roles().stream()).toList();
        String sessions = session.sessionsOf(logins);
        var roles = new RoleChanges(session);
        logins.forEach(login -> roles.drop(database, login));
        List<Credential> remaining = new ArrayList<>(database.credentials());
        remaining.removeAll(leaving);
        session.catalog().save(database.withCredentials(remaining), roles.statements());
        session.terminateSessions(sessions);
        announce(application, "the database %s is detached".formatted(name));
    }

    /// Switches to the other logins, with new passwords.
    ///
    /// @param application null for the database's own credentials and those of all applications.
    /// @param force whether to invalidate logins whose grace period has not ended.
    public void rotate(String name, @Nullable String application, Duration grace, boolean force)
            throws SqlFailure, SecretStoreException {
        ManagedDatabase database = session.catalog().get(name).requireUsable();
        List<Credential> chosen = chosen(database, application);
        Instant now = session.site().now().truncatedTo(ChronoUnit.SECONDS);
        var roles = new RoleChanges(session);
        List<Credential> credentials = new ArrayList<>();
        for (Credential credential : database.credentials()) {
            if (!chosen.contains(credential)) {
                credentials.add(credential);
            } else if (credential.isInGracePeriod(now) && !force) {
                throw new ProblemException(
                        409,
                        "rotation_in_progress",
                        "The login %s is valid until %s, and another rotation would change its password. Check with tamada db show %3$s that it is unused, and then run tamada db rotate %3$s --finish."
                                .formatted(
                                        credential.main().previous(),
                                        credential.previousValidUntil(),
                                        name));
            } else {
                credentials.add(roles.rotate(database, credential, now.plus(grace)));
            }
        }
        session.catalog().save(database.withCredentials(credentials), roles.statements());
        List<String> applications =
                application == null ? database.applications() : List.of(application);
        session.event(
                EventKind.DATABASE_VARIABLES_CHANGED,
                "The logins of the database %s have been rotated%s. The previous logins are valid until %s."
                        .formatted(
                                name,
                                applications.isEmpty()
                                        ? ""
                                        : ", which changes the variables of "
                                                + String.join(", ", applications),
                                now.plus(grace)));
    }

    /// Ends the grace period of the previous logins. Their open sessions continue.
    public void finishRotation(String name, @Nullable String application) throws SqlFailure {
        ManagedDatabase database = session.catalog().get(name);
        List<Credential> chosen = chosen(database, application);
        Instant now = session.site().now().truncatedTo(ChronoUnit.SECONDS);
        var roles = new RoleChanges(session);
        List<Credential> credentials =
                database.credentials().stream()
                        .map(it ->
                                chosen.contains(it) && it.isInGracePeriod(now)
                                        ? roles.expirePrevious(it, now)
                                        : it)
                        .toList();
        session.catalog().save(database.withCredentials(credentials), roles.statements());
    }

    /// Records this cluster in the credentials that an earlier release has created in it. This must
    /// not be done in a copy, where such credentials belong to the host cluster.
    public void claimUnmarked() throws SqlFailure {
        String own = session.site().identity().mark();
        for (ManagedDatabase database : session.catalog().all()) {
            List<Credential> marked =
                    database.credentials().stream()
                            .map(it -> it.cluster() == null ? it.withCluster(own) : it)
                            .toList();
            if (!marked.equals(database.credentials())) {
                session.catalog().save(database.withCredentials(marked), List.of());
            }
        }
    }

    private static List<Credential> chosen(ManagedDatabase database, @Nullable String application) {
        return application == null
                ? database.credentials()
                : attachments(database, application, null, _ -> true);
    }

    /// @param prefix null for all attachments of the application to this database.
    /// @throws ProblemException if there is none.
    public static List<Credential> attachments(
            ManagedDatabase database,
            String application,
            @Nullable String prefix,
            Predicate<Credential> which) {
        String wanted = prefix == null ? null : NameRule.prefix(prefix);
        List<Credential> found =
                database.attachmentsOf(NameRule.check("application", application)).stream()
                        .filter(which)
                        .filter(it -> wanted == null || it.prefix().equals(wanted))
                        .toList();
        if (found.isEmpty()) {
            throw new ProblemException(
                    404,
                    "attachment_not_found",
                    "The application %s is not attached to the database %2$s%3$s. Run tamada db show %2$s."
                            .formatted(
                                    application,
                                    database.name(),
                                    wanted == null ? "" : " as " + wanted));
        }
        return found;
    }

    private void announce(String application, String reason) {
        session.event(
                EventKind.DATABASE_VARIABLES_CHANGED,
                "The variables of %s have changed: %s.".formatted(application, reason));
    }
}
