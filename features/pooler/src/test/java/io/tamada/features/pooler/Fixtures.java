package io.tamada.features.pooler;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterPoolingSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.time.Monotonic;
import io.tamada.postgres.pooler.ClientRules;
import io.tamada.postgres.pooler.ConnectionSlots;
import io.tamada.postgres.pooler.HbaRule;
import io.tamada.postgres.pooler.PgBouncerRelease;
import io.tamada.postgres.pooler.PooledServer;
import io.tamada.postgres.pooler.PoolerRole;
import io.tamada.postgres.settings.InstanceSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Values that the tests of this package share.
final class Fixtures {

    static final ClusterPoolingSettings SETTINGS = ClusterPoolingSettings.OFF.withEnabled(true);

    static final PoolerSettings DEFAULT_SIZES = withDefaultSizes(SETTINGS);

    /// PostgreSQL's defaults.
    static final ConnectionSlots SLOTS = new ConnectionSlots(100, 3);

    private Fixtures() {}

    static final class ManualClock implements TimeSource {
        private Monotonic now = new Monotonic(0);

        void advance(Duration time) {
            now = now.plus(time);
        }

        @Override
        public Monotonic now() {
            return now;
        }
    }

    static ClientRules accepting(String user) {
        return ClientRules.of(
                List.of(new HbaRule("host", "all", user, "10.0.0.0", "255.0.0.0", "md5")),
                Map.of());
    }

    private static PoolerSettings withDefaultSizes(ClusterPoolingSettings settings) {
        return PoolerSettings.of(ClusterConfig.DEFAULTS.withPooling(settings));
    }

    static PoolerConfig config(int release) {
        return config(new PgBouncerRelease(Path.of("pgbouncer"), release), SETTINGS);
    }

    static PoolerConfig config(PgBouncerRelease release, ClusterPoolingSettings settings) {
        return config(release, withDefaultSizes(settings));
    }

    static PoolerConfig config(PgBouncerRelease release, PoolerSettings settings) {
        return new PoolerConfig(
                release,
                settings,
                List.of("127.0.0.1"),
                InstanceSettings.DatabaseRole.of(PoolerRole.NAME, "secret"),
                new PooledServer.ServerAccess(accepting("all"), "postgres", null, SLOTS),
                null,
                List.of(),
                false);
    }

    /// Returns a configuration for servers whose rules depend on their roles.
    static PoolerConfig byRole(PoolerConfig config, ClientRules local) {
        return new PoolerConfig(
                config.release(),
                config.settings(),
                config.listen(),
                config.role(),
                new PooledServer.ServerAccess(local, "postgres", null, SLOTS),
                null,
                List.of(),
                true);
    }

    static PoolRoute route(boolean forWriters, boolean writable) {
        return new PoolRoute(
                new PoolTarget(new MemberName("a"), new Upstream("127.0.0.1", 5432), forWriters),
                writable,
                null,
                CancelPeers.NONE);
    }

    /// A streaming standby whose host has the member's name.
    static Member member(String name) {
        return Member.at(new MemberName(name), "http://" + name + ":8008/patroni")
                .withConnUrl("postgres://" + name + ":5432/postgres")
                .withProxyUrl("postgres://" + name + ":6432/postgres")
                .withIdentity(name)
                .withState(MemberState.RUNNING)
                .withRole(MemberRole.REPLICA)
                .withReplicationState(Member.STREAMING);
    }

    static ClusterView cluster(String leader, String... standbys) {
        return ClusterView.EMPTY
                .withLeader(new LeaderKey(new MemberName(leader), 1, 1, 1))
                .withMembers(
                        Stream.concat(
                                        Stream.of(member(leader).withRole(MemberRole.PRIMARY)),
                                        Stream.of(standbys).map(Fixtures::member))
                                .toList());
    }

    /// A pool whose clients all want a connection.
    static PoolUsage busy(String database, int clients, int connections) {
        return new PoolUsage(
                database, "app", clients, clients - connections, connections, connections, 0, 0, 0);
    }

    static PoolUsage idle(String database, int clients, int connections) {
        return new PoolUsage(database, "app", clients, 0, 0, connections, 0, 0, 0);
    }
}
