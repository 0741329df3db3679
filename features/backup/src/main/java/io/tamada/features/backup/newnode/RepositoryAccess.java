package io.tamada.features.backup.newnode;

import io.tamada.command.LauncherScript;
import io.tamada.command.ProgressList;
import io.tamada.command.ShellWord;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.process.FollowedCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// A backup repository, and the secrets with which it is used.
///
/// @param takesOver whether the new cluster replaces the owner of the repository.
record RepositoryAccess(Repository repository, RepositorySecrets secrets, boolean takesOver) {

    RepositoryAccess(Repository repository, RepositorySecrets secrets) {
        this(repository, secrets, false);
    }

    RepositoryAccess takenOver() {
        return new RepositoryAccess(repository, secrets, true);
    }

    boolean isSameAs(RepositoryAccess other) throws IOException {
        Path own = Path.of(repository.location());
        Path others = Path.of(other.repository.location());
        return own.equals(others)
                || (own.isAbsolute()
                        && Files.exists(own)
                        && Files.exists(others)
                        && Files.isSameFile(own, others));
    }

    /// Returns the arguments of `tamada` that set up backups to this repository.
    List<String> setupArguments() {
        List<String> words = new ArrayList<>(List.of("backup", "setup", "--to"));
        words.add(repository.location());
        words.addAll(repository.arguments());
        if (!secrets.passphrase().isEmpty()) {
            words.add("--encrypt");
        }
        if (takesOver) {
            words.add("--take-over");
        }
        return words;
    }

    /// Returns the command line with which an operator sets up backups to this repository.
    String setupCommand(UnaryOperator<String> commandLine) {
        return commandLine.apply(
                setupArguments().stream().map(ShellWord::of).collect(Collectors.joining(" ")));
    }

    /// Runs `tamada backup setup` for a node that is the leader. Secrets that were typed at a
    /// prompt are passed as variables. The cluster has one member and no clients yet, so a restart
    /// needs no confirmation.
    ///
    /// @return whether the command has succeeded.
    boolean setUp(Path file, ProgressList progress) throws InterruptedException {
        progress.message("");
        progress.begin("Setting up backups to " + repository.location());
        List<String> line = new ArrayList<>(List.of(LauncherScript.path()));
        line.addAll(setupArguments());
        line.addAll(List.of("--force", "-c", file.toString()));
        boolean succeeded = false;
        try {
            succeeded =
                    FollowedCommand.run(
                                    line,
                                    this::setVariables,
                                    text -> {
                                        if (!text.isBlank()) {
                                            progress.message(text);
                                        }
                                    })
                            == 0;
        } catch (IOException failure) {
            progress.message(FileFailure.text(failure));
        }
        progress.end(succeeded ? "done" : "failed");
        return succeeded;
    }

    private void setVariables(Map<String, String> environment) {
        environment.keySet().removeIf(name -> name.startsWith("PATRONI_"));
        environment.putAll(secrets.variables());
    }
}
