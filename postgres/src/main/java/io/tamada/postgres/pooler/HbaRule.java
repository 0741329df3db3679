package io.tamada.postgres.pooler;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A rule of `pg_hba.conf`, for one database and one user.
///
/// @param mask empty where the address is a word or a name.
public record HbaRule(
        String type, String database, String user, String address, String mask, String method) {

    private static final Set<String> BY_PASSWORD =
            Set.of("scram-sha-256", "md5", "password", "trust");
    private static final List<String> EVERYWHERE = List.of("0.0.0.0/0", "::/0");

    /// The server sees only the pooler's address, so the pooler has to apply this rule to its
    /// clients. It never lets more in: what PgBouncer cannot match admits nobody, or rejects
    /// everybody.
    public List<String> forPgBouncer() {
        if (type.equals("local") || type.equals("hostgssenc") || database.equals("replication")) {
            return List.of();
        }
        boolean admits = BY_PASSWORD.contains(method);
        String databases =
                switch (database) {
                    case "sameuser" -> database;
                    case "samerole", "samegroup" -> null;
                    default -> name(database);
                };
        String users = name(user);
        if (admits && (databases == null || users == null)) {
            return List.of();
        }
        // `md5` takes passwords that are kept either way.
        String how = !admits ? "reject" : method.equals("scram-sha-256") ? method : "md5";
        return networks(admits).stream()
                .map(
                        network ->
                                String.join(
                                        " ",
                                        type.replace("nogssenc", ""),
                                        Objects.requireNonNullElse(databases, "all"),
                                        Objects.requireNonNullElse(users, "all"),
                                        network,
                                        how))
                .toList();
    }

    private List<String> networks(boolean admits) {
        if (!mask.isEmpty()) {
            return List.of(address + " " + mask);
        }
        if (!admits || address.equals("all")) {
            return EVERYWHERE;
        }
        return Set.of("samehost", "samenet", "localhost").contains(address)
                ? List.of("127.0.0.1/32", "::1/128")
                : List.of();
    }

    /// Null for a pattern, and for what does not fit into a line.
    private static @Nullable String name(String name) {
        if (name.equals("all")) {
            return name;
        }
        return name.matches("(?!/)[^\"\\p{Cntrl}]+") ? '"' + name + '"' : null;
    }
}
