package io.tamada.config.mapping;

import io.tamada.config.AgentSettings;
import io.tamada.config.DynamicPostgresql;
import io.tamada.config.UnsupportedSetting;
import io.tamada.core.cluster.ClusterConfig;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The currently effective settings: those of the file, with the dynamic configuration supplying
/// the values that the file omits.
public final class EffectiveSettings implements Supplier<AgentSettings> {

    private static final Logger LOG = LoggerFactory.getLogger(EffectiveSettings.class);

    private AgentSettings file;
    private String json = "";
    private DynamicPostgresql dynamic = DynamicPostgresql.NOTHING;
    private volatile AgentSettings effective;

    public EffectiveSettings(AgentSettings file) {
        this.file = file;
        this.effective = file;
    }

    @Override
    public AgentSettings get() {
        return effective;
    }

    public synchronized void reloaded(AgentSettings next) {
        file = next;
        effective = file.over(dynamic);
    }

    /// Applies the file's overrides to a dynamic configuration, and updates the effective settings.
    public synchronized ClusterConfig over(ClusterConfig config) {
        if (!config.json().equals(json)) {
            json = config.json();
            dynamic = DynamicPostgresql.of(json);
            effective = file.over(dynamic);
            dynamic.warnings().forEach(doubt -> LOG.warn("dynamic configuration: {}", doubt));
            dynamic.unsupported().forEach(error -> LOG.error("dynamic configuration: {}", error));
        }
        var tuning = config.postgres().tuning().within(file.tamada().tuningMemoryMb());
        return config.withPostgres(
                        effective
                                .postgresql()
                                .over(config.postgres(), config.remote())
                                .withTuning(tuning))
                .withUnsupported(unsupported());
    }

    /// The messages about the file are preferred, because they name the line.
    private List<String> unsupported() {
        List<UnsupportedSetting> inFile = file.bootstrap().unsupported();
        return inFile.isEmpty()
                ? dynamic.unsupported()
                : inFile.stream().map(Object::toString).toList();
    }
}
