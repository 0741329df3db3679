package io.tamada.node;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The backup from which a container creates a new cluster. The restore is the `bootstrap.method`,
/// so it runs once, on the node that would otherwise run `initdb`. The values reach that command
/// through a private file, because the agent removes secrets from the environment of commands.
///
/// @param variables the values of the `RESTORE_*` variables that are set, by name.
public record InitialRestore(Map<String, String> variables) {

    public InitialRestore {
        variables = Map.copyOf(variables);
    }

    public static InitialRestore read(Path dataDirectory) throws IOException {
        String text = Files.readString(file(dataDirectory));
        return Json.checked(() -> Json.MAPPER.readValue(text, InitialRestore.class));
    }

    /// Writes the file, or removes it if there is nothing to restore.
    static void store(@Nullable InitialRestore restore, Path dataDirectory) throws IOException {
        Path file = file(dataDirectory);
        boolean _ =
                restore == null
                        ? DurableFiles.remove(file)
                        : DurableFiles.replace(file, Json.MAPPER.writeValueAsString(restore));
    }

    private static Path file(Path dataDirectory) {
        return NodeEnvironment.volume(dataDirectory).resolve("restore.json");
    }

    /// Returns the settings of the section `bootstrap` that run the restore.
    static Map<String, Object> bootstrapMethod(Path configuration) {
        String command =
                PatroniFile.commandLine(
                        System.getProperty("tamada.script", "tamada"),
                        "node-restore",
                        "-c",
                        configuration);
        return Map.of(
                "method", "restore", "restore", Map.of("command", command, "no_params", true));
    }

    /// Returns an empty string for a variable that is not set.
    public String value(String name) {
        return variables.getOrDefault(name, "");
    }

    @Override
    public String toString() {
        return "InitialRestore" + variables.keySet();
    }
}
