package io.tamada.node;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file on the node's volume through which an operator submits a request and the node responds. A
/// file does not depend on any service that may be down during an outage, and survives a restart.
public final class OperatorRequest {

    private static final Logger LOG = LoggerFactory.getLogger(OperatorRequest.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /// How long the command that requests an etcd recovery waits for the response.
    public static final Duration RECOVERY_AWAITED = Duration.ofMinutes(2);

    private static final String ASKED = "asked\n";
    private static final String FORCED = "asked, whatever the others say\n";
    private static final String DONE = "done: ";

    /// The response that builds before the first release wrote.
    private static final String FORMERLY_DONE = "has left";

    private static final String REFUSED = "refused: ";

    private final Path file;

    private OperatorRequest(Path file) {
        this.file = file;
    }

    /// Returns the request to leave the cluster permanently. A successful response stays in the
    /// file, so that a node that has left does not rejoin automatically.
    public static OperatorRequest leave(Path volume) {
        return new OperatorRequest(volume.resolve("leave"));
    }

    /// Returns the request to recover etcd after the loss of its majority.
    public static OperatorRequest recoverEtcd(Path volume) {
        return new OperatorRequest(volume.resolve("recover-etcd"));
    }

    /// Returns the request to make only the checks of a recovery.
    public static OperatorRequest checkRecovery(Path volume) {
        return new OperatorRequest(volume.resolve("check-recover-etcd"));
    }

    /// @param message the message for the operator.
    public record OperatorResponse(boolean done, String message) {}

    public Path file() {
        return file;
    }

    public void submit(boolean forced) throws IOException {
        write(file, forced ? FORCED : ASKED);
    }

    /// Also names the operator, in a second file because earlier releases accept no other request.
    public void submit(boolean forced, String requester) throws IOException {
        write(requesterFile(), requester + "\n");
        submit(forced);
    }

    /// Returns who has submitted the request; empty if that is not known.
    String requester() {
        return text(requesterFile()).strip();
    }

    private Path requesterFile() {
        return file.resolveSibling(file.getFileName() + ".requester");
    }

    private static void write(Path file, String text) throws IOException {
        DurableFiles.replace(file, text);
        // In a container, the command may run as root although the node does not.
        Path volume = file.toAbsolutePath().getParent();
        if (volume != null
                && CleanEnvironment.effectiveUser() == 0
                && !Files.getOwner(file).equals(Files.getOwner(volume))) {
            Files.setOwner(file, Files.getOwner(volume));
        }
    }

    /// Returns whether the file was written within the timeout, in which case the operator is
    /// assumed to be waiting for the response.
    public boolean isWaitedFor(Duration timeout) {
        try {
            return Files.getLastModifiedTime(file)
                    .toInstant()
                    .isAfter(Instant.now().minus(timeout));
        } catch (IOException absent) {
            return false;
        }
    }

    /// Returns whether the pending request is forced, or null if no request is pending.
    public @Nullable Boolean isForced() {
        return switch (text(file)) {
            case ASKED -> false;
            case FORCED -> true;
            default -> null;
        };
    }

    public void respond(OperatorResponse answer) {
        try {
            DurableFiles.replace(file, (answer.done() ? DONE : REFUSED) + answer.message() + "\n");
        } catch (IOException failure) {
            LOG.warn("cannot write the response to {}: {}", file, FileFailure.text(failure));
        }
    }

    /// Returns the response, or null if there is none yet.
    public @Nullable OperatorResponse respond() {
        String text = text(file).strip();
        if (text.equals(FORMERLY_DONE)) {
            return new OperatorResponse(true, "it has left its cluster");
        }
        if (text.startsWith(DONE)) {
            return new OperatorResponse(true, text.substring(DONE.length()));
        }
        return text.startsWith(REFUSED)
                ? new OperatorResponse(false, text.substring(REFUSED.length()))
                : null;
    }

    public boolean isDone() {
        OperatorResponse answer = respond();
        return answer != null && answer.done();
    }

    /// Returns the response, or null if none arrives within the timeout.
    public @Nullable OperatorResponse awaitResponse(Duration timeout) throws InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        OperatorResponse answer = respond();
        while (answer == null && !deadline.hasPassed()) {
            Thread.sleep(POLL_INTERVAL);
            answer = respond();
        }
        return answer;
    }

    /// Deletes the request or its response.
    public void forget() throws IOException {
        Files.deleteIfExists(file);
        Files.deleteIfExists(requesterFile());
    }

    private static String text(Path file) {
        try {
            String text = DurableFiles.readOrNull(file);
            return text == null ? "" : text;
        } catch (IOException unreadable) {
            return "";
        }
    }
}
