package io.tamada.features.imports.command;

import io.tamada.command.ApiResult;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.OperatorCommand;
import io.tamada.command.ReadableUnits;
import io.tamada.core.text.Quoting;
import io.tamada.features.databases.shared.DatabaseNames;
import io.tamada.features.databases.shared.LeaderClient;
import io.tamada.features.imports.command.SourceOptions.PreparedRequest;
import io.tamada.features.imports.dump.UploadedDump;
import io.tamada.features.imports.model.ImportAssessment;
import io.tamada.features.imports.model.ImportRequest;
import io.tamada.features.imports.model.ImportState;
import io.tamada.features.imports.model.ImportStatus;
import io.tamada.features.imports.model.ImportStatus.UploadPiece;
import io.tamada.features.imports.model.ImportStatus.UploadReceipt;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Sends the requests of the commands, and shows the progress of an import.
final class ImportClient {

    /// In Base64, a piece stays below the limit for the size of a request.
    private static final int PIECE_BYTES = 750 << 10;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /// The applications wait for the variables while an import finishes.
    private static final Duration FINISH_POLL_INTERVAL = Duration.ofMillis(50);

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);
    private static final Duration OUTAGE_TIMEOUT = Duration.ofMinutes(5);

    /// A command does not wait longer for a source that cannot be cleaned up.
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(1);

    private final LeaderClient leader;
    private final String name;
    private final Consumer<String> progress;
    private final Set<String> printedProblems = new HashSet<>();
    private String printedState = "";
    private Deadline nextProgress = Deadline.after(PROGRESS_INTERVAL);

    /// @param progress receives lines for people.
    ImportClient(LeaderClient leader, String name, Consumer<String> progress)
            throws CommandException {
        this.leader = leader;
        this.name = DatabaseNames.checked(name);
        this.progress = progress;
    }

    /// @param action empty for the import itself.
    private String path(String action) {
        return ImportStatus.PATH + "/" + name + action;
    }

    ImportStatus status() throws CommandException {
        return leader.send("GET", path(""), null, ImportStatus.class);
    }

    ApiResult<ImportStatus> request(String action, Object body) throws CommandException {
        return leader.attempt("POST", path(action), body, ImportStatus.class);
    }

    ImportStatus start(ImportRequest request, boolean stopsWrites) throws CommandException {
        return leader.send(
                "POST",
                ImportStatus.PATH + "?stop_writes=" + stopsWrites,
                request,
                ImportStatus.class);
    }

    /// Uploads the dump, if there is one, and runs the check.
    ImportAssessment check(PreparedRequest prepared) throws CommandException, IOException {
        Path dump = prepared.dump();
        if (dump != null) {
            upload(prepared.request(), dump);
        }
        while (true) {
            ImportAssessment assessment =
                    leader.send(
                            "POST",
                            ImportStatus.PATH + "/-/check",
                            prepared.request(),
                            ImportAssessment.class);
            if (assessment.complete()) {
                return assessment;
            }
            progress.accept("The check is still running.");
        }
    }

    private static String uploadPath(ImportRequest request) {
        return ImportStatus.PATH + "/-/uploads/" + request.upload();
    }

    private void upload(ImportRequest request, Path dump) throws CommandException, IOException {
        boolean isDirectory = Files.isDirectory(dump);
        long total = DurableFiles.size(dump.toRealPath());
        long sent = 0;
        try (Stream<Path> files =
                isDirectory
                        ? Files.list(dump)
                                .filter(it ->
                                        it.getFileName()
                                                .toString()
                                                .matches(UploadedDump.DIRECTORY_FILE))
                        : Stream.of(dump)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                String path =
                        uploadPath(request)
                                + "/"
                                + (isDirectory ? file.getFileName() : UploadedDump.SINGLE_FILE);
                try (InputStream in = Files.newInputStream(file)) {
                    long offset = 0;
                    for (byte[] piece = in.readNBytes(PIECE_BYTES);
                            piece.length > 0 || offset == 0;
                            piece = in.readNBytes(PIECE_BYTES)) {
                        var _ =
                                leader.send(
                                        "PUT",
                                        path,
                                        new UploadPiece(
                                                offset, Base64.getEncoder().encodeToString(piece)),
                                        UploadReceipt.class);
                        offset += Math.max(piece.length, 1);
                        sent += piece.length;
                        if (isProgressDue()) {
                            progress.accept(
                                    "Sending the dump to the leader: %s of %s."
                                            .formatted(
                                                    ReadableUnits.bytes(sent),
                                                    ReadableUnits.bytes(total)));
                        }
                    }
                }
            }
        }
    }

    /// The leader removes the upload later if this fails.
    void discardUpload(ImportRequest request) throws CommandException {
        if (request.upload() != null) {
            var _ = leader.attempt("DELETE", uploadPath(request), null, UploadReceipt.class);
        }
    }

    private boolean isProgressDue() {
        boolean isDue = nextProgress.hasPassed();
        nextProgress = isDue ? Deadline.after(PROGRESS_INTERVAL) : nextProgress;
        return isDue;
    }

    /// Shows the progress until the import is in one of these states, or has ended.
    ImportStatus follow(ImportStatus first, ImportState... awaited)
            throws CommandException, InterruptedException {
        return followUntil(first, it -> List.of(awaited).contains(it.state()));
    }

    private ImportStatus followUntil(ImportStatus first, Predicate<ImportStatus> isAwaited)
            throws CommandException, InterruptedException {
        ImportStatus status = first;
        Deadline outageEnd = Deadline.after(OUTAGE_TIMEOUT);
        Deadline cleanupEnd = Deadline.after(CLEANUP_TIMEOUT);
        while (!isAwaited.test(status) && !status.state().hasEnded()) {
            show(status);
            boolean isCleaning =
                    status.state() == ImportState.UNDOING || status.state() == ImportState.OPEN;
            if (isCleaning && cleanupEnd.hasPassed()) {
                throw new CommandException(
                        1,
                        "The import of %s has not finished cleaning up. %s"
                                .formatted(name, status.message()));
            }
            Thread.sleep(
                    status.state() == ImportState.FINISHING || status.state() == ImportState.OPEN
                            ? FINISH_POLL_INTERVAL
                            : POLL_INTERVAL);
            try {
                ImportStatus next = status();
                outageEnd = Deadline.after(OUTAGE_TIMEOUT);
                cleanupEnd =
                        next.state() == status.state()
                                ? cleanupEnd
                                : Deadline.after(CLEANUP_TIMEOUT);
                status = next;
            } catch (CommandException failure) {
                if (outageEnd.hasPassed()) {
                    throw new CommandException(
                            1,
                            "%s The import continues; see tamada db import status %s."
                                    .formatted(failure.getMessage(), name));
                }
            }
        }
        return status;
    }

    private void show(ImportStatus status) {
        boolean isSilent = status.progress() == null && status.lagBytes() == null;
        String state =
                status.state()
                        + (status.state() == ImportState.PREPARING
                                        || status.state() == ImportState.UNDOING
                                ? status.message()
                                : "");
        if (!state.equals(printedState) || (!isSilent && isProgressDue())) {
            printedState = state;
            nextProgress = Deadline.after(PROGRESS_INTERVAL);
            progress.accept(ImportText.line(status));
        }
        warn(status);
    }

    /// Prints each problem once, although its numbers change.
    void warn(ImportStatus status) {
        status.problems().stream()
                .filter(it -> printedProblems.add(it.replaceAll("[\\d.]+ \\w?B", "")))
                .forEach(it -> progress.accept("warning: " + Quoting.printable(it)));
    }

    /// Prints the variables as soon as the database is open, and then waits for the end. A script
    /// may move the applications only afterward, so this does not wait for a dump of the source.
    void conclude(ImportStatus status, OperatorCommand command, LeaderClient.VariablesOptions form)
            throws CommandException, InterruptedException {
        if (status.state() != ImportState.OPEN && status.state() != ImportState.FINISHED) {
            throw new CommandException(
                    1,
                    "The import of %s has %s. %s"
                            .formatted(
                                    name,
                                    status.state() == ImportState.FAILED
                                            ? "failed"
                                            : "been cancelled",
                                    status.message()));
        }
        command.print(leader.variables(name, form, progress));
        ImportStatus last =
                followUntil(status, it -> it.problems().contains(ImportStatus.DELAYED_CLEANUP));
        progress.accept(
                last.state().hasEnded()
                        ? last.message()
                        : "The database %1$s has been imported, and the applications can use it. %2$s Afterward, tamada db import status %1$s shows how to reopen the source."
                                .formatted(name, ImportStatus.DELAYED_CLEANUP));
    }
}
