package io.tamada.chaos.containers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;

/// The files that the Helm chart mounts in its pods. With them, a container does the work of a pod,
/// although no Kubernetes is running.
record MountedRelease(Path directory) {
    static final String OWNER = "shop";

    private static final String TARGET = "/etc/tamada/release";

    void install(Fleet fleet, int replicas, String password) throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        replace("replicas", Integer.toString(replicas));
        replace("config.json", "{}");
        replace("owner", OWNER);
        replace("password", password);
        fleet.with("HAPROXY", "true")
                .with("TAMADA_KUBERNETES_RELEASE_DIRECTORY", TARGET)
                .mount(directory, TARGET);
    }

    /// Replaces a file atomically, as the kubelet does.
    void replace(String name, String text) throws IOException {
        Path next = Files.writeString(directory.resolve("next"), text);
        Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rw-r--r--"));
        Files.move(next, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }
}
