package io.tamada.features.clusters.changeover;

import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.NodeAccess;
import io.tamada.features.logical.CopyProgress;
import io.tamada.features.logical.DatabasePair;
import io.tamada.features.logical.DdlBlock;
import io.tamada.features.logical.ExtensionCopy;
import io.tamada.features.logical.RowReplication;
import io.tamada.features.operations.model.StepMove;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// A real cluster of a changeover, with one session on its primary.

final class ServerParty implements ChangeoverSite.ChangeoverParty, AutoCloseable {

    private static final String SEAL = "sealed under lock ";

    private final HostMachine host;
    private final String name;
    private @Nullable SqlSession primary;

    ServerParty(HostMachine host, String name) {
        this.host = host;
        this.name = name;
    }

    ChangeoverCluster cluster() throws IOException {
        return ChangeoverCluster.of(host, name);
    }

    SqlSession primary() throws IOException, SqlFailure {
        if (primary == null) {
            primary = cluster().connect();
        }
        return primary;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public ChangeoverSettings settings() throws IOException {
        return cluster().settings();
    }

    @Override
    public List<String> servers() throws IOException {
        return cluster().servers();
    }

    @Override
    public void configure(
            @Nullable String source, @Nullable String target, @Nullable List<String> servers)
            throws IOException {
        cluster().node().patchConfig(ChangeoverCluster.patch(source, target, servers));
    }

    @Override
    public void release(@Nullable String source) throws IOException {
        NodeAccess node = cluster().node();
        ObjectNode patch = ChangeoverParameters.release(node.config());
        patch.setAll(ChangeoverCluster.patch(source, null, null));
        node.patchConfig(patch);
    }

    @Override
    public String timeline() throws IOException, SqlFailure {
        return primary()
                .row("SELECT left(pg_walfile_name(pg_current_wal_insert_lsn()), 8)")
                .text(1);
    }

    @Override
    public @Nullable String lock() throws IOException, SqlFailure {
        return LoginLock.find(primary());
    }

    @Override
    public String shutOut() throws IOException, SqlFailure {
        return new LoginLock(cluster()).close(primary());
    }

    @Override
    public void letIn() throws IOException, SqlFailure {
        LoginLock.open(primary());
    }

    @Override
    public void endSessions() throws IOException, SqlFailure, InterruptedException {
        new LoginLock(cluster()).endSessions(primary());
    }

    @Override
    public void endSessionsOnStandbys() throws IOException, InterruptedException {
        new LoginLock(cluster()).endSessionsOnStandbys();
    }

    @Override
    public void awaitStandbys() throws IOException, SqlFailure, InterruptedException {
        new LoginLock(cluster()).awaitStandbys(primary());
    }

    @Override
    public void seal(String lock) throws IOException, SqlFailure {
        // In synchronous mode, this commit waits until a standby has everything that precedes it.
        primary().execute("SET synchronous_commit = on");
        CopyProgress.CHANGEOVER.record(primary(), SEAL + lock);
    }

    @Override
    public List<String> seals() throws IOException, SqlFailure {
        return CopyProgress.CHANGEOVER.startingWith(primary(), SEAL);
    }

    @Override
    public void transferCatalog(String from, String to) throws IOException {
        cluster().transferCatalog(host, from, to, /* forget= */ false);
    }

    @Override
    public StepMove endPublications() throws IOException, SqlFailure {
        ChangeoverCluster old = cluster();
        List<String> databases = ChangeoverCluster.databases(primary());
        boolean hasRemains = !primary().rows("SELECT FROM " + RowReplication.SLOTS).isEmpty();
        for (String database : databases) {
            try (SqlSession session = old.connect(database)) {
                hasRemains |= DdlBlock.isInPlace(session);
            }
        }
        if (!hasRemains) {
            return StepMove.done("The slots and the publications are gone.");
        }
        return StepMove.execute(
                "Dropping the slots and the publications.",
                () -> {
                    RowReplication.dropSlots(primary(), "true");
                    for (String database : databases) {
                        try (SqlSession session = old.connect(database)) {
                            if (DdlBlock.isInPlace(session)) {
                                ChangeoverGrant.revokeRecorded(session, database);
                                DdlBlock.remove(session);
                            }
                        }
                    }
                });
    }

    @Override
    public StepMove endSubscriptions() throws IOException, SqlFailure {
        List<String> databases = RowReplication.subscribedDatabases(primary());
        if (databases.isEmpty()) {
            return StepMove.done("The subscriptions are gone.");
        }
        return StepMove.execute(
                "Updating the extensions, and dropping the subscriptions.",
                () -> {
                    for (String database : databases) {
                        try (SqlSession session = cluster().connect(database)) {
                            ExtensionCopy.update(session);
                            RowReplication.end(session);
                        }
                    }
                });
    }

    @Override
    public void close() {
        DatabasePair.discard(primary);
        primary = null;
    }
}
