package io.tamada.cli.unmanage;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.postgres.config.AgentHbaLine;
import io.tamada.postgres.config.BlockingHba;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// What the server reports while the agent still manages it.
///
/// @param settings the values in its configuration files, by their names in lower case.
/// @param defaults the built-in values of its parameters.
/// @param onCommandLine the parameters for which the agent overrides `ALTER SYSTEM`.
/// @param rules the lines of `pg_hba.conf`.
/// @param needsAgentLine whether the superuser can log in only with the agent's own line.
/// @param environment the variables of the postmaster that its commands may need.
@RecordBuilder
record ManagedServer(
        Map<String, String> settings,
        Map<String, String> defaults,
        Set<String> onCommandLine,
        List<ServerSlot> slots,
        List<AccessLine> rules,
        boolean needsAgentLine,
        SortedMap<String, String> environment)
        implements ManagedServerBuilder.With {

    record ServerSlot(String name, boolean isPhysical, boolean isActive) {}

    /// @param address with its netmask, as in `0.0.0.0/0.0.0.0`, or a keyword or a host name.
    /// @param method `cert` also for another method that requires a client certificate.
    record AccessLine(String type, String databases, String users, String address, String method) {}

    static ManagedServer read(SqlSession sql, SortedMap<String, String> environment)
            throws SqlFailure {
        Map<String, String> settings = new TreeMap<>();
        sql.rows(
                        "SELECT lower(name), setting FROM pg_file_settings WHERE setting IS NOT NULL ORDER BY seqno")
                .forEach(row -> settings.put(row.text(1), row.text(2)));
        Map<String, String> defaults = new TreeMap<>();
        sql.rows("SELECT lower(name), coalesce(boot_val, '') FROM pg_settings")
                .forEach(row -> defaults.put(row.text(1), row.text(2)));
        return new ManagedServer(
                settings,
                defaults,
                Set.copyOf(
                        sql.column("SELECT name FROM pg_settings WHERE source = 'command line'")),
                sql
                        .rows(
                                "SELECT slot_name, slot_type = 'physical', active FROM pg_replication_slots WHERE NOT temporary ORDER BY 1")
                        .stream()
                        .map(row -> new ServerSlot(row.text(1), row.isTrue(2), row.isTrue(3)))
                        .toList(),
                sql
                        .rows(
                                """
                                SELECT type, array_to_string(database, ','), array_to_string(user_name, ','),
                                       concat_ws('/', address, netmask),
                                       CASE WHEN array_to_string(options, ',') ~ 'clientcert=' THEN 'cert' ELSE auth_method END
                                FROM pg_hba_file_rules WHERE error IS NULL\
                                """)
                        .stream()
                        .map(row ->
                                new AccessLine(
                                        row.text(1),
                                        row.text(2),
                                        row.text(3),
                                        row.text(4),
                                        row.text(5)))
                        .toList(),
                AgentHbaLine.ADDRESS.equals(sql.value("SELECT host(inet_client_addr())")),
                environment);
    }

    String setting(String name) {
        return settings.getOrDefault(name, defaults.getOrDefault(name, ""));
    }

    /// Whether the agent keeps the clients out until a synchronous standby has all commits.
    boolean blocksClients() {
        return rules.stream().anyMatch(it -> BlockingHba.isMarker(it.databases(), it.users()));
    }

    /// Omits the settings and the variables, which can contain passwords.
    @Override
    public String toString() {
        return "ManagedServer" + slots;
    }
}
