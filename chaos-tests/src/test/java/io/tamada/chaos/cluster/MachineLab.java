package io.tamada.chaos.cluster;

import io.tamada.chaos.faults.PacketDelay;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// The machines that `tamada setup` has made into a cluster, and another one for applications.
/// Each is a network namespace on one bridge, so a machine that fails resets no connection. It
/// needs root.
public final class MachineLab implements ApplicationMachine, AutoCloseable {

    public static final int APPLICATION = 0;

    /// The nodes of the default cluster.
    public static final List<Integer> NODES = List.of(1, 2, 3);

    /// The beginning of a command line for [#configure].
    public static final String SETUP =
            "TAMADA_SECRET=0123456789abcdef0123456789abcdef tamada setup ";

    public static final String VIRTUAL_IP = "192.0.2.10";
    public static final Duration TIMEOUT = Duration.ofMinutes(3);

    /// A command may wait for a whole operation, such as a changeover.
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(8);

    private final Path place;
    private final List<Integer> nodes;
    private final Path binaries;

    /// A sleeping process keeps each namespace alive.
    private final List<Launched> machines = new ArrayList<>();

    private int commands;

    public MachineLab() throws IOException {
        this(NODES.size());
    }

    public MachineLab(int size) throws IOException {
        this(size, TestBinaries.POSTGRES);
    }

    /// @param binaries the directory of the PostgreSQL programs that the nodes use.
    public MachineLab(int size, Path binaries) throws IOException {
        this.binaries = binaries;
        nodes = IntStream.rangeClosed(1, size).boxed().toList();
        place = Files.createTempDirectory("tamada-lab");
        Files.setPosixFilePermissions(place, PosixFilePermissions.fromString("rwxr-xr-x"));
        String own = namespace(ProcessHandle.current().pid());
        for (int machine = 0; machine <= size; machine++) {
            Launched holder =
                    Launched.start(
                            Launched.As.CALLER,
                            place,
                            place.resolve("machines.log"),
                            Map.of(),
                            List.of("unshare", "--net", "sleep", "infinity"));
            machines.add(holder);
            var _ =
                    Await.until(
                            "a network namespace",
                            TIMEOUT,
                            () -> !namespace(holder.pid()).equals(own),
                            holder::output);
            run(machine, "ip link set lo up");
        }
        run(
                APPLICATION,
                "ip link add lan address 02:00:00:00:00:fe type bridge; ip address add 192.0.2.254/24 dev lan; ip link set lan up");
        for (int node : nodes) {
            run(
                    APPLICATION,
                    "ip link add v%d type veth peer name eth0 netns %d; ip link set v%1$d master lan up"
                            .formatted(node, machines.get(node).pid()));
            run(
                    node,
                    "ip address add 192.0.2.1%d/24 dev eth0; ip link set eth0 up".formatted(node));
            Launched.giveToPostgres(Files.createDirectory(place.resolve("n" + node)));
        }
    }

