package io.tamada.postgres.server;

import io.tamada.core.port.PrimaryLink;
import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.takeover.Detachment;
import io.tamada.core.takeover.HeartbeatState;
import io.tamada.core.wal.Lsn;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.config.LiveConfiguration.ServerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements the heartbeats and the pledge of fast failover for the local server.
public final class StandbyLink implements PrimaryLink {

    private static final Logger LOG = LoggerFactory.getLogger(StandbyLink.class);

    /// This file exists while the standby is detached, so that the next agent keeps the pledge.
    private static final String MARKER = "detached";

    private final InstanceParts instance;
    private final ServerCommands commands;
    private final TimeSource time;
    private final Runnable wake;
    private final Path marker;

    private @Nullable HeartbeatSender heartbeats;
    private Detachment detachment = Detachment.NONE;

    /// Counts the requests, so that a late confirmation is not taken for a later pledge.
    private long generation;

    public StandbyLink(
            InstanceParts instance, ServerCommands commands, TimeSource time, Runnable wake) {
        this.instance = instance;
        this.commands = commands;
        this.time = time;
        this.wake = wake;
        this.marker = instance.settings().stateDirectory().resolve(MARKER);
    }

    /// Resumes the pledge of a previous agent. This must precede every start of the server.
    public synchronized void recall() {
        if (Files.exists(marker)) {
            set(Detachment.UNCONFIRMED);
        }
    }

    @Override
    public synchronized @Nullable HeartbeatState watch(@Nullable Upstream primary) {
        if (heartbeats != null && !heartbeats.primary().equals(primary)) {
            heartbeats.close();
            heartbeats = null;
        }
        if (heartbeats == null && primary != null) {
            heartbeats = new HeartbeatSender(instance, primary, time, wake).start();
        }
        return heartbeats == null ? null : heartbeats.state();
    }

    @Override
    public synchronized void detach() {
        if (!detachment.active()) {
            generation++;
            set(Detachment.UNCONFIRMED);
        }
        enqueue();
    }

    @Override
    public synchronized void reattach() {
        LOG.info("The takeover proposal is closed, so this member is released from its pledge");
        generation++;
        set(Detachment.NONE);
        enqueue();
    }

    @Override
    public synchronized Detachment detachment() {
        return detachment;
    }

    private void set(Detachment next) {
        detachment = next;
        instance.configuration().setDetached(next.active());
    }

    /// Each request has its own place in the queue, after every earlier change of the upstream.
    private void enqueue() {
        long request = generation;
        commands.later("detachment " + request, () -> apply(request));
    }

    /// Brings the marker and the server in line with a request, unless a later one has replaced it.
    private void apply(long begun) throws IOException, SQLException, InterruptedException {
        Detachment wanted;
        synchronized (this) {
            if (generation != begun) {
                return;
            }
            wanted = detachment;
        }
        if (!wanted.active()) {
            boolean _ = DurableFiles.remove(marker);
            return;
        }
        Postmaster postmaster = instance.monitor().postmaster();
        ServerStatus status = instance.monitor().status();
        if (wanted.position() != null
                || postmaster == null
                || status == null
                || !status.inRecovery()) {
            return;
        }
        boolean _ =
                DurableFiles.replace(
                        marker, "This standby has pledged to receive no WAL from its primary.\n");
        var _ = instance.configuration().write(ServerRole.STANDBY);
        Lsn position = WalReceiverStop.run(instance, postmaster);
        instance.monitor().poke();
        synchronized (this) {
            if (generation == begun) {
                set(new Detachment(true, position));
            }
        }
        wake.run();
    }
}
