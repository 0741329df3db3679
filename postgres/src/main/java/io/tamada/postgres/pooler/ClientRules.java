package io.tamada.postgres.pooler;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The rules by which PgBouncer accepts clients. The first rule that matches a client applies.
///
/// PostgreSQL sees only the pooler's address, so the pooler has to enforce `pg_hba.conf`. These
/// rules never accept a client that the server would refuse.
public final class ClientRules {

    /// From the least strict method to the strictest.
    private enum AuthMethod {
        /// Accepts both MD5 and SCRAM secrets.
        MD5("md5"),
        SCRAM("scram-sha-256"),
        REJECT("reject");

        private final String label;

        AuthMethod(String label) {
            this.label = label;
        }

        AuthMethod stricter(AuthMethod other) {
            return compareTo(other) > 0 ? this : other;
        }

        static AuthMethod of(HbaRule rule) {
            return switch (rule.method()) {
                case "md5", "password", "trust" -> MD5;
                case "scram-sha-256" -> SCRAM;
                default -> REJECT;
            };
        }
    }

    private record ClientRule(ClientMatch clients, AuthMethod method) {}

    private final List<ClientRule> rules;

    /// Drops each rule that has the same clients as an earlier one, because it never applies.
    private ClientRules(Collection<ClientRule> rules) {
        Map<ClientMatch, ClientRule> first = new LinkedHashMap<>();
        rules.forEach(rule -> first.putIfAbsent(rule.clients(), rule));
        this.rules = List.copyOf(first.values());
    }

    /// @param members the members of each group that the lines name.
    public static ClientRules of(List<HbaRule> lines, Map<String, List<String>> members) {
        List<ClientRule> rules = new ArrayList<>();
        // The server may demand SCRAM of these clients, so a later line must not accept MD5.
        List<ClientMatch> mayNeedScram = new ArrayList<>();
        for (HbaRule line : lines) {
            AuthMethod method = AuthMethod.of(line);
            List<ClientMatch> matched = line.clients(members, method != AuthMethod.REJECT);
            for (ClientMatch clients : matched) {
                if (method == AuthMethod.MD5) {
                    mayNeedScram.forEach(other -> add(rules, clients, other, AuthMethod.SCRAM));
                }
                rules.add(new ClientRule(clients, method));
            }
            List<ClientMatch> possible = line.clients(members, false);
            if (method == AuthMethod.SCRAM && !possible.equals(matched)) {
                mayNeedScram.addAll(possible);
            }
        }
        return new ClientRules(rules);
    }

    /// Returns rules that accept a client only if both sets of rules do, by the stricter method.
    public ClientRules intersect(ClientRules other) {
        if (equals(other)) {
            return this;
        }
        List<ClientRule> both = new ArrayList<>();
        for (ClientRule ours : rules) {
            if (ours.method() != AuthMethod.REJECT) {
                for (ClientRule theirs : other.rules) {
                    add(
                            both,
                            ours.clients(),
                            theirs.clients(),
                            ours.method().stricter(theirs.method()));
                }
            }
            both.add(new ClientRule(ours.clients(), AuthMethod.REJECT));
        }
        return new ClientRules(both);
    }

    private static void add(
            List<ClientRule> rules, ClientMatch one, ClientMatch other, AuthMethod method) {
        ClientMatch both = one.intersect(other);
        if (both != null) {
            rules.add(new ClientRule(both, method));
        }
    }

    /// Returns these rules, preceded by a rejection of one role.
    public ClientRules rejecting(String role) {
        List<ClientRule> all = new ArrayList<>();
        new HbaRule("host", "all", role, "all", "", "reject")
                .clients(Map.of(), false)
                .forEach(clients -> all.add(new ClientRule(clients, AuthMethod.REJECT)));
        all.addAll(rules);
        return new ClientRules(all);
    }

    /// The lines of PgBouncer's `auth_hba_file`.
    public String text() {
        return rules.stream()
                .map(rule -> rule.clients().text() + " " + rule.method().label + "\n")
                .collect(Collectors.joining());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClientRules those && rules.equals(those.rules);
    }

    @Override
    public int hashCode() {
        return rules.hashCode();
    }
}
