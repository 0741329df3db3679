package io.tamada.cli.node;

import io.tamada.agent.node.OperatorRequest;
import io.tamada.cli.common.StoreOptions;
import io.tamada.postgres.os.FileFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Tells the node of this machine or container to leave its cluster for good.
@Command(
        name = "leave",
        description =
                "Take this node out of its cluster for good: it hands over, the others forget it, and"
                        + " it ends. Run it on the node.",
        footer = {"", "Example: docker exec NODE tamada leave"})
public final class LeaveCommand implements Callable<Integer> {

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @Mixin private StoreOptions options = new StoreOptions();

    @Override
    public Integer call() throws InterruptedException {
        Path volume = OperatorRequest.volumeHere(options.agent());
        if (volume == null) {
            return 2;
        }
        if (!System.getenv().getOrDefault("ETCD_HOSTS", "").isBlank()) {
            System.err.println(
                    "ETCD_HOSTS: this node has no etcd member that others count on; to take it out,"
                            + " stop its container");
            return 2;
        }
        OperatorRequest request = OperatorRequest.leave(volume);
        if (request.isDone()) {
            System.out.println(
                    "it has left already; to bring it back, remove "
                            + request.file()
                            + " and start it anew");
            return 0;
        }
        try {
            request.ask(/* forced= */ false);
            System.out.println("this node leaves; when it has, it ends");
            OperatorRequest.Answer answer = request.awaitAnswer(PATIENCE);
            if (answer == null) {
                System.err.println(
                        "it has not left yet, and goes on trying; its log says why. To call it off,"
                                + " remove "
                                + request.file());
                return 1;
            }
            if (!answer.done()) {
                request.forget();
                System.err.println("it stays: " + answer.words());
                return 1;
            }
            System.out.println(
                    "it has left and stays away; to bring it back, remove " + request.file());
            return 0;
        } catch (IOException failure) {
            System.err.println(FileFailure.text(failure));
            return 1;
        }
    }
}
