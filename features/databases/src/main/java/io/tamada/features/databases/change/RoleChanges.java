package io.tamada.features.databases.change;

import static io.tamada.postgres.sql.SqlSession.identifier;
import static io.tamada.postgres.sql.SqlSession.literal;

import io.tamada.dcs.secret.SecretCipher;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.databases.catalog.PasswordCipher;
import io.tamada.features.databases.model.Credential;
import io.tamada.features.databases.model.Credential.LoginPair;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.features.databases.model.NameRule;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Collects the statements that create and change roles, for one transaction.
final class RoleChanges {

    /// The comment of a role that could not be dropped. [TemplateLeftovers] searches for this text.
    static final String LEFT_BEHIND =
            "Tamada could not drop this role, because it owned objects or had privileges.";

    private static final int PASSWORD_BYTES = 20;

    /// Gives the first role the settings of the second, in all databases. `ALTER ROLE` would have
    /// to parse each value again, which changes lists such as `search_path`.
    private static final List<String> COPY_SETTINGS =
            List.of(
                    "DELETE FROM pg_db_role_setting WHERE setrole = %1$s",
                    "INSERT INTO pg_db_role_setting SELECT setdatabase, %1$s, setconfig FROM pg_db_role_setting WHERE setrole = %2$s",
                    "UPDATE pg_authid SET rolconnlimit = (SELECT rolconnlimit FROM pg_authid WHERE oid = %2$s) WHERE oid = %1$s");

    private final PasswordCipher cipher;
    private final Set<String> existing;
    private final List<String> statements = new ArrayList<>();

    RoleChanges(ChangeSession session) throws SqlFailure {
        this.cipher = session.cipher();
        this.existing = new HashSet<>(session.sql().column("SELECT rolname FROM pg_roles"));
    }

    List<String> statements() {
        return List.copyOf(statements);
    }

    boolean exists(String role) {
        return existing.contains(role);
    }

    String freeName(String stem, String suffix) {
        return NameRule.freeRole(stem, suffix, existing::contains);
    }

    /// Creates a role that cannot log in, and returns its name.
    String createGroup(String name) {
        existing.add(name);
        statements.add("CREATE ROLE %s NOLOGIN".formatted(identifier(name)));
        return name;
    }

    /// @param application null for the database's own credentials.
    /// @param cluster see [Credential#cluster].
    Credential createCredential(
            ManagedDatabase database,
            @Nullable String application,
            String prefix,
            boolean writes,
            @Nullable String cluster)
            throws SqlFailure, SecretStoreException {
        String stem = stem(database, application);
        return new Credential(
                application,
                prefix,
                writes ? activate(database, freeName(stem, "_a"), true, null) : null,
                activate(database, freeName(stem, "_ro_a"), false, null),
                null,
                cluster,
                /* tcpTimeouts= */ true);
    }

    /// Gives the spare logins new passwords, and lets the current logins expire.
    Credential rotate(ManagedDatabase database, Credential credential, Instant validUntil)
            throws SqlFailure, SecretStoreException {
        String stem = stem(database, credential.application());
        LoginPair writer = credential.writer();
        LoginPair reader = credential.reader();
        LoginPair nextWriter =
                writer == null
                        ? null
                        : activate(database, spare(writer, stem, "_b"), true, writer.current());
        LoginPair nextReader =
                activate(database, spare(reader, stem, "_ro_b"), false, reader.current());
        return expirePrevious(credential.withWriter(nextWriter).withReader(nextReader), validUntil);
    }

    /// PostgreSQL enforces the expiry itself, so it needs no agent and survives a failover.
    Credential expirePrevious(Credential credential, Instant validUntil) {
        for (String role : credential.previousRoles()) {
            if (exists(role)) {
                lock(role);
                statements.add(
                        "ALTER ROLE %s VALID UNTIL %s"
                                .formatted(identifier(role), literal(validUntil.toString())));
            }
        }
        return credential.withPreviousValidUntil(validUntil);
    }

    /// Drops a role. A role that owns objects or has privileges somewhere cannot be dropped. If
    /// it is a login, it is disabled instead. An owner may have other uses, and keeps its rights.
    void drop(ManagedDatabase database, String role) {
        if (!exists(role)) {
            return;
        }
        lock(role);
        if (database.loginRoles().contains(role)) {
            statements.add("ALTER ROLE %s NOLOGIN PASSWORD NULL".formatted(identifier(role)));
            for (String group : List.of(database.owner(), database.reader())) {
                if (exists(group)) {
                    statements.add(
                            "REVOKE %s FROM %s".formatted(identifier(group), identifier(role)));
                }
            }
        }
        statements.add(
                "DO "
                        + literal(
                                "BEGIN DROP ROLE %s; EXCEPTION WHEN dependent_objects_still_exist THEN %s; END"
                                        .formatted(
                                                identifier(role),
                                                "COMMENT ON ROLE %s IS %s"
                                                        .formatted(
                                                                identifier(role),
                                                                literal(LEFT_BEHIND)))));
    }

    /// A role can change its own password. If it committed that change while `ALTER ROLE` waits,
    /// the statement would fail with "tuple concurrently updated". The locks come first, because
    /// only the first change of a role in a transaction refreshes the server's catalog cache.
    private void lock(String role) {
        statements.addFirst(
                "SELECT FROM pg_authid WHERE rolname = %s FOR UPDATE".formatted(literal(role)));
    }

    private String spare(LoginPair pair, String stem, String suffix) {
        return pair.previous() == null ? freeName(stem, suffix) : pair.previous();
    }

    private LoginPair activate(
            ManagedDatabase database, String role, boolean writes, @Nullable String previous)
            throws SqlFailure, SecretStoreException {
        String name = identifier(role);
        lock(role);
        if (existing.add(role)) {
            statements.add(
                    "CREATE ROLE %s IN ROLE %s"
                            .formatted(
                                    name,
                                    identifier(writes ? database.owner() : database.reader())));
            // The sessions of a writer act as the owner, who therefore owns what they create.
            statements.add(
                    writes
                            ? "ALTER ROLE %s SET role = %s"
                                    .formatted(name, literal(database.owner()))
                            : "ALTER ROLE %s SET default_transaction_read_only = on"
                                    .formatted(name));
        }
        if (previous != null && exists(previous)) {
            COPY_SETTINGS.forEach(it -> statements.add(it.formatted(oidOf(role), oidOf(previous))));
        }
        String password = HexFormat.of().formatHex(SecretCipher.randomBytes(PASSWORD_BYTES));
        statements.add(
                "ALTER ROLE %s LOGIN PASSWORD %s VALID UNTIL 'infinity'"
                        .formatted(name, literal(SqlSession.scramVerifier(password))));
        return new LoginPair(role, cipher.encrypt(role, password), previous);
    }

    private static String oidOf(String role) {
        return literal(identifier(role)) + "::regrole";
    }

    private static String stem(ManagedDatabase database, @Nullable String application) {
        return application == null ? database.name() : database.name() + "_" + application;
    }
}
