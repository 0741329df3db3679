package io.tamada.postgres.files;

import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Marks a data directory that was a primary on the same timeline as another leader. Its WAL
/// positions cannot be compared with those of the cluster, and once that leader is gone, nothing
/// else shows it. The file is inside the directory, so a new copy has none.
public record ForkMarker(InstanceSettings settings) {

    private Path file() {
        return settings.dataDirectory().resolve("tamada.forked");
    }

    public void set() throws IOException {
        if (!exists()) {
            var _ =
                    DurableFiles.replace(
                            file(), "This copy has forked from the cluster, and is not started.\n");
        }
    }

    public boolean exists() {
        return Files.exists(file());
    }

    /// Returns why the directory must be neither started nor rewound, or null if it is not marked.
    public @Nullable String refusal() {
        return exists()
                ? ("it was a primary on the same timeline as another leader, so it lacks that"
                                + " leader's commits; run tamada node reinit --member %s; only if no"
                                + " other member has the data, remove %s to use this copy")
                        .formatted(settings.memberName(), file())
                : null;
    }
}