    private static String namespace(long pid) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/%d/ns/net".formatted(pid))).toString();
        } catch (IOException _) {
            return "";
        }
    }

    @Override
    public Path place() {
        return place;
    }

    @Override
    public Launched startOnApplicationMachine(String line) {
        return start(APPLICATION, line);
    }

    /// Creates the cluster with these options of `tamada setup`, and the database `shop`.
    public void createCluster(String options) {
        for (int node : nodes) {
            setUp(node, node == 1 ? options : "--join 192.0.2.11");
        }
        tamada(1, "db create shop");
    }

    /// Runs `tamada setup` with these options, and starts the agent.
    public void setUp(int node, String options) {
        configure(node, SETUP + options);
        startAgent(node);
        await(
                "n%d to be ready".formatted(node),
                () -> responds(node, "readiness") && primary() != 0);
    }

    /// Returns the line of `tamada setup` that another command has printed, for [#configure].
    public static String printedSetup(String output) {
        return output.lines()
                .filter(it -> it.contains("tamada setup "))
                .toList()
                .getLast()
                .replaceFirst(" \\S*tamada setup ", " tamada setup ")
                .replaceFirst(" --output \\S+", "");
    }

    /// Runs a command line of `tamada setup`, and does not start the agent.
    public void configure(int node, String line) {
        run(
                node,
                ("%3$s --yes --no-start --name n%1$d --address 192.0.2.1%1$d"
                                + " --bin-dir %2$s --data-dir $PWD/n%1$d/main --output $PWD/n%1$d/main.yml;"
                                + " sed -i \"s|\\(unix_socket_directories:\\) .*|\\1 $PWD/n%1$d|\" n%1$d/main.yml")
                        .formatted(node, binaries, line));
    }

    public void startAgent(int node) {
        var _ =
                start(
                        node,
                        "exec '%s' agent $PWD/n%d/main.yml >>n%2$d/agent.log 2>&1"
                                .formatted(AgentProgram.launcher(), node));
    }

    public Launched start(int machine, String line) {
        String functions =
                "set -e; tamada() { '%s' \"$@\"; }; PATH=%s:$PATH:/usr/sbin; "
                        .formatted(AgentProgram.launcher(), TestBinaries.POSTGRES);
        return Launched.start(
                Launched.As.CALLER,
                place,
                place.resolve("command" + ++commands + ".log"),
                Map.of(),
                List.of(
                        "nsenter",
                        "--net",
                        "--target",
                        Long.toString(machines.get(machine).pid()),
                        "bash",
                        "-c",
                        functions + line));
    }

    public String run(int machine, String line) {
        Launched command = start(machine, line);
        if (command.exitWithin(COMMAND_TIMEOUT) != 0) {
            throw new AssertionError(line + ": " + command.output());
        }
        return command.output().strip();
    }

    /// Returns the standard output of a command.
    public String tamada(int node, String arguments) {
        return run(
                node,
                "tamada -c n%d/main.yml %s 2>notes || { cat notes; false; }"
                        .formatted(node, arguments));
    }

    public void await(String what, BooleanSupplier holds) {
        var _ =
                Await.until(
                        what,
                        TIMEOUT,
                        () -> {
                            Await.pause(Duration.ofMillis(250));
                            return holds.getAsBoolean();
                        },
                        () -> run(APPLICATION, "tail -n 5 n*/agent.log | cut -c1-200"));
    }

    /// Waits until `doctor` predicts that the cluster survives the failure of each site.
    public void awaitSafeSites(int node, int sites) {
        Supplier<String> report = () -> tamada(node, "doctor || true");
        Predicate<String> isSafe =
                line -> line.contains("writes continue") && line.contains("no commit is lost");
        var _ =
                Await.until(
                        "every site to be expendable",
                        TIMEOUT,
                        () -> report.get().lines().filter(isSafe).count() == sites,
                        report);
    }

    public boolean responds(int node, String path) {
        return !get(node, path).isEmpty();
    }

    /// Returns an empty text unless the status is 200.
    public String get(int node, String path) {
        return run(
                APPLICATION,
                "curl -sfk --noproxy '*' -m 2 https://192.0.2.1%d:8008/%s || true"
                        .formatted(node, path));
    }

    /// Returns the nodes that have the virtual IP address.
    public List<Integer> holders() {
        return holders(VIRTUAL_IP);
    }

    public List<Integer> holders(String address) {
        return nodes.stream()
                .filter(node -> run(node, "ip -o address").contains(address + "/"))
                .toList();
    }

    public int primary() {
        return nodes.stream().filter(node -> responds(node, "primary")).findFirst().orElse(0);
    }

    /// Returns the processes of a machine whose command lines contain the text.
    public List<Long> processes(int machine, String text) {
        long holder = machines.get(machine).pid();
        String wanted = namespace(holder);
        return ProcessHandle.allProcesses()
                .map(ProcessHandle::pid)
                .filter(pid ->
                        pid != holder
                                && namespace(pid).equals(wanted)
                                && Processes.title(pid).contains(text))
                .toList();
    }

    /// Adds this time to the round trip between a node and these others. Only arriving packets are
    /// held, because TCP counts one that is held on its way out as unsent, and stops sending.
    public void delay(int node, List<Integer> others, Duration time) throws IOException {
        Path program = PacketDelay.compile(Files.createTempDirectory(place, "delay"));
        var _ = start(node, "exec %s 1 %d".formatted(program, time.toMillis()));
        for (int other : others) {
            run(node, "iptables -A INPUT -s 192.0.2.1%d -j NFQUEUE --queue-num 1".formatted(other));
        }
    }

    /// Returns the value of [System#nanoTime] just before the machine stopped answering.
    public long powerOff(int node) {
        // The search for processes would take processor time from the failover.
        List<ProcessHandle> known =
                processes(node, "").stream()
                        .flatMap(pid -> ProcessHandle.of(pid).stream())
                        .toList();
        long nanos = System.nanoTime();
        run(APPLICATION, "ip link set v%d nomaster".formatted(node));
        known.forEach(ProcessHandle::destroyForcibly);
        return nanos;
    }

    private void kill(int machine) {
        for (var left = processes(machine, ""); !left.isEmpty(); left = processes(machine, "")) {
            left.forEach(TestSignal.KILL::to);
        }
    }

    /// Connects a machine that was powered off. No program runs on it.
    public void powerOn(int node) {
        kill(node);
        run(node, "ip address flush dev eth0 dynamic");
        run(APPLICATION, "ip link set v%d master lan".formatted(node));
    }

    @Override
    public void close() throws IOException {
        for (int machine = 0; machine < machines.size(); machine++) {
            kill(machine);
            machines.get(machine).kill();
        }
        DurableFiles.deleteTree(place);
    }
}
