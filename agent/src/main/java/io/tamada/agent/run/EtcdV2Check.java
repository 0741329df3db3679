package io.tamada.agent.run;

import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.platform.http.PeerTls;
import io.tamada.postgres.files.ClusterRecordFile;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.peer.EtcdV2Probe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks for a cluster in etcd's v2 API. A section named `etcd` may come from a Patroni cluster
/// that uses that API. Through the v3 API, this member would find no cluster and would bootstrap a
/// second one.
public final class EtcdV2Check {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdV2Check.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private EtcdV2Check() {}

    /// Waits until etcd responds, unless this member has already run with the v3 API.
    ///
    /// @return null if the agent may start; otherwise the error message.
    public static @Nullable String whyNotHere(AgentSettings settings) {
        if (!settings.etcd3().byOlderName()
                || ClusterRecordFile.stored(
                                InstanceSettings.stateDirectoryOf(
                                        settings.postgresql().dataDirectory()),
                                settings.scope(),
                                settings.name())
                        != null) {
            return null;
        }
        EtcdClientSettings etcd = SettingsMapping.etcd(settings.etcd3());
        List<String> endpoints = new ArrayList<>();
        for (HostPort endpoint : etcd.endpoints()) {
            endpoints.add(etcd.protocol().name().toLowerCase(Locale.ROOT) + "://" + endpoint);
        }
        EtcdV2Probe probe =
                new EtcdV2Probe(
                        new PeerTls(etcd.cacert(), etcd.cert(), etcd.key(), null),
                        etcd.username(),
                        etcd.password());
        String key = "/" + settings.namespace() + "/" + settings.scope();
        boolean told = false;
        while (true) {
            switch (probe.under(endpoints, key, TIMEOUT)) {
                case ABSENT -> {
                    return null;
                }
                case PRESENT -> {
                    return "etcd: found a cluster under "
                            + key
                            + " in etcd's v2 API, which Tamada does not support; first"
                            + " migrate the Patroni cluster to the v3 API (section"
                            + " etcd3)";
                }
                case UNREACHABLE -> {
                    if (!told) {
                        LOG.warn(
                                "waiting for etcd at {}: with the section etcd, the agent"
                                        + " must check for a cluster in etcd's v2 API before it starts",
                                endpoints);
                    }
                    told = true;
                    LockSupport.parkNanos(TIMEOUT.toNanos());
                }
            }
        }
    }
}
