package io.tamada.postgres.copy;

import io.tamada.core.postgres.DataDirectory;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.files.DataFiles;
import io.tamada.postgres.files.DirectoryWatch.Freshness;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.files.StateDirectory.Mark;
import io.tamada.postgres.hooks.Scripts.ReplicaMethod;
import io.tamada.postgres.operation.RunningLeftovers;
import io.tamada.postgres.operation.RunningTask;
import io.tamada.postgres.operation.TaskResult;
import io.tamada.postgres.server.InstanceParts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates a standby while the cluster has no leader, with the custom methods that need none, such
/// as a restore from an archive.
public final class ScriptedCopy {

    private static final Logger LOG = LoggerFactory.getLogger(ScriptedCopy.class);

    private final InstanceParts instance;

    public ScriptedCopy(InstanceParts instance) {
        this.instance = instance;
    }

    public TaskResult run(RunningTask operation) throws IOException, InterruptedException {
        if (!instance.monitor().isDown()) {
            return new TaskResult.Failed("the server is running: stop it first");
        }
        RunningLeftovers.end(instance.settings());
        Path data = instance.settings().dataDirectory();
        StateDirectory state = instance.state();
        DataDirectory directory = instance.directory().refresh(Freshness.EXACT);
        if (!state.hasOwnRemains(data) && !(directory instanceof DataDirectory.Empty)) {
            return new TaskResult.Failed(
                    "the data directory is not empty: " + directory.description());
        }
        List<ReplicaMethod> methods =
                instance.configuration().replicaMethods().stream()
                        .filter(ReplicaMethod::needsNoLeader)
                        .toList();
        String kept = CopyLeftovers.whyKept(instance.settings(), state, methods);
        if (kept != null) {
            return new TaskResult.Failed(kept);
        }
        instance.old().forgetLost();
        state.forget();
        state.noFollower();
        state.mark(Mark.CLONE);
        state.bootstrapDone();
        String failure = "no method in create_replica_methods has no_leader set";
        for (ReplicaMethod method : methods) {
            if (operation.isCancelled()) {
                break;
            }
            if (!method.keepData()) {
                DataFiles.wipe(data);
            }
            operation.progress("creating the standby with " + method.name());
            Tool.ToolResult result = new ReplicaScript(instance, method).run(null, operation);
            if (ReplicaScript.hasMade(instance, result)) {
                LOG.info("Created the standby with {}", method.name());
                BaseBackup.becomesStandby(instance, /* isRestored= */ false);
                return TaskResult.DONE;
            }
            failure = ReplicaScript.failure(method, result, result.lastLines());
            LOG.warn("{}", failure);
        }
        return operation.isCancelled() ? TaskResult.CANCELLED : new TaskResult.Failed(failure);
    }
}
