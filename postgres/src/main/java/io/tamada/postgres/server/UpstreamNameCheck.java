package io.tamada.postgres.server;

import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.postgres.StandbyNames;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.slot.SlotName;
import io.tamada.core.wal.Lsn;
import io.tamada.postgres.server.Sessions.SessionKind;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whether the leader of a standby cluster can go by its own name on the cluster that it follows.
/// A member of the same name there would be taken to have what only this one has, since PostgreSQL
/// knows a synchronous standby by `application_name` alone.
///
/// The plain name is used only while the source confirms that it is safe: the source does not wait
/// for a standby of that name, and it has no slot of that name. A leftover slot is tolerated while
/// the source has no synchronous standby at all.
final class UpstreamNameCheck {

    private static final Logger LOG = LoggerFactory.getLogger(UpstreamNameCheck.class);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    /// The member of a leftover slot may return, so such a slot is checked more often.
    private static final Duration LEFTOVER_CHECK_INTERVAL = Duration.ofSeconds(1);

    private final InstanceParts instance;
    private final SourceSlots slots;
    private final NamesakeSlot namesake = new NamesakeSlot();
    private boolean leftoverSlot;
    private long askedAtNanos = System.nanoTime() - POLL_INTERVAL.toNanos();

    UpstreamNameCheck(InstanceParts instance) {
        this.instance = instance;
        this.slots = new SourceSlots(instance.sessions(), RESPONSE_TIMEOUT);
    }

    /// Checks the name, at most once per interval.
    ///
    /// @param server a server of the source cluster.
    /// @return whether the result has changed.
    boolean check(Upstream server) {
        Duration interval = leftoverSlot ? LEFTOVER_CHECK_INTERVAL : POLL_INTERVAL;
        if (System.nanoTime() - askedAtNanos < interval.toNanos()) {
            return false;
        }
        leftoverSlot = false;
        // A new name restarts the WAL receiver.
        boolean isFree =
                !RemoteSource.needsSteadyConnection(instance.configuration().slotThere())
                        && isFree(server);
        askedAtNanos = System.nanoTime();
        return instance.configuration().useOwnNameThere(isFree);
    }

    private boolean isFree(Upstream server) {
        DatabaseRole role = instance.settings().roles().replication();
        String name = instance.settings().memberName().value();
        String slot = SlotName.of(name);
        try (Connection connection =
                        instance.sessions()
                                .remote(server, role, SessionKind.REPLICATION, RESPONSE_TIMEOUT);
                Statement statement = connection.createStatement()) {
            int major = connection.getMetaData().getDatabaseMajorVersion();
            Set<String> awaited = synchronousStandbys(statement);
            if (awaited.contains(name.toLowerCase(Locale.ROOT))) {
                return false;
            }
            // A leader has a slot for each of its members, from before the member is cloned.
            Lsn position =
                    slot.equals(instance.configuration().slotThere())
                            ? null
                            : slots.position(server, role, major, statement, slot);
            if (position == null) {
                namesake.dropped();
                return true;
            }
            leftoverSlot = namesake.isLeftover(position, flushed(statement)) && awaited.isEmpty();
            return leftoverSlot;
        } catch (SQLException failure) {
            LOG.debug(
                    "Cannot read the standby names and replication slots of {}: {}",
                    server,
                    failure.getMessage());
            return false;
        }
    }

    private static Set<String> synchronousStandbys(Statement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery("SHOW synchronous_standby_names")) {
            return row.next() ? Set.copyOf(StandbyNames.parse(row.getString(1)).names()) : Set.of();
        }
    }

    private static Lsn flushed(Statement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery("IDENTIFY_SYSTEM")) {
            return row.next() ? Lsn.parse(row.getString("xlogpos")) : Lsn.ZERO;
        }
    }
}
