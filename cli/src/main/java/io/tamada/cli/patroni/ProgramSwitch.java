package io.tamada.cli.patroni;

import io.tamada.agent.run.SingleAgentCheck;
import io.tamada.cli.patroni.SwitchPause.PauseHolder;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.Systemctl;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// Restarts a unit after its program has been exchanged, and keeps PostgreSQL running.
final class ProgramSwitch {

    /// Each member that is ahead needs up to two of Patroni's cycles.
    private static final Duration TURN_TIMEOUT = Duration.ofMinutes(5);

    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /// A unit with `Restart=always` never reaches the state `failed`.
    private static final int MAX_RESTARTS = 2;

    /// These settings override whatever a unit of the user does to the server when it stops.
    private static final String KEEP_SERVER =
            """
            [Service]
            KillMode=process
            ExecStop=
            ExecStopPost=
            RuntimeDirectoryPreserve=yes
            """;

    private interface SwitchCondition {
        boolean holds() throws CommandException, IOException;
    }

    private final PatroniUnit unit;
    private final boolean toTamada;
    private final String member;
    private final Path data;
    private final SwitchPause pause;

    ProgramSwitch(PatroniUnit unit, boolean toTamada) throws CommandException {
        AgentSettings settings = unit.settings();
        this.unit = unit;
        this.toTamada = toTamada;
        this.member = settings.name().value();
        this.data = settings.postgresql().dataDirectory();
        this.pause = new SwitchPause(unit.store(), settings.scope(), member);
    }

    /// A unit that still has this file was left by a switch that failed or was interrupted.
    static Path dropInOf(PatroniUnit unit) {
        return Path.of("/run/systemd/system", unit.name() + ".service.d", "zz-tamada-switch.conf");
    }

    /// After a failure, the cluster stays paused until a switch in either direction succeeds.
    void run(Consumer<String> out) throws CommandException, IOException, InterruptedException {
        boolean isUnfinished = Files.exists(dropInOf(unit));
        if (runsTamada() == toTamada && !isUnfinished) {
            // The previous attempt may have ended before the restart.
            resume();
            return;
        }
        if (toTamada) {
            provideStateDirectory();
        }
        if (unit.isRunning()) {
            beginPause(isUnfinished, out);
        }
        ClusterView before = pause.view();
        long postmaster = PostmasterPid.holder(data);
        restart();
        await(
                STEP_TIMEOUT,
                () -> hasTakenOver(before),
                "%s has not taken over; see journalctl -u %s".formatted(program(), unit.name()));
        Files.delete(dropInOf(unit));
        Systemctl.run("daemon-reload");
        resume();
        out.accept(
                "%s.service now runs %s as the member %s%s"
                        .formatted(
                                unit.name(),
                                program(),
                                member,
                                postmaster <= 0
                                        ? ""
                                        : postmaster == PostmasterPid.holder(data)
                                                ? "; PostgreSQL kept running"
                                                : "; PostgreSQL has been restarted"));
        if (!toTamada && before.config() != null && before.config().json().contains("\"quorum\"")) {
            out.accept(
                    "warning: Patroni before version 4.0 treats synchronous_mode: quorum as off; with such a version, run patronictl edit-config -s synchronous_mode=true");
        }
    }

    /// Patroni needs no access to the parent of its data directory, which may belong to root.
    private void provideStateDirectory() throws IOException {
        Path state = InstanceSettings.stateDirectoryOf(data);
        // The agent itself creates the alternative, which is in the home directory of its user.
        boolean isBeside =
                Objects.equals(state.getParent(), data.toAbsolutePath().normalize().getParent());
        if (isBeside
                && Files.isDirectory(data)
                && Files.notExists(state, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectory(
                    state,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
            for (String owner : List.of("unix:uid", "unix:gid")) {
                Files.setAttribute(
                        state, owner, Files.getAttribute(data, owner), LinkOption.NOFOLLOW_LINKS);
            }
        }
    }

    private void beginPause(boolean isUnfinished, Consumer<String> out)
            throws CommandException, IOException, InterruptedException {
        if (pause.holder() == PauseHolder.ANOTHER_MEMBER) {
            out.accept("%s waits until the package has finished on another node".formatted(member));
        }
        await(
                TURN_TIMEOUT,
                pause::tryToBegin,
                "the cluster could not be paused. If tamada list shows a pause that an installation on another node has left, repeat the installation there");
        // The program that an unfinished switch has started may be unable to run at all.
        Deadline patience = Deadline.after(STEP_TIMEOUT.dividedBy(2));
        await(
                STEP_TIMEOUT,
                () ->
                        pause.view().memberNames(Member::pause).contains(member)
                                || (isUnfinished && patience.hasPassed()),
                "the running program has not acknowledged the pause");
    }

    private void restart() throws IOException {
        Files.createDirectories(dropInOf(unit).resolveSibling("."));
        Files.writeString(dropInOf(unit), KEEP_SERVER);
        Systemctl.run("daemon-reload");
        // Otherwise systemd refuses to start a unit that has failed several times in a row.
        Systemctl.run("reset-failed", unit.name() + ".service");
        Systemctl.run("restart", unit.name() + ".service");
    }

    private boolean hasTakenOver(ClusterView before) throws CommandException, IOException {
        if (Systemctl.show(unit.name(), "ActiveState").equals("failed")
                || Integer.parseInt(Systemctl.show(unit.name(), "NRestarts")) >= MAX_RESTARTS) {
            throw new CommandException(
                    1,
                    "%s has failed to start; see journalctl -u %s"
                            .formatted(program(), unit.name()));
        }
        return runsTamada() == toTamada && hasTakenOver(before, pause.view(), member, toTamada);
    }

    /// Returns whether the new program reports everything that the previous one had.
    static boolean hasTakenOver(
            ClusterView before, ClusterView now, String name, boolean toTamada) {
        Member earlier = before.member(name);
        Member self = now.member(name);
        return self != null
                && self.isTamada() == toTamada
                && (earlier == null
                        || earlier.state() != MemberState.RUNNING
                        || self.state() == MemberState.RUNNING)
                // During a pause, only a primary acquires a lock that has expired.
                && (!leads(before, name) || self.role() != MemberRole.PRIMARY || leads(now, name));
    }

    private static boolean leads(ClusterView view, String name) {
        return view.leader() != null && view.leader().name().value().equals(name);
    }

    private void resume() throws CommandException, IOException, InterruptedException {
        await(STEP_TIMEOUT, pause::tryToEnd, "the cluster is still paused; run patronictl resume");
    }

    private boolean runsTamada() throws IOException {
        return SingleAgentCheck.find(InstanceSettings.stateDirectoryOf(data)) != null;
    }

    private String program() {
        return toTamada ? "Tamada" : "Patroni";
    }

    /// A short outage of etcd does not end the wait.
    private void await(Duration timeout, SwitchCondition condition, String otherwise)
            throws CommandException, IOException, InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        do {
            try {
                if (condition.holds()) {
                    return;
                }
            } catch (CommandException failure) {
                if (!failure.isOfStore || deadline.hasPassed()) {
                    throw failure;
                }
            }
            Thread.sleep(POLL_INTERVAL);
        } while (!deadline.hasPassed());
        throw new CommandException(1, member + ": " + otherwise);
    }
}
