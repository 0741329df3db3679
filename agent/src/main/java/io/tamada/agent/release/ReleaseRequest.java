package io.tamada.agent.release;

import io.tamada.core.cluster.LeaderKey;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.platform.json.Json;
import java.io.IOException;
import java.util.List;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;

/// The input of [ReleaseMain]. It is captured from the running agent, because the configuration
/// files may have changed since the agent read them.
///
/// @param etcdUrls the endpoints of the managed etcd; empty for an external etcd.
public record ReleaseRequest(
        EtcdClientSettings etcd,
        List<String> etcdUrls,
        String namespace,
        String scope,
        LeaderKey key) {

    /// The request is passed in the environment, because it contains the etcd password and other
    /// users can read a command line.
    static final String VARIABLE = "TAMADA_RELEASE_ORDER";

    String json() throws IOException {
        return Json.checked(() -> mapper().writeValueAsString(this));
    }

    static ReleaseRequest of(String json) throws IOException {
        return Json.checked(() -> mapper().readValue(json, ReleaseRequest.class));
    }

    /// Unknown properties are ignored, because methods such as `isLoopback` are serialized too.
    private static ObjectMapper mapper() {
        return Json.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
    }
}
