package io.tamada.cli.node;

import io.tamada.command.DcsOptions;
import io.tamada.node.NodeVolume;
import io.tamada.node.OperatorRequest;
import io.tamada.platform.os.FileFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Recovers etcd after a majority of its voting members is permanently lost.
@Command(
        name = "recover-etcd",
        description = {
            "Recover etcd after a majority of its members is permanently lost.",
            "etcd restarts with this node as its only member. Run the command on one remaining"
                    + " node; in a container, use docker exec --interactive --tty. Power off the"
                    + " missing nodes first: a node that is only unreachable would cause a split"
                    + " brain."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada recover-etcd", "  tamada recover-etcd --yes"})
public final class RecoverEtcdCommand implements Callable<Integer> {

    @Option(
            names = "--yes",
            description =
                    "Do not prompt for confirmation. All safety checks still apply."
                            + " Default: prompt.")
    private boolean yes;

    @Option(
            names = "--force",
            description =
                    "Do not prompt for confirmation, and skip two safety checks:"
                            + " recover even if the running voting members could form a majority,"
                            + " or if one of them has newer etcd data. To skip only the prompt,"
                            + " use --yes. Default: off.")
    private boolean force;

    @Mixin private DcsOptions options = new DcsOptions();

    @Override
    public Integer call() throws InterruptedException, IOException {
        Path volume = NodeVolume.of(options.agent());
        if (!NodeVolume.hasNode(volume)) {
            System.err.println(
                    "found no node with managed etcd in "
                            + volume
                            + "; run this command on such a node, or set PGDATA to its data directory");
            return 2;
        }
        if (!yes && !force && !isSure()) {
            System.err.println("Aborted!");
            return 1;
        }
        OperatorRequest request = OperatorRequest.recoverEtcd(volume);
        try {
            request.forget();
            request.submit(force);
            OperatorRequest.OperatorResponse answer =
                    request.awaitResponse(OperatorRequest.RECOVERY_AWAITED);
            request.forget();
            if (answer == null) {
                System.err.println(
                        "the node in "
                                + volume
                                + " did not respond; check that it is running, and see its log");
                return 1;
            }
            (answer.done() ? System.out : System.err).println(answer.message());
            return answer.done() ? 0 : 1;
        } catch (IOException failure) {
            System.err.println(FileFailure.text(failure));
            return 1;
        }
    }

    private static boolean isSure() throws IOException {
        System.out.print(
                "etcd will restart with this node as its only member. Are the other"
                        + " voting etcd members powered off or permanently lost? [y/N]: ");
        System.out.flush();
        String line =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                        .readLine();
        return line != null && line.strip().toLowerCase(Locale.ROOT).startsWith("y");
    }
}
