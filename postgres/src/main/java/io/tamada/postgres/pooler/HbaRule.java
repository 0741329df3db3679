package io.tamada.postgres.pooler;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A line of `pg_hba.conf`, for one of its databases and one of its users.
///
/// @param database in double quotes if the line quotes it. A quoted keyword is an ordinary name.
/// @param user in double quotes if the line quotes it.
/// @param mask empty if the address is a keyword or a host name.
/// @param method any other word than a password method if the line has options.
public record HbaRule(
        String type, String database, String user, String address, String mask, String method) {

    private static final List<Network> EVERYWHERE = List.of(Network.ALL_IPV4, Network.ALL_IPV6);
    private static final List<Network> LOOPBACK =
            List.of(Network.LOOPBACK_IPV4, Network.LOOPBACK_IPV6);
    private static final Set<String> INCLUDES_LOOPBACK = Set.of("samehost", "samenet", "localhost");

    /// Returns the role whose members the line applies to, or null if it names no group.
    @Nullable String group() {
        return user.startsWith("+") ? user.substring(1) : null;
    }

    /// PgBouncer knows no patterns, host names or `samerole`. With those, it can only approximate
    /// the clients of a line from below or from above.
    ///
    /// @param members the members of each group.
    /// @param certain true for clients that certainly match, false for all that may match.
    @SuppressWarnings("MixedMutabilityReturnType")
    List<ClientMatch> clients(Map<String, List<String>> members, boolean certain) {
        if (type.equals("local") || type.equals("hostgssenc") || database.equals("replication")) {
            return List.of();
        }
        String databases =
                switch (database) {
                    case ClientMatch.SAME_USER -> database;
                    case "samerole", "samegroup" -> null;
                    default -> field(database);
                };
        List<@Nullable String> users = new ArrayList<>();
        String group = group();
        if (group == null) {
            users.add(field(user));
        } else {
            members.getOrDefault(group, List.of()).forEach(member -> users.add(quoted(member)));
        }
        List<ClientMatch> clients = new ArrayList<>();
        for (String name : users) {
            if (certain && (databases == null || name == null)) {
                continue;
            }
            for (Network network : networks(certain)) {
                clients.add(
                        new ClientMatch(
                                type.replace("nogssenc", ""),
                                Objects.requireNonNullElse(databases, ClientMatch.ALL),
                                Objects.requireNonNullElse(name, ClientMatch.ALL),
                                network));
            }
        }
        return clients;
    }

    private List<Network> networks(boolean certain) {
        Network numeric = mask.isEmpty() ? null : Network.parse(address, mask);
        if (numeric != null) {
            return List.of(numeric);
        }
        if (!certain || address.equals("all")) {
            return EVERYWHERE;
        }
        return INCLUDES_LOOPBACK.contains(address) ? LOOPBACK : List.of();
    }

    /// Returns null if PgBouncer cannot match the token.
    private static @Nullable String field(String token) {
        if (token.equals(ClientMatch.ALL)) {
            return token;
        }
        String name = token.replaceFirst("^\"(.*)\"$", "$1");
        // The server does not report which of two equal tokens on a line is the quoted one, so a
        // quoted keyword may be the keyword itself.
        return name.matches("/.*|\\+.*|all|same(user|role|group)") ? null : quoted(name);
    }

    private static @Nullable String quoted(String name) {
        return name.matches("[^\"\\p{Cntrl}]+") ? '"' + name + '"' : null;
    }
}
