package io.tamada.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.audit.AuditSpool;
import io.tamada.dcs.audit.AuditStore;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.platform.audit.AuditCategory;
import io.tamada.platform.audit.AuditDetails;
import io.tamada.platform.audit.AuditEntry;
import io.tamada.platform.log.PasswordMask;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.api.RevealsPassword;
import io.tamada.rest.api.Unaudited;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// Records a command in the audit log under the name of the local user. The start is stored in the
/// background, so the audit log can neither delay nor prevent the work of the command.
final class CommandAudit {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Pattern ASSIGNMENT = Pattern.compile("([\\w.]{1,80})=.*", Pattern.DOTALL);

    private final DcsSettings settings;
    private final Set<String> scopes;
    private final @Nullable AgentSettings agent;
    private final Thread beginning;
    private volatile AuditEntry entry;
    private volatile @Nullable AuditEntry stored;
    private volatile @Nullable String problem;

    private CommandAudit(
            DcsSettings settings,
            Set<String> scopes,
            @Nullable AgentSettings agent,
            AuditEntry entry) {
        this.settings = settings;
        this.scopes = scopes;
        this.agent = agent;
        this.entry = entry;
        this.beginning = Thread.ofPlatform().daemon().name("audit").unstarted(this::store);
    }

    /// Returns null if the command is not recorded here. The members record the requests of a
    /// command that uses a token.
    ///
    /// @param named the cluster that the command names; null if it names none.
    static @Nullable CommandAudit begin(
            CommandSpec command, DcsOptions options, @Nullable String named) {
        Class<?> type = command.userObject().getClass();
        if (type.isAnnotationPresent(Unaudited.class) || options.isRemote()) {
            return null;
        }
        DcsSettings settings;
        try {
            settings = options.settings();
        } catch (CommandException _) {
            // The command reports this if it needs the cluster.
            return null;
        }
        Set<String> scopes = new LinkedHashSet<>();
        Stream.of(named, settings.scope()).filter(Objects::nonNull).forEach(scopes::add);
        // The local agent is no member of another cluster, and cannot store that cluster's entries.
        AgentSettings local = options.agent();
        AgentSettings agent =
                local != null && (named == null || named.equals(local.scope())) ? local : null;
        AuditEntry entry =
                AuditEntry.begin(
                                type.isAnnotationPresent(RevealsPassword.class)
                                        ? AuditCategory.PASSWORD
                                        : AuditCategory.CHANGE,
                                command.qualifiedName())
                        .actor(OperatorIdentity.name())
                        .verifiedBy("local user " + AgentInvocation.callerName())
                        .source("local")
                        .member(agent == null ? "" : agent.name().value())
                        .details(details(command.commandLine().getParseResult()))
                        .build();
        var audit = new CommandAudit(settings, scopes, agent, entry);
        // In the agent, a command only reads, and its caller may still give up and run it again.
        if (AgentInvocation.current() == null) {
            audit.beginning.start();
        }
        return audit;
    }

    /// Of a setting, only the key is shown. Of the arguments of another program, nothing is.
    static String details(@Nullable ParseResult given) {
        var details = new AuditDetails();
        for (ArgSpec argument :
                given == null ? Set.<ArgSpec>of() : new LinkedHashSet<>(given.matchedArgs())) {
            for (String value : argument.originalStringValues()) {
                Matcher assignment = ASSIGNMENT.matcher(value);
                if (!(argument instanceof OptionSpec option)) {
                    if (value.matches("[\\w.@-]{1,80}")
                            && !argument.paramLabel().matches(".*(COMMAND|ARG|PROGRAM).*")) {
                        details.addText(value);
                    }
                } else if (option.arity().max() == 0) {
                    details.addText(option.longestName());
                } else if (option.paramLabel().contains("=") && assignment.matches()) {
                    details.addText(option.longestName() + " " + assignment.group(1));
                } else {
                    details.add(option.longestName(), value);
                }
            }
        }
        return details.text();
    }

    /// Stores the result. Returns why that has failed, or null if it has not.
    ///
    /// @param failure null if the command has succeeded.
    @Nullable String end(@Nullable CommandException failure) {
        AgentInvocation invocation = AgentInvocation.current();
        if (invocation != null && !invocation.commit()) {
            return null;
        }
        if (failure == null) {
            entry = entry.withResult("succeeded");
        } else {
            String reason = PasswordMask.apply(String.valueOf(failure.getMessage()), 500);
            entry =
                    failure.code == ExitCodes.BAD_CONFIGURATION
                            ? entry.withCategory(AuditCategory.REFUSED.label())
                                    .withResult("refused: " + reason)
                            : entry.withResult("failed: " + reason);
        }
        try {
            beginning.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return "the command was interrupted";
        }
        // After one timeout, the command does not wait for etcd a second time.
        if (!entry.equals(stored) && (problem == null || !spool())) {
            store();
        }
        return entry.equals(stored) ? null : problem;
    }

    private void store() {
        try (StoreConnection etcd = StoreConnection.open(settings)) {
            String scope = existingScope(etcd.kv());
            AuditEntry current = entry;
            if (scope != null) {
                new AuditStore(etcd.kv(), new ClusterKeys(settings.namespace(), scope), TIMEOUT)
                        .append(List.of(current));
            }
            stored = current;
        } catch (IOException | CommandException failure) {
            problem = failure.getMessage();
            boolean _ = spool();
        }
    }

    /// A misspelled name of a cluster must not leave keys in etcd.
    private @Nullable String existingScope(EtcdKv kv) throws IOException {
        for (String scope : scopes) {
            var config = new KeyRange.Key(new ClusterKeys(settings.namespace(), scope).config);
            if (!kv.range(config, TIMEOUT).orThrow().kvs().isEmpty()) {
                return scope;
            }
        }
        return null;
    }

    /// Leaves the entry to the local agent, which stores it when etcd is reachable again.
    private boolean spool() {
        if (agent == null) {
            return false;
        }
        AuditEntry current = entry;
        try {
            AuditSpool.in(InstanceSettings.stateDirectoryOf(agent.postgresql().dataDirectory()))
                    .leave(current);
            stored = current;
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
