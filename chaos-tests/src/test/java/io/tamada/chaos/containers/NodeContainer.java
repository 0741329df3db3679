package io.tamada.chaos.containers;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.exception.NotModifiedException;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.Volume;
import io.tamada.chaos.cluster.Rest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.output.OutputFrame;
import org.testcontainers.utility.DockerImageName;

/// One node: a container, and the volume that outlives it.
final class NodeContainer implements AutoCloseable {

    static final String IMAGE = System.getProperty("tamada.image", "tamada");

    private static final String DATA = "/var/lib/postgresql";
    private static final int API = 8008;

    private final DockerClient docker = DockerClientFactory.instance().client();
    private final String name;
    private final String volume;
    private final GenericContainer<?> container;

    /// Starts it; returns at once.
    ///
    /// @param volume an existing one, or a new one of this name.
    NodeContainer(
            String name,
            String volume,
            Network network,
            Map<String, String> environment,
            List<Bind> mounts) {
        this.name = name;
        this.volume = volume;
        List<Bind> binds = new ArrayList<>(mounts);
        binds.add(new Bind(volume, new Volume(DATA)));
        container =
                new GenericContainer<>(DockerImageName.parse(IMAGE))
                        .withNetwork(network)
                        .withEnv(environment)
                        .withCreateContainerCmdModifier(command -> {
                            command.withName(name);
                            Objects.requireNonNull(command.getHostConfig()).withBinds(binds);
                        });
        container.start();
    }

    String name() {
        return name;
    }

    String volume() {
        return volume;
    }

    /// Which its etcd member has for a name, too. Empty before the first start has made it.
    String id() {
        return run("cat", DATA + "/node-id").getStdout().strip();
    }

    /// Empty while the container does not run: each start may bring another one.
    String address() {
        try {
            for (ContainerNetwork network :
                    docker.inspectContainerCmd(container.getContainerId())
                            .exec()
                            .getNetworkSettings()
                            .getNetworks()
                            .values()) {
                String address = network.getIpAddress();
                return address == null ? "" : address;
            }
            return "";
        } catch (NotFoundException gone) {
            return "";
        }
    }

    Rest.RestResponse query(String path) {
        String address = address();
        return address.isEmpty() ? new Rest.RestResponse(0, "") : Rest.query(address, API, path);
    }

    /// As if its machine had lost power.
    void kill() {
        docker.killContainerCmd(container.getContainerId()).exec();
    }

    /// An ordinary stop.
    void stop(Duration timeout) {
        try {
            docker.stopContainerCmd(container.getContainerId())
                    .withTimeout((int) timeout.toSeconds())
                    .exec();
        } catch (NotModifiedException stopped) {
            // It had ended by itself.
        }
    }

    void startAgain() {
        docker.startContainerCmd(container.getContainerId()).exec();
    }

    boolean isRunning() {
        return container.isRunning();
    }

    /// Runs a command inside.
    ExecResult run(String... command) {
        try {
            return container.execInContainer(command);
        } catch (IOException e) {
            throw new IllegalStateException(name + ": " + String.join(" ", command), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    String log() {
        return container.getLogs(OutputFrame.OutputType.STDOUT, OutputFrame.OutputType.STDERR);
    }

    String tail(int lines) {
        String[] all = log().split("\n", -1);
        int from = Math.max(0, all.length - lines);
        return String.join("\n", Arrays.copyOfRange(all, from, all.length));
    }

    /// Removes the container; its volume stays.
    @Override
    public void close() {
        container.stop();
    }

    static void removeVolume(String volume) {
        try {
            DockerClientFactory.instance().client().removeVolumeCmd(volume).exec();
        } catch (NotFoundException gone) {
            // Twice is fine.
        }
    }
}
