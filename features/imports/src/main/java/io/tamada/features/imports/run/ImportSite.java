package io.tamada.features.imports.run;

import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// What the steps of one import do to its source and its target. Each change can be interrupted
/// anywhere, and repeated.
public interface ImportSite {

    /// How far the new database has come. A promotion before the seal sets it back.
    enum CopyStage {
        /// The database is missing, incomplete, or not known to have all rows.
        EMPTY,
        /// An earlier primary has completed the copy, whose latest rows may be missing here.
        INHERITED,
        COPIED,
        VERIFIED,
        /// The source rejects writes, and the database has its last commit.
        SEALED,
        OPEN
    }

    /// What the import has in the source.
    enum SourceObjects {
        NONE,
        ONLY_BLOCK,
        SLOT
    }

    boolean isLeader();

    CopyStage stage() throws IOException, SqlFailure;

    /// Returns why the import cannot succeed, or null.
    @Nullable String failure();

    /// Drops an earlier copy and an earlier slot, and copies the database.
    void copy() throws IOException, SqlFailure, InterruptedException;

    /// Takes over an inherited copy. If its verification then fails, it becomes `EMPTY`.
    void resume() throws IOException, SqlFailure, InterruptedException;

    /// Examines the replication, and returns what the target still lacks, or null.
    ///
    /// @throws ImportFailure if the target can never catch up.
    @Nullable String lag() throws IOException, SqlFailure;

    void verify() throws IOException, SqlFailure, InterruptedException;

    boolean isFinishRequested();

    /// Ends a request to finish, so that it does not take effect unexpectedly later.
    void refuseFinish(String reason);

    boolean isSourceBlocked() throws IOException, SqlFailure;

    void unblockSource() throws IOException, SqlFailure;

    /// Stops the writes, completes the copy, and records that in it.
    void seal() throws IOException, SqlFailure, InterruptedException;

    void open(String actor) throws IOException, SqlFailure, InterruptedException;

    /// Whether an open database still has the import's own tables.
    boolean hasMarks() throws IOException, SqlFailure;

    void removeMarks() throws IOException, SqlFailure;

    boolean hasTarget();

    void discardTarget();

    SourceObjects sourceObjects() throws IOException, SqlFailure;

    void removeSlot() throws IOException, SqlFailure, InterruptedException;

    /// Lets the source accept writes, and removes everything from it.
    void cleanSource() throws IOException, SqlFailure, InterruptedException;

    /// Whether the secret store has the source's login.
    boolean hasLogin() throws IOException;

    void forgetLogin() throws IOException;
}
