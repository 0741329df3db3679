package io.tamada.features.databases;

import io.tamada.features.api.EtcdRecord;
import io.tamada.features.api.FeatureContext;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Keeps the [ForkApplications] in the host cluster's etcd.

record EtcdForkList(FeatureContext context) implements ForkApplications.ForkListStore {

    @Override
    public @Nullable String read() {
        try {
            JsonNode document = stored().find();
            return document == null ? null : document.toString();
        } catch (UnavailableException failure) {
            throw ProblemException.unavailable(failure.getMessage());
        }
    }

    @Override
    public void write(String document) {
        try {
            stored().write(ApiJson.parse(document));
        } catch (UnavailableException failure) {
            throw ProblemException.unavailable(failure.getMessage());
        }
    }

    private EtcdRecord<JsonNode> stored() {
        return new EtcdRecord<>(
                context.cluster(), context.cluster().keys().forkApplications, JsonNode.class);
    }
}
