package io.tamada.postgres.config;

import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.core.cluster.ClusterConfig.TuningSettings;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.json.Json;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.tuning.NodeResources;
import io.tamada.postgres.tuning.ResourceProbe;
import io.tamada.postgres.tuning.SizingRule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/// Provides the tuned parameters for the configuration file of a server.
///
/// The node is measured when the server starts and when `tamada.tuning` changes. The measurement is
/// saved, so that neither a failover nor a restart of the agent resizes a running server.
public final class ServerTuning {

    private static final Logger LOG = LoggerFactory.getLogger(ServerTuning.class);

    /// @param settings those with which the node was measured.
    public record Measurement(TuningSettings settings, NodeResources resources) {}

    /// @param leading the parameters that precede the included file, which can override them.
    /// @param trailing those that follow it, because they replace a line of initdb.
    public record TunedParameters(
            SortedMap<String, String> leading, SortedMap<String, String> trailing) {

        public static final TunedParameters NONE =
                new TunedParameters(new TreeMap<>(), new TreeMap<>());
    }

    private final InstanceSettings instance;
    private @Nullable Measurement measurement;
    private volatile boolean isDue;

    public ServerTuning(InstanceSettings instance) {
        this.instance = instance;
    }

    /// Measures the node as it is now, and changes nothing.
    public NodeResources measure(TuningSettings settings) throws IOException {
        return new ResourceProbe(Path.of("/"), instance.dataDirectory())
                .measure(settings.memoryMb());
    }

    /// Returns the measurement for which the server is tuned; null if there is none.
    public @Nullable Measurement saved() {
        try {
            return Json.MAPPER.readValue(file().toFile(), Measurement.class);
        } catch (JacksonException absentOrDamaged) {
            return null;
        }
    }

    /// Makes the next call of [#parameters] measure the node again.
    public void expire() {
        isDue = true;
    }

    /// @param effective the dynamic configuration, merged with the node's file.
    public synchronized TunedParameters parameters(PostgresSection effective) throws IOException {
        if (!effective.tuning().enabled()) {
            expire();
            return TunedParameters.NONE;
        }
        UserParameters own = UserParameters.read(instance, effective);
        var tuned = new TunedParameters(new TreeMap<>(), new TreeMap<>());
        for (var parameter :
                SizingRule.of(resources(effective.tuning()), own.values()).parameters()) {
            String name = parameter.name();
            if (!own.configured().containsKey(name)) {
                boolean replaces =
                        UserParameters.OF_INITDB.containsKey(name)
                                && !own.included().containsKey(name);
                Map<String, String> part = replaces ? tuned.trailing() : tuned.leading();
                part.put(name, parameter.value());
            }
        }
        return tuned;
    }

    private NodeResources resources(TuningSettings settings) throws IOException {
        Measurement known = measurement == null ? saved() : measurement;
        if (isDue || known == null || !settings.equals(known.settings())) {
            known = new Measurement(settings, measure(settings));
            isDue = false;
            LOG.info(
                    "Tuning PostgreSQL for {} MB of memory ({}) and {} processors",
                    known.resources().memoryMb(),
                    known.resources().memorySource(),
                    known.resources().processors());
            try {
                var _ = DurableFiles.replace(file(), Json.MAPPER.writeValueAsString(known));
            } catch (IOException | JacksonException failure) {
                // A full disk must not prevent a start.
                LOG.debug("{} could not be saved: {}", file(), failure.toString());
            }
        }
        measurement = known;
        return known.resources();
    }

    private Path file() {
        return instance.stateDirectory().resolve("tuning.json");
    }
}
