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
    private enum Method {
        /// Accepts both MD5 and SCRAM secrets.
        MD5("md5"),
        SCRAM("scram-sha-256"),
        REJECT("reject");

        private final String word;

        Method(String word) {
            this.word = word;
        }

        Method stricter(Method other) {
            return compareTo(other) > 0 ? this : other;
        }

        static Method of(HbaRule rule) {
            return switch (rule.method()) {
                case "md5", "password", "trust" -> MD5;
                case "scram-sha-256" -> SCRAM;
                default -> REJECT;
            };
        }
    }

    private record Rule(ClientMatch clients, Method method) {}

    private final List<Rule> rules;

    /// Drops each rule that has the same clients as an earlier one, because it never applies.
    private ClientRules(Collection<Rule> rules) {
        Map<ClientMatch, Rule> first = new LinkedHashMap<>();
        rules.forEach(rule -> first.putIfAbsent(rule.clients(), rule));
        this.rules = List.copyOf(first.values());
    }

    /// @param members the members of each group that the lines name.
    public static ClientRules of(List<HbaRule> lines, Map<String, List<String>> members) {
        List<Rule> rules = new ArrayList<>();
        // The server may demand SCRAM of these clients, so a later line must not accept MD5.
        List<ClientMatch> mayNeedScram = new ArrayList<>();
        for (HbaRule line : lines) {
            Method method = Method.of(line);
            List<ClientMatch> matched = line.clients(members, method != Method.REJECT);
            for (ClientMatch clients : matched) {
                if (method == Method.MD5) {
                    mayNeedScram.forEach(other -> add(rules, clients, other, Method.SCRAM));
                }
                rules.add(new Rule(clients, method));
            }
            List<ClientMatch> possible = line.clients(members, false);
            if (method == Method.SCRAM && !possible.equals(matched)) {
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
        List<Rule> both = new ArrayList<>();
        for (Rule ours : rules) {
            if (ours.method() != Method.REJECT) {
                for (Rule theirs : other.rules) {
                    add(
                            both,
                            ours.clients(),
                            theirs.clients(),
                            ours.method().stricter(theirs.method()));
                }
            }
            both.add(new Rule(ours.clients(), Method.REJECT));
        }
        return new ClientRules(both);
    }

    private static void add(List<Rule> rules, ClientMatch one, ClientMatch other, Method method) {
        ClientMatch both = one.intersect(other);
        if (both != null) {
            rules.add(new Rule(both, method));
        }
    }

    /// Returns these rules, preceded by a rejection of one role.
    public ClientRules rejecting(String role) {
        List<Rule> all = new ArrayList<>();
        new HbaRule("host", "all", role, "all", "", "reject")
                .clients(Map.of(), false)
                .forEach(clients -> all.add(new Rule(clients, Method.REJECT)));
        all.addAll(rules);
        return new ClientRules(all);
    }

    /// The lines of PgBouncer's `auth_hba_file`.
    public String text() {
        return rules.stream()
                .map(rule -> rule.clients().text() + " " + rule.method().word + "\n")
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
