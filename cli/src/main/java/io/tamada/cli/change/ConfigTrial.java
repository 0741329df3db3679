package io.tamada.cli.change;

import io.tamada.agent.run.PostgresBinDirectory;
import io.tamada.agent.run.ServerConfigCheck;
import io.tamada.config.AgentSettings;
import io.tamada.config.UnknownKeys;
import io.tamada.config.mapping.SettingsAsWritten;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.postgres.LocalParameters;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.control.ConfigCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Looks at a dynamic configuration as the agents' API does before it writes one, with the
/// PostgreSQL of this machine where there is one.
final class ConfigTrial {

    /// @param errors what keeps it from being written.
    /// @param notes what could not be looked at.
    /// @param warnings what is written all the same.
    record TrialResult(List<String> errors, List<String> notes, List<String> warnings) {}

    private ConfigTrial() {}

    /// @param before what is stored: what was wrong in it already is no mistake of this change.
    /// @param agent the settings of an agent on this machine; null when the file is none's.
    static TrialResult of(String before, String after, @Nullable AgentSettings agent) {
        SortedSet<String> notes = new TreeSet<>();
        List<String> errors = check(agent, notes).newErrors(before, after);
        return new TrialResult(errors, List.copyOf(notes), UnknownKeys.added(before, after));
    }

    private static ConfigCheck check(@Nullable AgentSettings agent, SortedSet<String> notes) {
        if (agent == null) {
            notes.add("parameters were not tried: the file given by -c is no agent's");
            return json -> SettingsAsWritten.of(json).errors();
        }
        Path binDirectory =
                PostgresBinDirectory.directory(
                        agent.postgresql().binaryDirectory(), System.getenv("PATH"));
        InstanceSettings server =
                binDirectory == null ? null : SettingsMapping.postgres(() -> agent, binDirectory);
        boolean here = server != null && LocalParameters.isAvailable(server);
        if (!here) {
            notes.add("parameters were not tried: no server that can be asked on this machine");
        }
        return new ServerConfigCheck(
                () -> agent,
                new ServerConfigCheck.CheckedServer() {
                    @Override
                    public SortedMap<String, String> refused(PostgresSection wanted) {
                        return here && server != null
                                ? asked(
                                        () -> LocalParameters.refused(server, wanted),
                                        new TreeMap<>(),
                                        notes)
                                : new TreeMap<>();
                    }

                    @Override
                    public List<String> tooLittle(PostgresSection wanted) {
                        return here && server != null
                                ? asked(
                                        () -> LocalParameters.tooLittle(server, wanted),
                                        List.of(),
                                        notes)
                                : List.of();
                    }

                    @Override
                    public List<String> whyNoStart(PostgresSection wanted) {
                        return here && server != null
                                ? asked(
                                        () -> LocalParameters.whyNoStart(server, wanted),
                                        List.of(),
                                        notes)
                                : List.of();
                    }
                });
    }

    private interface TrialQuery<T> {
        T query() throws IOException, InterruptedException;
    }

    private static <T> T asked(TrialQuery<T> question, T unknown, SortedSet<String> notes) {
        try {
            return question.query();
        } catch (IOException failure) {
            notes.add("parameters were not tried: " + failure.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return unknown;
    }
}
