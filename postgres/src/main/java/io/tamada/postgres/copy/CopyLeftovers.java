package io.tamada.postgres.copy;

import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.files.StateDirectory.Mark;
import io.tamada.postgres.hooks.Scripts.ReplicaMethod;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What lies in the data directory after a pg_basebackup that has not ended. The next one removes
/// it; but an operator may have restored a backup there meanwhile, and that is nobody's to remove.
final class CopyLeftovers {

    private static final String OPTION = "--label=";

    /// The label that tells our copies from every other backup.
    private static final String LABEL = "copied by tamada";

    private CopyLeftovers() {}

    /// The option that labels a copy, where the user has chosen none.
    static List<String> labelled(List<String> options) {
        return options.stream().anyMatch(option -> option.startsWith(OPTION))
                ? List.of()
                : List.of(OPTION + LABEL);
    }

    /// Why what is there is not removed, with what to type; null when it may be. The control file
    /// comes last in a copy, and goes first when one is removed; a server leaves its options, and
    /// every backup of a running one has a label.
    ///
    /// @param methods the user's own ways to make a copy. What they leave may have the label and
    ///     the options of the server that it is of, as old as they are there.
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
        boolean isAnothers =
                isOurWay
                        && label != null
                        && label.contains("\nLABEL: ")
                        && !label.contains("\nLABEL: " + ours + "\n");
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
                ? "%s holds an instance that is not the copy which was broken off here; nothing was changed. To run on it: rm %s. To have it copied anew: mv %s %s.old"
                        .formatted(data, state.markFile(Mark.CLONE), data, data)
                : null;
    }
}
