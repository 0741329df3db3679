package io.tamada.features.backup.diverged;

import io.tamada.core.cluster.EventKind;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.backup.changes.LiveNames;
import io.tamada.features.backup.changes.PrimaryNames;
import io.tamada.features.backup.changes.PrimaryNames.PrimaryConnector;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.runtime.Waker;
import io.tamada.postgres.diverged.KeptWal;
import io.tamada.postgres.diverged.KeptWalStore;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Examines the diverged WAL of this member in the background, records an event about it, and
/// removes it when it exceeds a limit. A member that has never kept any starts no thread for this.
public final class DivergedWalWatch {

    private static final Logger LOG = LoggerFactory.getLogger(DivergedWalWatch.class);

    private static final Duration MAX_SLEEP = Duration.ofMinutes(1);
    private static final Duration SPACE_INTERVAL = Duration.ofMillis(250);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    /// WAL is read once, and a second time if only the local server can supply missing names.
    private record ReadAttempt(KeptWal kept, boolean hasLocalServer) {}

    private final FeatureContext context;
    private final Waker waker = new Waker();
    private final Set<ReadAttempt> attempts = new HashSet<>();

    /// The key is the name of the WAL. On a full disk, this is the only copy.
    private final Map<String, WalContents> contents = new ConcurrentHashMap<>();

    private @Nullable ServerTask observedTask;
    private boolean hasThread;

    public DivergedWalWatch(FeatureContext context) {
        this.context = context;
    }

    private KeptWalStore store() {
        return new KeptWalStore(context.stateDirectory());
    }

    /// Whether this member has kept diverged WAL since the agent started.
    public boolean isWatching() {
        return hasThread;
    }

    /// Only a task of the server adds WAL, so the directory is sought only when the task changes.
    public void observe(Snapshot snapshot) {
        ServerTask task = snapshot.postgres().task();
        if (!hasThread && !task.equals(observedTask) && store().exists()) {
            hasThread = true;
            context.threads()
                    .repeat(
                            "diverged-wal",
                            Duration.ZERO,
                            () -> {
                                boolean _ = waker.sleep(MAX_SLEEP);
                                tick();
                            });
            context.threads().repeat("diverged-wal-space", SPACE_INTERVAL, this::checkFreeSpace);
        }
        observedTask = task;
        waker.wake();
    }

    List<KeptWal> kept() throws IOException {
        return store().list();
    }

    TimelineHistory clusterHistory() {
        return context.cluster().lastView().history();
    }

    /// Returns null until the WAL has been read.
    @Nullable WalContents contentsOf(KeptWal kept) {
        return contents.get(kept.name());
    }

    private void tick() throws IOException {
        Snapshot snapshot = context.snapshot();
        // Without etcd, the limits may be the defaults instead of the cluster's.
        if (snapshot == null || snapshot.view() == null || snapshot.storeFailure() != null) {
            for (KeptWal kept : kept()) {
                var _ = recall(kept);
            }
            return;
        }
        List<KeptWal> all = kept();
        List<String> names = all.stream().map(KeptWal::name).toList();
        contents.keySet().retainAll(names);
        attempts.removeIf(it -> !names.contains(it.kept().name()));
        try {
            for (KeptWal kept : all) {
                examine(kept, snapshot.postgres().status() != null);
            }
        } finally {
            store().enforce(snapshot.config().divergedWal(), Instant.now());
        }
    }

    /// This has its own thread, because it must not wait for WAL to be read. It does not need etcd,
    /// which may be failing on the same disk.
    private void checkFreeSpace() throws IOException {
        Snapshot snapshot = context.snapshot();
        // A clone watches the space itself, and gives up less valuable files first.
        if (snapshot != null
                && snapshot.postgres().directory() instanceof DataDirectory.Ready
                && !(snapshot.postgres().task() instanceof ServerTask.Running running
                        && running.kind() == ServerTask.TaskKind.CLONE)) {
            store().releaseIfDiskIsFull();
        }
    }

    private @Nullable WalContents recall(KeptWal kept) throws IOException {
        WalContents known = contents.get(kept.name());
        known = known == null ? WalContents.storedFor(kept) : known;
        if (known != null) {
            contents.put(kept.name(), known);
        }
        return known;
    }

    private void examine(KeptWal kept, boolean hasLocalServer) throws IOException {
        WalContents known = recall(kept);
        boolean isFinal =
                known != null
                        && known.describes(kept)
                        && (known.commits().hasAllNames() || !hasLocalServer || kept.bytes() == 0);
        if (isFinal || !attempts.add(new ReadAttempt(kept, hasLocalServer))) {
            return;
        }
        WalContents read;
        try {
            read = KeptWalReader.read(kept, names(hasLocalServer));
        } catch (NoSuchFileException released) {
            return;
        }
        if (!store().isCurrent(kept)) {
            // Segments may have been removed for space meanwhile. The new state is read next.
            return;
        } else if (read.isHarmless()) {
            store().remove(kept, "it has no committed change");
            return;
        } else if (known != null && known.describes(kept) && !read.hasSameLossAs(known)) {
            // The files were damaged or removed after they had been counted.
            return;
        }
        contents.put(kept.name(), read);
        if (known == null || !read.hasSameLossAs(known)) {
            announce(kept, read);
        }
        try {
            read.storeFor(kept);
        } catch (IOException failure) {
            LOG.warn("Cannot store the contents of diverged WAL: {}", FileFailure.text(failure));
        }
    }

    private void announce(KeptWal kept, WalContents read) {
        String member = context.cluster().name();
        String text = LossText.ofEvent(member, kept, read);
        LOG.warn("{}", text);
        context.cluster().record(EventKind.WAL_DIVERGED, member, text, "");
    }

    /// Tests the connection once, so that not every lookup waits for an unreachable server.
    private LiveNames names(boolean hasLocalServer) {
        PrimaryConnector connector = hasLocalServer ? connector(null) : leaderConnector();
        if (connector == null) {
            return LiveNames.NONE;
        }
        try (SqlSession _ = connector.connect(null)) {
            return new PrimaryNames(connector);
        } catch (SqlFailure _) {
            return LiveNames.NONE;
        }
    }

    private @Nullable PrimaryConnector leaderConnector() {
        Member leader = context.cluster().lastView().leaderMember();
        Upstream server = leader == null ? null : Upstream.ofConnUrl(leader.connUrl());
        return server == null ? null : connector(server);
    }

    /// @param server null for the local server.
    private PrimaryConnector connector(@Nullable Upstream server) {
        Sessions sessions = context.server().sessions();
        DatabaseRole role = context.server().settings().roles().superuser();
        if (server == null) {
            return database ->
                    database == null
                            ? SqlSession.local(sessions, role, QUERY_TIMEOUT)
                            : SqlSession.local(sessions, role, QUERY_TIMEOUT, database);
        }
        return database ->
                database == null
                        ? SqlSession.remote(sessions, server, role, QUERY_TIMEOUT)
                        : SqlSession.remote(sessions, server, role, QUERY_TIMEOUT, database);
    }
}
