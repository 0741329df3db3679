package io.tamada.features.maintenance;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.operations.OperationsFeature;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports a server that runs replaced binaries, and runs the maintenance window.
final class MaintenanceFeature implements Feature {

    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceFeature.class);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);
    private static final String SUBJECT = "binaries";
    private static final int MAX_NAMED_FILES = 3;

    private final FeatureContext context;
    private final BinariesWatch binaries;

    MaintenanceFeature(FeatureContext context) {
        this.context = context;
        this.binaries = new BinariesWatch(context);
    }

    @Override
    public void start() {
        var scheduler =
                new WindowScheduler(
                        context.cluster(),
                        () -> operations().list(),
                        parameters ->
                                operations()
                                        .submit(
                                                "rolling-restart",
                                                parameters,
                                                WindowScheduler.ACTOR));
        context.threads()
                .repeat(
                        "maintenance",
                        CHECK_INTERVAL,
                        () -> {
                            binaries.check();
                            try {
                                scheduler.tick(window(), Instant.now());
                            } catch (UnavailableException | ProblemException failure) {
                                LOG.debug(
                                        "The maintenance window is checked again later: {}",
                                        failure.getMessage());
                            }
                        });
    }

    private OperationsFeature operations() {
        return context.features().get(OperationsFeature.class);
    }

    private @Nullable MaintenanceWindow window() {
        return MaintenanceWindow.of(context.clusterConfig());
    }

    ServerBinaries ownBinaries() {
        return binaries.check();
    }

    MaintenanceStatus clusterStatus() {
        ClusterAccess cluster = context.cluster();
        var members =
                cluster.members()
                        .collect(
                                cluster.lastView().members(),
                                ServerBinaries.PATH,
                                ServerBinaries.class);
        MaintenanceWindow window = window();
        WindowRun last;
        try {
            last = WindowScheduler.record(cluster).find();
        } catch (UnavailableException _) {
            last = null;
        }
        return new MaintenanceStatus(
                List.copyOf(members.values()),
                window == null ? null : MaintenanceStatus.WindowSchedule.of(window, Instant.now()),
                last);
    }

    @Override
    public void bindMetrics(MeterRegistry registry) {
        Gauge.builder(
                        "tamada.postgres.binaries.replaced",
                        () -> {
                            ServerBinaries latest = binaries.latest();
                            return latest != null && latest.needsRestart() ? 1 : 0;
                        })
                .description(
                        "1 if the server still runs a program or a library that a package update has replaced.")
                .register(registry);
    }

    @Override
    public void check(Diagnosis diagnosis) {
        ServerBinaries latest = binaries.latest();
        if (latest != null) {
            diagnose(latest, window(), Instant.now(), diagnosis);
        }
    }

    private static void diagnose(
            ServerBinaries server,
            @Nullable MaintenanceWindow window,
            Instant now,
            Diagnosis diagnosis) {
        if (server.problem() != null) {
            diagnosis.warn(
                    SUBJECT,
                    "replaced binaries are not detected, because " + server.problem(),
                    "run the agent as the same user and group as PostgreSQL");
        }
        if (!server.needsRestart()) {
            return;
        }
        List<String> files = server.replacedFiles();
        int named = Math.min(files.size(), MAX_NAMED_FILES);
        String text =
                "PostgreSQL still runs replaced files (%s%s)"
                        .formatted(
                                String.join(", ", files.subList(0, named)),
                                files.size() > named
                                        ? " and %d more".formatted(files.size() - named)
                                        : "");
        String remedy = "run tamada restart --rolling --member " + server.member();
        if (server.collationChange() != null) {
            diagnosis.warn(
                    SUBJECT,
                    "%s, and a restart may change the order of text, because %s"
                            .formatted(text, server.collationChange()),
                    "update all nodes, run tamada restart --rolling, and then rebuild the indexes on text with REINDEX in each database");
        } else {
            diagnosis.warn(
                    SUBJECT,
                    text,
                    window == null || window.isOpen(now)
                            ? remedy
                            : "%s, or wait for the maintenance window at %s"
                                    .formatted(remedy, window.start(now)));
        }
    }
}
