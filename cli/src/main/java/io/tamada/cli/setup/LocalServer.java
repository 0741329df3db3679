package io.tamada.cli.setup;

import io.tamada.command.DistributionServers;
import io.tamada.command.Systemctl;
import io.tamada.command.WatchOptions;
import io.tamada.config.Secret;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.os.UnixUser;
import io.tamada.platform.process.ShortCommand;
import io.tamada.postgres.RunningServer;
import io.tamada.postgres.files.PostmasterPid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A PostgreSQL that runs on this machine without an agent. It is asked by `psql` over its socket,
/// as the owner of its data, which needs no password.
///
/// @param owner null when that is the caller.
record LocalServer(
        long pid, Path data, Path sockets, int port, @Nullable UnixUser owner, Path psql) {

    static final List<Path> SOCKETS = List.of(Path.of("/var/run/postgresql"), Path.of("/tmp"));

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    /// By the lock file of its socket; null when none has the port, or one that is another user's.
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

    /// Everybody may write such a file into `/tmp`.
    private static boolean isOfServer(Path lock, long pid, Path data) throws IOException {
        return ProcessHandle.of(pid).isPresent()
                && PostmasterPid.holder(data) == pid
                && Files.getOwner(lock).equals(Files.getOwner(data));
    }

    RunningServer.ServerFacts facts() throws IOException {
        String reported = query(RunningServer.FACTS);
        return RunningServer.facts(reported.substring(Math.max(0, reported.indexOf('{'))));
    }

    /// Gives the agent a role of its own, so that no password of anybody else changes.
    void createRole(String name, String attribute, Secret password) throws IOException {
        String _ =
                query(
                        """
            SET log_statement TO none; SET log_min_duration_statement TO -1;
            SET log_min_error_statement TO log; SET pg_stat_statements.track_utility TO off;
            SET password_encryption TO 'scram-sha-256'; SET standard_conforming_strings TO on;
            SELECT 'CREATE ROLE %1$s' WHERE to_regrole('%1$s') IS NULL \\gexec
            ALTER ROLE %1$s LOGIN %2$s PASSWORD '%3$s';
            """
                                .formatted(name, attribute, password.reveal().replace("'", "''")));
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

    /// Keeps the system from starting or stopping this server: after a crash of the machine it
    /// would bring an old primary up beside the new one.
    void takeFromSystem(Path configuration, Consumer<String> out) throws IOException {
        Path start = DistributionServers.startFile(configuration);
        if (DistributionServers.startsAtBoot(configuration)) {
            Files.writeString(
                    start, Files.readString(start).replaceAll(DistributionServers.AUTO, "manual"));
            out.accept(start + " says manual now.");
        }
        String unit = Systemctl.unitLedBy(pid);
        if (unit == null) {
            return;
        }
        Systemctl.run("disable", unit);
        // A unit that an operator has written lies where the mask would.
        if (!Systemctl.show(unit, "FragmentPath").startsWith("/etc/")) {
            Systemctl.run("mask", unit);
        }
        out.accept("The unit %s is %s now.".formatted(unit, Systemctl.show(unit, "UnitFileState")));
    }

    void stop() throws IOException {
        PosixKill.signal(pid, PosixKill.SIGINT);
        long end = System.nanoTime() + STOP_TIMEOUT.toNanos();
        while (PostmasterPid.holder(data) == pid) {
            if (System.nanoTime() - end > 0 || !WatchOptions.slept(0.05)) {
                throw new IOException("the server on " + data + " does not stop");
            }
        }
    }
}
