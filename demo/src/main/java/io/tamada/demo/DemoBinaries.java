package io.tamada.demo;

import io.tamada.postgres.settings.PostgresBinDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Finds the binaries that the demo runs, and explains how to install those that are missing.
final class DemoBinaries {

    private static final List<String> SYSTEM =
            List.of("/usr/sbin", "/usr/local/sbin", "/usr/bin", "/usr/local/bin", "/sbin", "/bin");

    private static final int OLDEST_POSTGRES = 13;

    private DemoBinaries() {}

    static Path etcd() throws DemoFailure {
        return binary("etcd", "apt-get install etcd-server");
    }

    static Path haproxy() throws DemoFailure {
        return binary("haproxy", "apt-get install haproxy");
    }

    static Path pgBackRest() throws DemoFailure {
        return binary("pgbackrest", "apt-get install pgbackrest");
    }

    /// Returns the binary directory of the newest installed PostgreSQL server.
    static Path postgres() throws DemoFailure {
        for (Path bin :
                PostgresBinDirectory.packaged().tailMap(OLDEST_POSTGRES).reversed().values()) {
            if (holdsServer(bin)) {
                return bin;
            }
        }
        for (String directory : searchPath()) {
            if (holdsServer(Path.of(directory))) {
                return Path.of(directory);
            }
        }
        throw new DemoFailure(
                ("no PostgreSQL server %d or later found; install one with `apt-get"
                                        + " install postgresql`,")
                                .formatted(OLDEST_POSTGRES)
                        + " or specify its directory with --bin-dir");
    }

    static boolean holdsServer(Path directory) {
        return Files.isExecutable(directory.resolve("postgres"))
                && Files.isExecutable(directory.resolve("initdb"));
    }

    private static Path binary(String name, String remedy) throws DemoFailure {
        for (String directory : searchPath()) {
            Path candidate = Path.of(directory, name);
            if (Files.isExecutable(candidate)) {
                return candidate;
            }
        }
        throw new DemoFailure(name + " is not installed; install it with: " + remedy);
    }

    private static List<String> searchPath() {
        var directories = new ArrayList<String>();
        String path = System.getenv("PATH");
        if (path != null) {
            for (String directory : path.split(":", -1)) {
                if (directory.startsWith("/")) {
                    directories.add(directory);
                }
            }
        }
        directories.addAll(SYSTEM);
        return directories;
    }
}
