package io.tamada.features.imports.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state and the progress of one import.
///
/// @param source the host, the port and the database of the source, or "a dump file".
/// @param operation the ID of the durable operation.
/// @param message what the current step is doing, or the result.
/// @param problems what needs the operator's attention.
/// @param progress that of the current state; absent if there is nothing to count.
/// @param lagBytes the WAL of the source that has not been applied yet.
/// @param retainedWalBytes the WAL that the source keeps for the import.
/// @param finishRefusal why the latest request to finish has not succeeded.
/// @param cleanup the statements that remove from the source what the import has created.
public record ImportStatus(
        String database,
        String source,
        ImportMethod method,
        String operation,
        ImportState state,
        String message,
        List<String> problems,
        @Nullable ImportProgress progress,
        @Nullable Long lagBytes,
        @Nullable Long retainedWalBytes,
        @Nullable String finishRefusal,
        String cleanup) {

    public static final String PATH = "/v1/imports";

    /// The problem of an import whose cleanup waits for a lock in the source.
    public static final String DELAYED_CLEANUP =
            "A dump or another long transaction in the source delays the cleanup, which continues by itself.";

    /// @param tables the tables that have been begun.
    /// @param totalBytes an estimate; 0 if there is none.
    public record ImportProgress(
            int tables,
            int totalTables,
            long bytes,
            long totalBytes,
            @Nullable Long remainingSeconds) {}

    /// @param imports the latest import of each database.
    public record ImportList(List<ImportStatus> imports) {}

    /// @param accept further differences that do not stop the import.
    public record FinishImportRequest(@Nullable List<String> accept) {}

    /// @param forgetSource whether to give up cleaning the source, and to delete its login.
    public record CancelImportRequest(@Nullable Boolean forgetSource) {}

    /// One piece of an uploaded file.
    ///
    /// @param data the bytes in Base64.
    public record UploadPiece(long offset, String data) {}

    /// @param bytes the size of the file so far.
    public record UploadReceipt(long bytes) {}
}
