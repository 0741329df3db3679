package io.tamada.features.databases;

import io.micronaut.http.HttpRequest;
import io.tamada.features.databases.model.QueryString;
import io.tamada.rest.api.Caller;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One request to the endpoints for databases.
///
/// @param cluster the cluster that the request names; null if it names none.
record DatabaseCall(
        Caller caller, HttpRequest<?> http, @Nullable String cluster, @Nullable Object body) {

    private static final String NODE_CA_FILE = "node_ca_file";

    String actor() {
        return caller.actor();
    }

    /// Returns the path of the CA certificate for the URLs of this cluster, or null for the
    /// default. Commands send the path of their node's copy, which suits no other cluster.
    @Nullable String caFile(@Nullable String chosen) {
        return chosen == null ? http.getParameters().get(NODE_CA_FILE) : chosen;
    }

    /// Returns the path and the query with which the request is passed on to another cluster.
    String path() {
        String path = http.getUri().getRawPath();
        for (String name : List.of("application", "prefix", "ca_file")) {
            path = QueryString.with(path, name, http.getParameters().get(name));
        }
        return path;
    }
}
