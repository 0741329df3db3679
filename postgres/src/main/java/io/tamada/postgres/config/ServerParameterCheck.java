package io.tamada.postgres.config;

import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Asks the server's own program which parameters it knows and which values it takes: one bad
/// line in postgresql.conf keeps a server from starting.
///
/// `postgres -C` reads its command line as a start would, prints one setting and exits.
public final class ServerParameterCheck {

    /// A timeout counts as acceptance, so a machine that is only slow must not reach it.
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final int MAX_KNOWN = 300;

    private final InstanceSettings settings;
    private final StateDirectory state;
    private SortedMap<String, String> checked = new TreeMap<>();
    private SortedMap<String, String> refusals = new TreeMap<>();

    /// What is known of single values, each with its reason or an empty one.
    private final Map<Map.Entry<String, String>, String> alone =
            new LinkedHashMap<>() {
                private static final long serialVersionUID = 1;

                @Override
                protected boolean removeEldestEntry(
                        Map.Entry<Map.Entry<String, String>, String> eldest) {
                    return size() > MAX_KNOWN;
                }
            };

    /// The program that has given these results. A change of the major version replaces it.
    private @Nullable Path program;

    private final String log;

    /// @param log of its own for each of these: two may ask at once.
    public ServerParameterCheck(InstanceSettings settings, StateDirectory state, String log) {
        this.log = log;
        this.settings = settings;
        this.state = state;
    }

    /// The parameters that the server would refuse, each with the server's reason. The data
    /// directory must be there.
    public synchronized SortedMap<String, String> refused(SortedMap<String, String> parameters)
            throws IOException, InterruptedException {
        Path present = settings.binary("postgres");
        if (!present.equals(program)) {
            program = present;
            checked = new TreeMap<>();
            refusals = new TreeMap<>();
            alone.clear();
        }
        if (!parameters.equals(checked)) {
            SortedMap<String, String> found = new TreeMap<>();
            if (refusal(parameters) != null) {
                for (Map.Entry<String, String> parameter : parameters.entrySet()) {
                    String reason = refusalOfOne(parameter);
                    if (!reason.isEmpty()) {
                        found.put(parameter.getKey(), reason);
                    }
                }
            }
            refusals = found;
            checked = new TreeMap<>(parameters);
        }
        return refusals;
    }

    private String refusalOfOne(Map.Entry<String, String> parameter)
            throws IOException, InterruptedException {
        Map.Entry<String, String> key = Map.entry(parameter.getKey(), parameter.getValue());
        String known = alone.get(key);
        if (known == null) {
            SortedMap<String, String> one = new TreeMap<>();
            one.put(parameter.getKey(), parameter.getValue());
            String reason = refusal(one);
            known = reason == null ? "" : reason;
            alone.put(key, known);
        }
        return known;
    }

    private @Nullable String refusal(SortedMap<String, String> parameters)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(settings.binary("postgres").toString());
        // In the first place it is answered for root, too, for whom no server starts.
        command.add("-C");
        command.add("server_version_num");
        command.add("-D");
        command.add(settings.dataDirectory().toString());
        command.add("-c");
        command.add("config_file=/dev/null");
        for (Map.Entry<String, String> parameter : parameters.entrySet()) {
            command.add("-c");
            command.add(parameter.getKey() + "=" + parameter.getValue());
        }
        Tool check =
                Tool.start(
                        command,
                        CleanEnvironment.forTool(),
                        settings.dataDirectory(),
                        state.toolLog(log));
        if (!check.await(TIMEOUT)) {
            check.kill();
            return null;
        }
        Tool.ToolResult result = check.result();
        return result.succeeded() ? null : reason(check.outputText());
    }

    /// The server's line without its `... FATAL:` in front.
    private static String reason(String output) {
        String line = output.strip().lines().findFirst().orElse("refused by the server");
        int colon = line.indexOf("FATAL:");
        return colon < 0 ? line : line.substring(colon + "FATAL:".length()).strip();
    }
}
