package io.tamada.postgres.operation;

import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask.TaskKind;
import io.tamada.postgres.hooks.CallbackWatch.CallbackRole;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.server.ServerCommands;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Follows what the server says of itself: calls the user's callbacks, and keeps the agent's
/// records of the instance true.
public final class StatusChanges {

    private static final Logger LOG = LoggerFactory.getLogger(StatusChanges.class);

    private final InstanceParts instance;
    private final ServerTaskRunner operations;
    private final ServerCommands commands;
    private volatile boolean leadsStandbyCluster;

    public StatusChanges(
            InstanceParts instance, ServerTaskRunner operations, ServerCommands commands) {
        this.instance = instance;
        this.operations = operations;
        this.commands = commands;
    }

    /// Whether this member leads a standby cluster, of which the server itself knows nothing.
    public void leadsStandbyCluster(boolean leads) {
        if (leads || leadsStandbyCluster) {
            leadsStandbyCluster = leads;
            // Not here: the loop must not wait for the disk.
            commands.later("role", () -> callBack(instance.monitor().status()));
        }
    }

    private void callBack(@Nullable ServerStatus status) {
        if (status == null || instance.state().isBootstrapPending()) {
            return;
        }
        CallbackRole standby =
                leadsStandbyCluster ? CallbackRole.STANDBY_LEADER : CallbackRole.REPLICA;
        instance.callbacks()
                .answers(
                        status.postmasterStart(),
                        status.inRecovery() ? standby : CallbackRole.PRIMARY);
    }

    /// After each change that the monitor sees.
    public void seen() {
        ServerStatus status = instance.monitor().status();
        callBack(status);
        if (status != null || instance.monitor().isLockedOut()) {
            commands.answering();
        }
        if (status != null && status.streaming()) {
            commands.later("membership", () -> record(() -> rememberStreaming(status)));
        }
        if (status != null && !status.inRecovery()) {
            // Promoted by hand, or adopted.
            commands.later("leading", () -> record(this::rememberLeading));
        }
    }

    private interface Records {
        void write() throws IOException;
    }

    private static void record(Records records) {
        try {
            records.write();
        } catch (IOException failure) {
            LOG.warn("The agent's records of the instance cannot be written", failure);
        }
    }

    /// A standby that streams from where we have pointed it is a member of this cluster.
    private void rememberStreaming(ServerStatus status) throws IOException {
        TaskKind kind = operations.runningKind();
        boolean staysStandby = kind == null || kind == TaskKind.START_AS_STANDBY;
        if (staysStandby
                && status.upstream() != null
                && status.upstream().equals(instance.configuration().upstream())) {
            MembershipMarker.remember(instance);
            instance.state().follower();
            instance.old().discard();
        }
    }

    private void rememberLeading() throws IOException {
        instance.state().noFollower();
        if (instance.state().isRestored()
                && !instance.state().isBootstrapPending()
                && operations.runningKind() == null) {
            // It was started by an earlier life of this agent, and has recovered since.
            instance.state().recovered();
            commands.configure();
        }
    }
}
