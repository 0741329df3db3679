package io.tamada.features.backup.diverged;

import io.tamada.features.backup.changes.CommitSummary;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.diverged.KeptWal;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// What the kept WAL of one timeline contains. It is stored next to that WAL.
///
/// @param keptAt identifies the state of the WAL that was read.
/// @param omissions a sentence for each reason for which there may be more than `commits` says.
public record WalContents(Instant keptAt, CommitSummary commits, List<String> omissions) {

    public WalContents {
        omissions = List.copyOf(omissions);
    }

    /// Returns what was stored last, or null.
    public static @Nullable WalContents storedFor(KeptWal kept) throws IOException {
        String json = DurableFiles.readOrNull(file(kept));
        try {
            return json == null ? null : ApiJson.MAPPER.readValue(json, WalContents.class);
        } catch (JacksonException damaged) {
            return null;
        }
    }

    void storeFor(KeptWal kept) throws IOException {
        boolean _ = DurableFiles.replace(file(kept), ApiJson.text(this));
    }

    private static Path file(KeptWal kept) {
        return kept.directory().resolve("contents.json");
    }

    /// Whether no WAL has been added since it was read.
    public boolean describes(KeptWal kept) {
        return keptAt.equals(kept.keptAt());
    }

    /// Whether the cluster is known to have lost nothing, as after a mere checkpoint.
    boolean isHarmless() {
        return commits.transactions() == 0 && commits.prepared() == 0 && omissions.isEmpty();
    }

    /// Whether an event about `other` has already said what is lost.
    boolean hasSameLossAs(WalContents other) {
        return commits.transactions() == other.commits.transactions()
                && commits.prepared() == other.commits.prepared();
    }
}
