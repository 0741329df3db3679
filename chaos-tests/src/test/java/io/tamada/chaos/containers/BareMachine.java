package io.tamada.chaos.containers;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A container that runs until it is closed: a minimal Debian without Java, PostgreSQL and etcd,
/// unless it is made of another image.
public final class BareMachine implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final String name;

    private BareMachine(String name) {
        this.name = name;
    }

    /// @param name of the container; one that an earlier run has left is removed.
    /// @param options of `docker run`, such as `--network`.
    static BareMachine start(String name, String image, List<String> command, String... options) {
        BareMachine machine = new BareMachine(name);
        machine.close();
        List<String> run = List.of("run", "--detach", "--init", "--name", name);
        docker(
                Stream.of(run.stream(), Stream.of(options), Stream.of(image), command.stream())
                        .flatMap(part -> part)
                        .toArray(String[]::new));
        return machine;
    }

    /// A machine that systemd runs, with what its packages start by themselves.
    ///
    /// @param packages of Debian; an image keeps them for the next time.
    /// @param sharesWith the machine whose directory `/mnt/backup` this one shares; null for none.
    /// @param options of `docker run`, such as `--memory`.
    public static BareMachine boot(
            String host,
            String suite,
            String packages,
            @Nullable BareMachine sharesWith,
            String... options) {
        String image = "tamadatest-machine:%s-%x".formatted(suite, packages.hashCode());
        String recipe =
                """
                FROM debian:%s-slim
                RUN rm -f /usr/sbin/policy-rc.d && apt-get -qq update && DEBIAN_FRONTEND=noninteractive \\
                    apt-get -qq install --no-install-recommends systemd dbus %s
                """
                        .formatted(suite, packages);
        buildImage(image, recipe);
        BareMachine machine = new BareMachine("tamadatest-" + host);
        machine.close();
        List<String> run =
                new ArrayList<>(
                        List.of(
                                "run",
                                "--detach",
                                "--name",
                                machine.name,
                                "--hostname",
                                host,
                                "--cap-add=SYS_ADMIN",
                                // The default profile of AppArmor forbids mount.
                                "--security-opt=apparmor=unconfined",
                                "--cgroupns=private",
                                "--tmpfs=/run",
                                sharesWith == null
                                        ? "--volume=/mnt/backup"
                                        : "--volumes-from=" + sharesWith.name,
                                "--env=container=docker"));
        run.addAll(List.of(options));
        run.addAll(
                List.of(
                        image,
                        "sh",
                        "-c",
                        "mount -o remount,rw /sys/fs/cgroup; exec /lib/systemd/systemd"));
        docker(run.toArray(String[]::new));
        machine.await("systemctl is-system-running", "running|degraded");
        return machine;
    }

    static void buildImage(String image, String dockerfile) {
        Launched.run(
                Launched.As.CALLER,
                Path.of("/"),
                TIMEOUT.multipliedBy(2),
                List.of(
                        "sh",
                        "-c",
                        "echo \"$0\" | docker build --quiet --tag $1 -",
                        dockerfile,
                        image));
    }

    /// Installs a Debian package, or upgrades to it.
    public String install(Path deb) {
        copy(deb, "/tamada.deb");
        return run(
                "DEBIAN_FRONTEND=noninteractive apt-get -qq install --reinstall --no-install-recommends /tamada.deb");
    }

    void powerOff() {
        docker("kill", name);
    }

    void powerOn() {
        docker("start", name);
    }

    /// Powers the machine off without letting it close its connections.
    public void unplug() {
        docker("network", "disconnect", "bridge", name);
        powerOff();
    }

    public void plugIn() {
        docker("network", "connect", "bridge", name);
        powerOn();
    }

    /// Suspends all processes of the machine, whose clocks keep running.
    public void stall(Duration length) {
        docker("pause", name);
        try {
            Await.pause(length);
        } finally {
            docker("unpause", name);
        }
    }

    public String containerName() {
        return name;
    }

    public String address() {
        return run("hostname -i").strip();
    }

    /// Runs a command until it prints something that matches.
    public void await(String command, String pattern) {
        Pattern wanted = Pattern.compile(pattern, Pattern.DOTALL);
        String _ =
                Await.value(
                        pattern + " from " + command,
                        TIMEOUT,
                        () -> {
                            String reported = peek(command);
                            return wanted.matcher(reported).find()
                                    ? new Await.Seen.Yes<>(reported)
                                    : new Await.Seen.NotYet<>(reported + log());
                        });
    }

    String log() {
        return peek(
                "journalctl --lines 40 --output cat --unit 'tamada*' --unit 'patroni*' --unit haproxy;"
                        + " tail -n 40 /home/*/.local/share/tamada/*/node/*.log");
    }

    /// As the superuser, over the socket.
    public String sql(String command) {
        return docker("exec", "--user", "postgres", name, "psql", "-Atc", command).strip();
    }

    /// @return what was made by `./tamada package`.
    public static Path shipped(String pattern) {
        Path packages =
                Objects.requireNonNull(AgentProgram.launcher().getParent())
                        .resolve("target/packages");
        try (DirectoryStream<Path> found = Files.newDirectoryStream(packages, pattern)) {
            return found.iterator().next();
        } catch (IOException e) {
            throw new AssertionError("no packages: ./tamada test --shipped makes them", e);
        }
    }

    public void write(String file, String text) {
        docker("exec", name, "sh", "-c", "printf %s \"$1\" >\"$0\"", file, text);
    }

    public void copy(Path file, String target) {
        docker("cp", file.toString(), name + ":" + target);
    }

    /// @return what a shell's command line prints.
    /// @throws AssertionError when it fails.
    public String run(String command) {
        return docker("exec", name, "sh", "-c", command);
    }

    /// Of a command that may not succeed yet.
    public String peek(String command) {
        return run(command + "; true");
    }

    void runInBackground(String user, String... command) {
        docker(
                Stream.concat(
                                Stream.of("exec", "--detach", "--user", user, name),
                                Stream.of(command))
                        .toArray(String[]::new));
    }

    void awaitLog(String pattern) {
        Pattern wanted = Pattern.compile(pattern);
        Duration _ =
                Await.until(
                        pattern,
                        TIMEOUT,
                        () -> wanted.matcher(docker("logs", name)).find(),
                        () -> docker("logs", "--tail", "30", name));
    }

    @Override
    public void close() {
        docker("rm", "--force", "--volumes", name);
    }

    private static String docker(String... arguments) {
        return Launched.run(
                Launched.As.CALLER,
                Path.of("/"),
                TIMEOUT,
                Stream.concat(Stream.of("docker"), Stream.of(arguments)).toList());
    }
}
