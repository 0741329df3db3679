package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.config.NodeDirectory;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The files in which a machine records that it no longer belongs to its cluster. The file `leave`
/// keeps the agent from starting. The file `removed` records that the agent has already reported a
/// removal by `tamada node remove NAME`: if `leave` is missing after that, an operator wants it to
/// rejoin.
public record DepartureFiles(Path directory) {

    public static DepartureFiles of(AgentSettings agent) {
        return new DepartureFiles(NodeDirectory.of(agent.postgresql().dataDirectory()).path());
    }

    /// Returns the reason why the agent must not start, or null if it may start.
    public @Nullable String whyNotStart() {
        return OperatorRequest.leave(directory).isDone()
                ? "This node has left its cluster, so the agent does not start. " + advice()
                : null;
    }

    String advice() {
        return ("To retire the machine, disable its service: systemctl disable --now tamada. To"
                        + " rejoin as a standby, make sure that no other node uses its name, delete"
                        + " %s and start the service again.")
                .formatted(OperatorRequest.leave(directory).file());
    }

    void recordRemoval() throws IOException {
        Files.createDirectories(directory);
        OperatorRequest leave = OperatorRequest.leave(directory);
        leave.respond(
                new OperatorRequest.OperatorResponse(true, "it was removed from its cluster"));
        if (leave.isDone()) {
            DurableFiles.replace(removed(), "");
        }
    }

    boolean isRejoinRequested() {
        return Files.exists(removed()) && !OperatorRequest.leave(directory).isDone();
    }

    void recordRejoin() throws IOException {
        Files.deleteIfExists(removed());
    }

    private Path removed() {
        return directory.resolve("removed");
    }
}
