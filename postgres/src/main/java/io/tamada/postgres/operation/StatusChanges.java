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

/// Reacts to changes in the server's status: runs the user's callbacks, and keeps the agent's state
/// files up to date.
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

    /// Sets whether this member is the leader of a standby cluster, which the server itself does
    /// not know.
    public void leadsStandbyCluster(boolean leads) {
        if (leads || leadsStandbyCluster) {
            leadsStandbyCluster = leads;
            // This runs in the background, because the HA loop must not wait for the disk.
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

    /// Called after each change that the monitor sees.
    public void seen() {
        ServerStatus status = instance.monitor().status();
        callBack(status);
        if (status != null || instance.monitor().isLockedOut()) {
            commands.answering();
        }
        if (status != null
                && operations.runningKind() != TaskKind.STOP
                && instance.configuration().isWrittenForOtherRole(status.inRecovery())) {
            // This also covers a server that was promoted or started manually.
            commands.configure();
        }
        if (status != null && status.streaming()) {
            commands.later("membership", () -> record(() -> rememberStreaming(status)));
        }
        if (status != null && !status.inRecovery()) {
            // The server may have been promoted manually, or adopted.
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
            LOG.warn("Cannot update the agent's state files for the data directory", failure);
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
            instance.state().restoreAttempt(null);
            instance.state().unconfirmedRestore(false);
            instance.old().discard();
        }
    }

    private void rememberLeading() throws IOException {
        instance.state().noFollower();
        instance.state().unconfirmedRestore(false);
        if (instance.state().isRestored()
                && !instance.state().isBootstrapPending()
                && operations.runningKind() == null) {
            // A previous run of the agent started the server, and recovery has finished since.
            instance.state().recovered();
            commands.configure();
        }
    }
}
