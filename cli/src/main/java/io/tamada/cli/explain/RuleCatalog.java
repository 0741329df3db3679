package io.tamada.cli.explain;

import io.tamada.core.decision.RuleId;
import io.tamada.core.decision.Severity;
import io.tamada.core.membership.MembershipRule;
import io.tamada.core.text.Spelling;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The rules of the HA loop and of the etcd membership, together with their explanations.
final class RuleCatalog {

    private static final int MAX_SUGGESTIONS = 5;

    /// A mistyped rule name may differ from the real one in this many characters.
    private static final int MAX_NAME_DISTANCE = 2;

    /// A rule as the operator sees it.
    ///
    /// @param name the name of the enum constant.
    /// @param logLevel the level at which the agent logs the rule, in words.
    record DocumentedRule(
            String code,
            String name,
            String message,
            String logLevel,
            RuleExplanation explanation) {

        /// Returns the heading of the rules that share the first letter of this rule's code.
        String group() {
            char letter = code.charAt(0);
            return letter
                    + ": "
                    + switch (letter) {
                        case 'S' -> "etcd is unreachable";
                        case 'M' -> "Maintenance mode (pause)";
                        case 'O' -> "Long operations";
                        case 'B' -> "Bootstrap and cloning";
                        case 'R' -> "Starting PostgreSQL and rejoining";
                        case 'L' -> "This member is the leader";
                        case 'C' -> "Synchronous replication";
                        case 'E' -> "The cluster has no leader";
                        case 'F' -> "Another member is the leader";
                        case 'K' -> "Replication slots";
                        case 'X' -> "Shutdown of the agent";
                        case 'T' -> "Switchover and manual failover";
                        case 'V' -> "Restart and reinitialization";
                        case 'Y' -> "Standby cluster";
                        case 'H' -> "Fast failover";
                        case 'W' -> "Witness";
                        case 'P' -> "In-place restore";
                        case 'D' -> "Membership of the managed etcd";
                        default -> throw new IllegalStateException(code + " has no group");
                    };
        }
    }

    private final Map<String, RuleExplanation> explanations = new HashMap<>();
    private final List<DocumentedRule> rules = new ArrayList<>();

    RuleCatalog() {
        RuleExplanationReader.read().forEach(entry -> explanations.put(entry.code(), entry));
        for (RuleId rule : RuleId.values()) {
            add(rule.code(), rule.name(), rule.message(), logLevel(Severity.of(rule)));
        }
        for (MembershipRule rule : MembershipRule.values()) {
            Severity severity = rule.isWarning() ? Severity.WARNING : Severity.INFO;
            add(rule.code(), rule.name(), rule.message(), logLevel(severity));
        }
    }

    private void add(String code, String name, String message, String logLevel) {
        RuleExplanation explanation =
                Objects.requireNonNull(explanations.get(code), code + " has no explanation");
        rules.add(new DocumentedRule(code, name, message, logLevel, explanation));
    }

    private static String logLevel(Severity severity) {
        return switch (severity) {
            case INFO -> "info";
            case WARNING_IF_PERSISTENT -> "warning after 10 seconds";
            case WARNING -> "warning";
        };
    }

    /// Returns all rules, with those of one group next to each other.
    List<DocumentedRule> all() {
        return List.copyOf(rules);
    }

    /// Returns the rule with this code or name, or null if there is none. Case is ignored, and so
    /// are the brackets and the punctuation that surround a code in a log line.
    @Nullable DocumentedRule find(String argument) {
        String wanted = normalize(argument);
        for (DocumentedRule rule : rules) {
            if (wanted.equals(normalize(rule.code())) || wanted.equals(normalize(rule.name()))) {
                return rule;
            }
        }
        return null;
    }

    /// Returns the rules that an unknown argument may have meant, with the most likely first.
    List<DocumentedRule> similar(String argument) {
        String wanted = normalize(argument);
        return rules.stream()
                .filter(rule ->
                        Spelling.distance(wanted, normalize(rule.code())) <= 1
                                || Spelling.distance(wanted, normalize(rule.name()))
                                        <= MAX_NAME_DISTANCE)
                .sorted(Comparator.comparingInt(rule -> -commonPrefix(wanted, rule)))
                .limit(MAX_SUGGESTIONS)
                .toList();
    }

    private static int commonPrefix(String wanted, DocumentedRule rule) {
        String code = normalize(rule.code());
        int length = 0;
        while (length < Math.min(wanted.length(), code.length())
                && wanted.charAt(length) == code.charAt(length)) {
            length++;
        }
        return length;
    }

    private static String normalize(String text) {
        return Spelling.letters(text).replaceAll("^[\\[(]+|[\\]):,.]+$", "");
    }
}
