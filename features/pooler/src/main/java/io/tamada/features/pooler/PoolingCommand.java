package io.tamada.features.pooler;

import io.tamada.command.ControlCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.GroupedAs;
import io.tamada.command.MemberApi;
import io.tamada.command.OutputFormat;
import io.tamada.command.PoolSizeOptions;
import io.tamada.command.WatchOptions;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterPoolingSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.platform.runtime.Deadline;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.NullNode;

/// Turns the poolers on or off, changes their sizes, and shows them.
@GroupedAs(parent = "config", name = "pooling")
@Command(
        name = "pooling",
        description = {
            "Show or configure connection pooling with PgBouncer.",
            "Changes apply to all members. Without arguments, the command shows"
                    + " the state of the poolers."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada config pooling",
            "  tamada config pooling on --max-clients 500",
            "  tamada config pooling off"
        })
final class PoolingCommand extends ControlCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final double POLL_INTERVAL_SECONDS = 0.3;

    enum PoolingSwitch {
        ON,
        OFF
    }

    @Parameters(
            arity = "0..1",
            paramLabel = "on|off",
            description = "Turn pooling on or off. Default: leave it unchanged.")
    private @Nullable PoolingSwitch wanted;

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description =
                    "Pool mode: transaction, session or statement. Default: unchanged"
                            + " (initially transaction).")
    private ClusterPoolingSettings.@Nullable PoolMode mode;

    @Mixin private PoolSizeOptions sizes = new PoolSizeOptions();

    @Option(
            names = "--reset-sessions",
            negatable = true,
            description =
                    "Reset a server connection after each transaction, so that the session state of one client never reaches another. Default: unchanged (on if the cluster has never used pooling).")
    private @Nullable Boolean resetsSessions;

    @Option(
            names = "--skip-checks",
            description = "Turn pooling on even if a member cannot run PgBouncer. Default: refuse.")
    private boolean skipsChecks;

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    /// The output for a program.
    record PoolingDocument(
            boolean enabled,
            String mode,
            int maxClients,
            int poolSize,
            int reserve,
            List<PoolerEntry> poolers) {}

    /// @param status absent if the agent does not respond, or does not support poolers.
    record PoolerEntry(String member, String pooler, @Nullable PoolStatus status) {}

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        Map<String, Object> changes = changes();
        ClusterContext place = place(store, null);
        if (resetsSessions != null) {
            changes.put("reset_sessions", resetsSessions);
        } else if (wanted == PoolingSwitch.ON && hasNeverPooled(place.view())) {
            changes.put("reset_sessions", true);
        }
        if (wanted == PoolingSwitch.ON
                && !force
                && !skipsChecks
                && !poolingOf(place.view()).enabled()) {
            checkRequirements(place);
        }
        long clients =
                wanted == PoolingSwitch.OFF
                        ? query(place).stream().mapToLong(MemberPooler::clients).sum()
                        : 0;
        if (clients > 0) {
            confirm(
                    "%d clients are using the poolers and will be disconnected. Continue?"
                            .formatted(clients),
                    "Pooling stays on");
        }
        if (!changes.isEmpty()) {
            MemberApi.MemberApiResponse answer =
                    sendToAny(
                            place,
                            place.everybody(),
                            "PATCH",
                            "/config",
                            ApiJson.text(Map.of("tamada", Map.of("pooling", changes))));
            if (!answer.isSuccess()) {
                throw new DcsOptions.CommandException(
                        1, "the configuration was not changed: " + answer.text());
            }
        }
        PoolerSettings now = poolingOf(place.refresh());
        PoolStatus.PoolState due =
                now.enabled() ? PoolStatus.PoolState.SERVING : PoolStatus.PoolState.OFF;
        Deadline deadline = Deadline.after(changes.isEmpty() ? Duration.ZERO : TIMEOUT);
        List<MemberPooler> poolers = query(place);
        while (!deadline.hasPassed() && WatchOptions.slept(POLL_INTERVAL_SECONDS)) {
            poolers = query(place);
            if (poolers.stream().allMatch(pooler -> pooler.status() == null || pooler.isIn(due))) {
                break;
            }
        }
        show(now, poolers);
        if (wanted == PoolingSwitch.ON && !poolingOf(place.view()).enabled()) {
            output.progress(this)
                    .accept(
                            "An external HAProxy needs new ports for the poolers: generate its configuration again with `tamada config haproxy --pooling`, and reload it.\n");
        }
    }

    private static PoolerSettings poolingOf(ClusterView view) {
        return PoolerSettings.of(Objects.requireNonNullElse(view.config(), ClusterConfig.DEFAULTS));
    }

    /// No application can depend on the session state of poolers that have never run.
    private static boolean hasNeverPooled(ClusterView view) {
        ClusterConfig config = view.config();
        return config != null && ApiJson.parse(config.json()).at("/tamada/pooling").isMissingNode();
    }

    private static void checkRequirements(ClusterContext place) throws DcsOptions.CommandException {
        List<String> missing =
                MemberPooler.missingRequirements(place.api(), place.view().members());
        if (!missing.isEmpty()) {
            throw new DcsOptions.CommandException(
                    1,
                    "Pooling stays off, because not every member can run the poolers.\n"
                            + String.join("\n", missing)
                            + "\nCorrect this and run the command again, or add --skip-checks to turn pooling on anyway.");
        }
    }

    private Map<String, Object> changes() throws DcsOptions.CommandException {
        Map<String, Object> changes = new TreeMap<>();
        if (wanted != null) {
            changes.put("enabled", wanted == PoolingSwitch.ON);
            // This ends the grace period that tamada shrink may have begun.
            changes.put("remove_at", NullNode.getInstance());
        }
        if (mode != null) {
            changes.put("pool_mode", mode.label());
        }
        if (sizes.poolSize != null) {
            changes.put("default_pool_size", atLeast(1, "--pool-size", sizes.poolSize));
        }
        if (sizes.maxClients != null) {
            changes.put("max_client_conn", atLeast(1, "--max-clients", sizes.maxClients));
        }
        if (sizes.reserve != null) {
            changes.put("reserve_pool_size", atLeast(0, "--reserve", sizes.reserve));
        }
        return changes;
    }

    private static int atLeast(int least, String option, int value)
            throws DcsOptions.CommandException {
        if (value < least) {
            throw DcsOptions.CommandException.usage(
                    "%s: found %d, expected %d or more".formatted(option, value, least));
        }
        return value;
    }

    private static List<MemberPooler> query(ClusterContext place) {
        return MemberPooler.query(place.api(), place.view().members());
    }

    private void show(PoolerSettings settings, List<MemberPooler> poolers)
            throws DcsOptions.CommandException {
        var document =
                new PoolingDocument(
                        settings.enabled(),
                        settings.mode().label(),
                        settings.maxClients(),
                        settings.poolSize(),
                        settings.reserve(),
                        poolers.stream()
                                .map(it ->
                                        new PoolerEntry(
                                                it.member().name().value(),
                                                it.access().label(),
                                                it.status()))
                                .toList());
        if (!settings.enabled()) {
            print(output.write(document, "Pooling is off.\n"));
            return;
        }
        String summary =
                ("Pooling is on, in %s mode: each pooler accepts %d clients, and has %d + %d"
                                + " server connections for each user and database.\n")
                        .formatted(
                                settings.mode().label(),
                                settings.maxClients(),
                                settings.poolSize(),
                                settings.reserve());
        List<List<Object>> rows = new ArrayList<>();
        StringJoiner troubles = new StringJoiner("\n");
        for (MemberPooler pooler : poolers) {
            PoolStatus status = pooler.status();
            if (status != null) {
                rows.add(
                        List.of(
                                pooler.member().name().value(),
                                pooler.access().label(),
                                status.port(),
                                status.state().name().toLowerCase(Locale.ROOT),
                                status.target(),
                                pooler.clients(),
                                status.sum(PoolStatus.WAITING),
                                status.version()));
            }
            if (!pooler.problem().isEmpty()) {
                troubles.add(pooler.name() + ": " + pooler.problem());
            }
        }
        String table =
                OutputFormat.PRETTY.write(
                        "",
                        List.of(
                                "Member",
                                "Pooler",
                                "Port",
                                "State",
                                "Points at",
                                "Clients",
                                "Waiting",
                                "PgBouncer"),
                        Set.of("Port", "Clients", "Waiting"),
                        rows,
                        false);
        print(output.write(document, summary + table));
        MemberPooler.warnings(poolers).forEach(this::warn);
        if (troubles.length() > 0) {
            throw DcsOptions.CommandException.bare(1, troubles.toString());
        }
    }
}
