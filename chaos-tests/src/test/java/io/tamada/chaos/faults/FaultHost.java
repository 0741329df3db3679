package io.tamada.chaos.faults;

import io.tamada.chaos.cluster.NodeGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// What this machine has for faults, looked for once.
final class FaultHost implements AutoCloseable {

    private final NetworkFaults.Found network = NetworkFaults.find();

    Optional<NetworkFaults> network() {
        return network.faults();
    }

    /// @return why it is not there; empty when it is.
    Optional<String> lacks(Row.Need need) {
        boolean there =
                switch (need) {
                    case NETWORK_FAULTS -> network.faults().isPresent();
                    case FREEZER -> NodeGroup.freezes();
                    case LOOP_DEVICE ->
                            "root".equals(System.getProperty("user.name"))
                                    && Files.exists(Path.of("/dev/loop-control"));
                };
        if (there) {
            return Optional.empty();
        }
        return Optional.of(
                switch (need) {
                    case NETWORK_FAULTS ->
                            "no faults of the network: " + String.join("; ", network.reasons());
                    case FREEZER -> "no writable cgroup2 file system to freeze a node with";
                    case LOOP_DEVICE -> "no loop device and rights to mount one";
                });
    }

    @Override
    public void close() {
        network.faults().ifPresent(NetworkFaults::close);
    }
}
