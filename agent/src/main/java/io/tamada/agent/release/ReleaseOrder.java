package io.tamada.agent.release;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.dcs.EtcdSettings;
import java.io.IOException;
import java.util.List;

/// All that [ReleaseMain] needs to know, as the agent knew it: its files may have changed since.
///
/// @param etcdUrls where the etcd of whole nodes is; empty for any other.
public record ReleaseOrder(
        EtcdSettings etcd, List<String> etcdUrls, String namespace, String scope, LeaderKey key) {

    /// It has etcd's password, and other users can read a command line.
    static final String VARIABLE = "TAMADA_RELEASE_ORDER";

    String json() throws IOException {
        return mapper().writeValueAsString(this);
    }

    static ReleaseOrder of(String json) throws IOException {
        return mapper().readValue(json, ReleaseOrder.class);
    }

    /// Methods such as `isLoopback` are written as properties, too.
    private static ObjectMapper mapper() {
        return new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }
}
