package io.tamada.features.kubernetes;

import io.tamada.config.Secret;
import io.tamada.config.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The files that the chart mounts from its ConfigMap and its Secret. The kubelet of each pod
/// replaces them at another moment, usually within a minute after `helm upgrade`.
record ReleaseFiles(Path directory) {

    /// The role of the application.
    record OwnerLogin(String role, Secret password) {}

    /// An item of the value `extraDatabases`.
    record ExtraDatabase(String name, String owner, Path passwordFile) {

        OwnerLogin login() throws IOException {
            if (!Files.exists(passwordFile)) {
                throw new IOException(
                        "found no key %s in the Secret, expected the password"
                                .formatted(passwordFile.getFileName()));
            }
            return new OwnerLogin(owner, new Secret(TextFile.read(passwordFile).stripTrailing()));
        }
    }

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

    /// Each line of the file has the three fields of one database.
    List<ExtraDatabase> extraDatabases() throws IOException {
        if (!Files.exists(directory.resolve("extra-databases"))) {
            return List.of();
        }
        return read("extra-databases")
                .lines()
                .map(line -> line.split(" ", 3))
                .map(fields -> new ExtraDatabase(fields[0], fields[1], Path.of(fields[2])))
                .toList();
    }

    private String read(String name) throws IOException {
        return TextFile.read(directory.resolve(name)).stripTrailing();
    }
}
