package io.tamada.cli.editor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the user's editor on a temporary file that only the user can read.
public final class Editor {

    private final List<String> command;

    private Editor(List<String> command) {
        this.command = List.copyOf(command);
    }

    /// Selects the command in `EDITOR`, which may have arguments, or else `editor`, or else `vi`.
    ///
    /// @param path the directories of `PATH`.
    /// @return null if no editor is available.
    public static @Nullable Editor of(@Nullable String named, @Nullable String path) {
        if (named != null && !named.isBlank()) {
            return new Editor(List.of("sh", "-c", "exec " + named + " \"$1\"", "sh"));
        }
        for (String program : List.of("editor", "vi")) {
            for (String directory : path == null ? new String[0] : path.split(":", -1)) {
                if (Files.isExecutable(Path.of(directory, program))) {
                    return new Editor(List.of(directory + "/" + program));
                }
            }
        }
        return null;
    }

    /// Lets the user edit the text.
    ///
    /// @return the edited file, which the caller has to delete.
    /// @throws IOException if the editor cannot be run or exits with an error.
    public Path edit(String text, String cluster) throws IOException, InterruptedException {
        Path file = Files.createTempFile(cluster.replace('/', '_') + "-config-", ".yaml");
        Files.writeString(file, text);
        List<String> line = new ArrayList<>(command);
        line.add(file.toString());
        int code = new ProcessBuilder(line).inheritIO().start().waitFor();
        if (code != 0) {
            Files.delete(file);
            throw new IOException("Editor exited with return code " + code);
        }
        return file;
    }
}
