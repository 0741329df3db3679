package io.tamada.postgres.copy;

import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.files.StateDirectory.Mark;
import io.tamada.postgres.files.StateDirectory.RestoreAttempt;
import io.tamada.postgres.hooks.Scripts.ReplicaMethod;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks what is in the data directory after an interrupted clone. The next attempt
/// removes it, unless an operator has restored a backup there in the meantime.
final class CopyLeftovers {

    private static final String OPTION = "--label=";

    /// The label that distinguishes the agent's base backups from all others.
    private static final String LABEL = "copied by tamada";

    private CopyLeftovers() {}

    /// The option that labels a copy, where the user has chosen none.
    static List<String> labelled(List<String> options) {
        return options.stream().anyMatch(option -> option.startsWith(OPTION))
                ? List.of()
                : List.of(OPTION + LABEL);
    }

    /// Returns why the contents must be kept, with the commands to run, or null if they may be
    /// removed. The control file is the last file of a base backup and the first to be removed. A
    /// server that has run leaves `postmaster.opts`, and every online backup has a label.
    ///
    /// @param methods the custom replica creation methods. Their output may have the label and the
    ///     `postmaster.opts` of the source server, with the original modification times.
    static @Nullable String whyKept(
            InstanceSettings settings, StateDirectory state, List<ReplicaMethod> methods)
            throws IOException {
        Path data = settings.dataDirectory();
        if (state.marked() != Mark.CLONE
                || !Files.exists(data.resolve("global/pg_control"))
                || (!methods.isEmpty() && methods.stream().allMatch(ReplicaMethod::keepData))) {
            return null;
        }
        boolean isOurWay = methods.stream().allMatch(ReplicaMethod::isBaseBackup);
        String ours =
                settings.basebackupOptions().stream()
                        .filter(option -> option.startsWith(OPTION))
                        .map(option -> option.substring(OPTION.length()))
                        .findFirst()
                        .orElse(LABEL);
        String label = DurableFiles.readOrNull(data.resolve("backup_label"));
        RestoreAttempt restore = state.restoreAttempt();
        boolean isAnothers =
                isOurWay
                        && label != null
                        && label.contains("\nLABEL: ")
                        && !label.contains("\nLABEL: " + ours + "\n")
                        && !(restore != null && label.contains(restore.firstSegment()));
        Path options = data.resolve("postmaster.opts");
        boolean hasRun =
                Files.exists(options)
                        && (isOurWay
                                || Files.getLastModifiedTime(options)
                                                .compareTo(
                                                        Files.getLastModifiedTime(
                                                                state.markFile(Mark.CLONE)))
                                        > 0);
        return isAnothers || hasRun
                ? ("%s contains a database cluster that is not the interrupted base"
                                + " backup; nothing was changed. To use this data, run: rm %s. To"
                                + " re-clone the member, run: mv %s %s.old")
                        .formatted(data, state.markFile(Mark.CLONE), data, data)
                : null;
    }
}
