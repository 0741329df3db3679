package io.tamada.agent.run;

import io.tamada.config.AgentSettings;
import io.tamada.config.SettingsChange;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.platform.log.AgentLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reloads the configuration on SIGHUP and applies the settings that can change in a running agent.
/// A file that contains an error changes nothing.
public final class Reload {

    private static final Logger LOG = LoggerFactory.getLogger(Reload.class);

    private final @Nullable Path configFile;
    private final Consumer<AgentSettings> accept;
    private final boolean hasManagedEtcd;
    private AgentSettings current;
    private boolean hasApplied;

    /// @param hasManagedEtcd whether the node itself writes the section `etcd3`, and follows the
    ///     members of etcd without a reload.
    /// @param accept receives the new settings and applies those that it can.
    public Reload(
            AgentSettings first,
            @Nullable Path configFile,
            boolean hasManagedEtcd,
            Consumer<AgentSettings> accept) {
        this.hasManagedEtcd = hasManagedEtcd;
        this.current = first;
        this.configFile = configFile;
        this.accept = accept;
    }

    /// Applies the settings of the start, after its addresses have been determined. They are older
    /// than a reload that has happened meanwhile, which is therefore repeated.
    public synchronized void settled(AgentSettings next) {
        accept.accept(next);
        current = next;
        if (hasApplied) {
            run();
        }
    }

    public synchronized void run() {
        SettingsResult result =
                configFile == null
                        ? SettingsReader.read(System.getenv())
                        : SettingsReader.read(configFile, System.getenv());
        switch (result) {
            case SettingsResult.Refused(var errors, _) -> {
                LOG.error("reload: the configuration has errors and was not applied");
                errors.forEach(error -> LOG.error("{}", error));
            }
            case SettingsResult.Loaded loaded -> {
                loaded.warnings().forEach(warning -> LOG.warn("{}", warning));
                takeOver(loaded.settings());
            }
        }
    }

    private void takeOver(AgentSettings next) {
        AgentLog log = AgentLog.installed();
        if (log != null) {
            try {
                log.reload(next.log());
            } catch (IOException e) {
                LOG.error("reload: the log settings were not applied: {}", e.getMessage());
            }
        }
        SettingsChange change =
                (hasManagedEtcd ? current.withEtcd3(next.etcd3()) : current).reload(next);
        if (change.isEmpty()) {
            LOG.info("reload: nothing has changed");
            return;
        }
        LOG.info("reload: changed {}", change.changed());
        if (!change.needRestart().isEmpty()) {
            LOG.warn(
                    "reload: these settings take effect after a restart of the agent: {}",
                    change.needRestart());
        }
        accept.accept(next);
        current = next;
        hasApplied = true;
    }
}
