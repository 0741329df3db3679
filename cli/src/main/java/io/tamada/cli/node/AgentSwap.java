package io.tamada.cli.node;

import io.tamada.agent.run.SingleAgentCheck;
import io.tamada.agent.run.StandInMark;
import io.tamada.agent.run.Version;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.ExitCodes;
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

/// The steps from one agent to the next under a running server.
///
/// An agent that is older than this command dies of SIGUSR1 on the spot. So what has to hold is
/// asked here as well, before the signal.
final class AgentSwap {

    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);

    /// A successor that is older than this command wants the port for itself, and has to get it
    /// before the guard's deadline.
    private static final Duration START_TIMEOUT = Duration.ofSeconds(20);

    /// Less than is left of the lease, so that nobody else can lead while `/primary` is answered.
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

    /// @return how long it took from the signal to the successor's first answer.
    Duration run() throws CommandException, IOException {
        MemberApi.MemberApiResponse health = api.get(self, "/health");
        if (!health.isSuccess()) {
            throw new CommandException(
                    1,
                    health.status() == 0
                            ? "the agent does not answer: " + health.text()
                            : "PostgreSQL does not run here just now; `tamada why` says what the agent does");
        }
        try (FileChannel taken = mark.take()) {
            if (taken == null) {
                throw new CommandException(1, "another restart of this agent is under way");
            }
            LongerLease lease = new LongerLease(store, settings.scope());
            return api.get(self, "/leader").isSuccess() ? swapLeader(lease) : swap();
        }
    }

    private Duration swapLeader(LongerLease lease) throws CommandException, IOException {
        if (metric("patroni_primary") == 1
                && Stream.of("tamada_guard_armed", "tamada_watchdog_armed", "patroni_is_paused")
                        .allMatch(name -> metric(name) == 0)) {
            throw new CommandException(
                    1,
                    "neither guard nor watchdog would end this primary if no agent came back; switch over first");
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
            throw new CommandException(1, "the agent goes on; its log says why");
        }
        await(
                "the agent has ended, and no successor answers; the log says why",
                () -> api.get(self, "/health").isSuccess());
        if (PostmasterPid.holder(data) != postmaster) {
            throw new CommandException(
                    1, "the successor came too late, and has restarted PostgreSQL");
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
        healthy.removeIf(
                check ->
                        !api.get(
                                        self,
                                        "/"
                                                + check.name()
                                                        .toLowerCase(Locale.ROOT)
                                                        .replace('_', '-'))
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
            throw new CommandException(
                    ExitCodes.BAD_CONFIGURATION, "restapi: " + unusable.getMessage());
        }
    }

    /// Zero where the agent does not tell.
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
