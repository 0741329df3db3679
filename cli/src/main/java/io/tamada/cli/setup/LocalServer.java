package io.tamada.cli.setup;

import io.tamada.command.DistributionServers;
import io.tamada.command.NodeFile;
import io.tamada.command.Systemctl;
import io.tamada.command.WatchOptions;
import io.tamada.config.Secret;
import io.tamada.core.text.Quoting;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.os.UnixUser;
import io.tamada.platform.process.ShortCommand;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.RunningServer;
import io.tamada.postgres.files.PostmasterPid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A PostgreSQL server that runs on this machine without an agent. It is queried with `psql` over
/// its Unix socket as the owner of its data, which needs no password.
///
/// @param owner the owner of the data; null if that is the caller.
record LocalServer(
        long pid, Path data, Path sockets, int port, @Nullable UnixUser owner, Path psql) {

    static final List<Path> SOCKETS = List.of(Path.of("/var/run/postgresql"), Path.of("/tmp"));

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    /// Finds the server by the lock file of its socket. Returns null if no server uses the port, or
    /// if the server belongs to another user.
    static @Nullable LocalServer on(int port, Path binDirectory) throws IOException {
        for (Path sockets : SOCKETS) {
            Path lock = sockets.resolve(".s.PGSQL." + port + ".lock");
            if (Files.isReadable(lock)) {
                String[] lines = Files.readString(lock).split("\n", -1);
                long pid = PostmasterPid.pid(lines);
                if (pid > 1 && lines.length > 1 && isOfServer(lock, pid, Path.of(lines[1]))) {
                    return new LocalServer(
                            pid,
                            Path.of(lines[1]),
                            sockets,
                            port,
                            NodeFile.ownerOf(lock),
                            binDirectory.resolve("psql"));
                }
            }
        }
        return null;
    }

    /// Verifies the lock file, because any user can create such a file in `/tmp`.
    private static boolean isOfServer(Path lock, long pid, Path data) throws IOException {
        return ProcessHandle.of(pid).isPresent()
                && PostmasterPid.holder(data) == pid
                && Files.getOwner(lock).equals(Files.getOwner(data));
    }

    RunningServer.ServerFacts facts() throws IOException {
        String reported = query(RunningServer.FACTS);
        return RunningServer.facts(reported.substring(Math.max(0, reported.indexOf('{'))));
    }

    /// Creates a separate role for the agent, so that the passwords of existing roles do not
    /// change.
    void createRole(String name, String attribute, Secret password) throws IOException {
        String _ =
                query(
                        """
                        SET log_statement TO none; SET log_min_duration_statement TO -1;
                        SET log_min_error_statement TO log; SET pg_stat_statements.track_utility TO off;
                        SET password_encryption TO 'scram-sha-256'; SET standard_conforming_strings TO on;
                        SELECT 'CREATE ROLE %1$s' WHERE to_regrole('%1$s') IS NULL \\gexec
                        ALTER ROLE %1$s LOGIN %2$s PASSWORD %3$s;
                        """
                                .formatted(
                                        name,
                                        attribute,
                                        Quoting.standardString(password.reveal())));
    }

    private String query(String sql) throws IOException {
        return ShortCommand.run(
                ShortCommand.as(
                        owner,
                        psql.toString(),
                        "-XqAtw",
                        "--set=ON_ERROR_STOP=1",
                        "--set=VERBOSITY=terse",
                        "--host=" + sockets,
                        "--port=" + port,
                        "--dbname=postgres"),
                "SET search_path TO pg_catalog; SET client_encoding TO utf8;\n" + sql);
    }

    /// Prevents the operating system from starting or stopping this server. Otherwise, after a
    /// crash of the machine, it would start a former primary in addition to the new one.
    void takeFromSystem(Path configuration, Consumer<String> out) throws IOException {
        Path start = DistributionServers.startFile(configuration);
        if (DistributionServers.startsAtBoot(configuration)) {
            preventStartAtBoot(start, out);
        }
        String unit = Systemctl.unitLedBy(pid);
        if (unit == null) {
            return;
        }
        Systemctl.run("disable", unit);
        // A unit file in /etc cannot be masked, because the mask would have the same path.
        if (!Systemctl.show(unit, "FragmentPath").startsWith("/etc/")) {
            Systemctl.run("mask", unit);
        }
        out.accept(
                "The systemd unit %s is now %s."
                        .formatted(unit, Systemctl.show(unit, "UnitFileState")));
    }

    /// @param start the `start.conf` of a server of Debian's packages.
    static void preventStartAtBoot(Path start, Consumer<String> out) throws IOException {
        Files.writeString(
                start, Files.readString(start).replaceAll(DistributionServers.AUTO, "manual"));
        out.accept("Set " + start + " to manual, so that this server does not start at boot.");
    }

    void stop() throws IOException {
        PosixKill.signal(pid, PosixKill.SIGINT);
        Deadline deadline = Deadline.after(STOP_TIMEOUT);
        while (PostmasterPid.holder(data) == pid) {
            if (deadline.hasPassed() || !WatchOptions.slept(0.05)) {
                throw new IOException(
                        "the PostgreSQL server with the data directory "
                                + data
                                + " did not stop in time; stop it and run setup again");
            }
        }
    }
}
