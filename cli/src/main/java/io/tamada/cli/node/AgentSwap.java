package io.tamada.cli.node;

import io.tamada.agent.run.SingleAgentCheck;
import io.tamada.agent.run.StandInMark;
import io.tamada.agent.run.Version;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.MemberApi;
import io.tamada.command.WatchOptions;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.loop.AgentRestart;
import io.tamada.core.member.Member;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.tls.TlsFileException;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.health.FeatureHealthChecks;
import io.tamada.rest.health.HealthCheck;
import io.tamada.rest.http.HealthCheckStandIn;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Replaces the agent with a new process while PostgreSQL keeps running.
///
/// An agent that is older than this command is killed immediately by SIGUSR1, so the preconditions
/// are also checked here, before the signal is sent.
final class AgentSwap {

    /// A leader with more time than this has no lease that could expire during the restart.
    private static final long PINNED_LOCK_SECONDS = Duration.ofDays(365).toSeconds();

    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);

    /// A new agent that is older than this command needs exclusive use of the port, and must get it
    /// before the guard's deadline.
    private static final Duration START_TIMEOUT = Duration.ofSeconds(20);

    /// This is shorter than the remaining lease, so that no other member can become the leader
    /// while the stand-in answers `/primary`.
    private static final Duration STAND_IN_DURATION = AgentRestart.AMPLE;

    private static final double POLL_INTERVAL_SECONDS = 0.02;

    private final AgentSettings settings;
    private final DcsSettings store;
    private final ProcessHandle agent;
    private final MemberApi api;
    private final Member self;
    private final Path data;
    private final StandInMark mark;

    AgentSwap(AgentSettings settings, DcsSettings store, ProcessHandle agent)
            throws CommandException {
        this.settings = settings;
        this.store = store;
        this.agent = agent;
        this.api = new MemberApi(store);
        this.self = MemberApi.of(settings);
        this.data = settings.postgresql().dataDirectory();
        this.mark = StandInMark.of(data);
    }

    /// @return the time from the signal to the first response of the new agent.
    Duration run() throws CommandException, IOException {
        MemberApi.MemberApiResponse health = api.get(self, healthPath());
        if (!health.isSuccess()) {
            throw new CommandException(
                    1,
                    health.status() == 0
                            ? "the agent is not responding: " + health.text()
                            : settings.tamada().witness()
                                    ? "etcd is unreachable"
                                    : "PostgreSQL is not running on this node; run `tamada why` to see"
                                            + " what the agent is doing");
        }
        try (FileChannel taken = mark.take()) {
            if (taken == null) {
                throw new CommandException(1, "another restart of this agent is in progress");
            }
            LongerLease lease = new LongerLease(store, settings.scope());
            return api.get(self, "/leader").isSuccess() ? swapLeader(lease) : swap();
        }
    }

    private String healthPath() {
        return settings.tamada().witness() ? "/readiness" : "/health";
    }

    private Duration swapLeader(LongerLease lease) throws CommandException, IOException {
        if (metric("tamada_lease_remaining_seconds") > PINNED_LOCK_SECONDS) {
            return swap();
        }
        if (metric("patroni_primary") == 1
                && Stream.of("tamada_guard_armed", "tamada_watchdog_armed", "patroni_is_paused")
                        .allMatch(name -> metric(name) == 0)) {
            throw new CommandException(
                    1,
                    "neither the guard nor a watchdog would fence this primary if the"
                            + " new agent failed to start; switch over first");
        }
        Thread onInterrupt = new Thread(() -> closeAtExit(lease));
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        try (lease) {
            lease.begin();
            await(
                    "the leader has not renewed its lease",
                    () -> lease.isEffective(metric("tamada_lease_remaining_seconds")));
            return swap();
        } finally {
            Runtime.getRuntime().removeShutdownHook(onInterrupt);
        }
    }

    private static void closeAtExit(LongerLease lease) {
        try {
            lease.close();
        } catch (CommandException failure) {
            System.err.println(failure.getMessage());
        }
    }

    private Duration swap() throws CommandException, IOException {
        long postmaster = PostmasterPid.holder(data);
        long signalled;
        try (HealthCheckStandIn standIn = standIn()) {
            signalled = System.nanoTime();
            PosixKill.signal(agent.pid(), PosixKill.SIGUSR1);
            while (isNeeded(since(signalled)) && WatchOptions.slept(POLL_INTERVAL_SECONDS)) {
                standIn.listen();
            }
        }
        if (agent.isAlive()) {
            throw new CommandException(1, "the agent did not exit; see its log for the reason");
        }
        await(
                "the agent has exited, but the new agent is not responding; see its"
                        + " log for the reason",
                () -> api.get(self, healthPath()).isSuccess());
        if (PostmasterPid.holder(data) != postmaster) {
            throw new CommandException(
                    1, "the new agent started too late, and has restarted PostgreSQL");
        }
        return since(signalled);
    }

    private boolean isNeeded(Duration waited) throws IOException {
        Duration limit = EXIT_TIMEOUT;
        if (!agent.isAlive()) {
            limit =
                    SingleAgentCheck.find(InstanceSettings.stateDirectoryOf(data)) == null
                            ? START_TIMEOUT
                            : STAND_IN_DURATION;
        }
        return !mark.isRemoved() && waited.compareTo(limit) < 0;
    }

    private HealthCheckStandIn standIn() throws CommandException {
        Set<HealthCheck> healthy = EnumSet.allOf(HealthCheck.class);
        healthy.removeIf(check ->
                !api.get(self, "/" + check.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                        .isSuccess());
        Set<String> featurePaths = new HashSet<>(FeatureHealthChecks.PATHS);
        featurePaths.removeIf(path -> !api.get(self, path).isSuccess());
        try {
            HealthCheckStandIn standIn =
                    new HealthCheckStandIn(
                            SettingsMapping.rest(settings, Version.text()), healthy, featurePaths);
            String url =
                    "%s://127.0.0.1:%d"
                            .formatted(
                                    settings.rest().tls() == null ? "http" : "https",
                                    standIn.warmUp());
            var _ = api.get(Member.at(self.name(), url), "/health");
            return standIn;
        } catch (TlsFileException unusable) {
            throw CommandException.usage("restapi: " + unusable.getMessage());
        }
    }

    /// Returns zero if the agent does not report the metric.
    private double metric(String name) {
        return api.get(self, "/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .findFirst()
                .orElse(0);
    }

    private static void await(String otherwise, BooleanSupplier holds) throws CommandException {
        long began = System.nanoTime();
        while (!holds.getAsBoolean()) {
            if (since(began).compareTo(TIMEOUT) > 0
                    || !WatchOptions.slept(5 * POLL_INTERVAL_SECONDS)) {
                throw new CommandException(1, otherwise);
            }
        }
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
