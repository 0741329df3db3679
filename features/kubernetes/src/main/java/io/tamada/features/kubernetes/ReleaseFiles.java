package io.tamada.features.kubernetes;

import io.tamada.config.Secret;
import io.tamada.config.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The files that the chart mounts from its ConfigMap and its Secret. The kubelet of each pod
/// replaces them at another moment, usually within a minute after `helm upgrade`.
record ReleaseFiles(Path directory) {

    /// The role of the application.
    record OwnerLogin(String role, Secret password) {}

    int replicas() throws IOException {
        return Integer.parseInt(read("replicas"));
    }

    /// Returns the declared part of the dynamic configuration, as JSON.
    String config() throws IOException {
        return read("config.json");
    }

    /// Returns whether the values leave the replication mode to the agents.
    boolean hasDefaultMode() {
        return Files.exists(directory.resolve("default-mode"));
    }

    OwnerLogin owner() throws IOException {
        return new OwnerLogin(read("owner"), new Secret(read("password")));
    }

    private String read(String name) throws IOException {
        return TextFile.read(directory.resolve(name)).stripTrailing();
    }
}
