package io.tamada.postgres.config;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.files.WorkDirectories;
import io.tamada.platform.os.UnixUser;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A directory in which a server's program begins to start and ends for want of data: copies of the
/// two files that are read first, and links to what users have put beside the real data.
final class TrialDirectory implements AutoCloseable {

    /// What a start looks for before it reads who may log in.
    private static final List<String> EMPTY_DIRECTORIES =
            List.of(
                    "base",
                    "pg_dynshmem",
                    "pg_notify",
                    "pg_serial",
                    "pg_stat",
                    "pg_stat_tmp",
                    "pg_subtrans",
                    "pg_tblspc");

    private static final List<String> SERVERS_OWN =
            List.of(
                    "PG_VERSION",
                    "backup_label",
                    "base",
                    "global",
                    "log",
                    "pg_commit_ts",
                    "pg_dynshmem",
                    "pg_logical",
                    "pg_multixact",
                    "pg_notify",
                    "pg_replslot",
                    "pg_serial",
                    "pg_snapshots",
                    "pg_stat",
                    "pg_stat_tmp",
                    "pg_subtrans",
                    "pg_tblspc",
                    "pg_twophase",
                    "pg_wal",
                    "pg_xact",
                    "tablespace_map");

    private final InstanceSettings settings;
    private final Path place;

    private TrialDirectory(InstanceSettings settings, Path place) {
        this.settings = settings;
        this.place = place;
    }

    static TrialDirectory below(Path above, InstanceSettings settings) throws IOException {
        Path place = WorkDirectories.create(above, "start-trial").toRealPath();
        TrialDirectory made = new TrialDirectory(settings, place);
        try {
            made.furnish();
            return made;
        } catch (IOException failure) {
            made.close();
            throw failure;
        }
    }

    Path path() {
        return place;
    }

    @Override
    public void close() throws IOException {
        DurableFiles.deleteTree(place);
    }

    private void furnish() throws IOException {
        Path data = settings.dataDirectory();
        Files.copy(data.resolve("PG_VERSION"), place.resolve("PG_VERSION"));
        Files.createDirectory(place.resolve("global"));
        Files.copy(data.resolve("global/pg_control"), place.resolve("global/pg_control"));
        for (String name : EMPTY_DIRECTORIES) {
            Files.createDirectory(place.resolve(name));
        }
        link(data, place);
        if (!settings.configFiles().equals(data)) {
            link(settings.configFiles(), place);
        }
        if (!Files.exists(place.resolve("postgresql.auto.conf"))) {
            Files.createFile(place.resolve("postgresql.auto.conf"));
        }
        Path base = place.resolve(ConfigurationFiles.BASE);
        Path source = new BaseConfiguration(settings).source();
        Files.deleteIfExists(base);
        if (source == null) {
            Files.createFile(base);
        } else {
            Files.createSymbolicLink(base, source.toRealPath());
        }
    }

    /// Certificates, included files and the like, which settings name by a relative path.
    static void link(Path directory, Path place) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                String name = String.valueOf(entry.getFileName());
                boolean isServers =
                        SERVERS_OWN.contains(name)
                                || name.startsWith("postmaster.")
                                || name.endsWith(".signal");
                if (!isServers) {
                    Path link = place.resolve(name);
                    Files.deleteIfExists(link);
                    Files.createSymbolicLink(link, entry);
                }
            }
        }
    }

    void put(String name, String text) throws IOException {
        Path file = place.resolve(name);
        Files.deleteIfExists(file);
        Files.writeString(file, text);
    }

    /// A server refuses to start as root, and keys that are its user's.
    List<String> asOwner() throws IOException {
        if (CleanEnvironment.effectiveUser() != 0) {
            return List.of();
        }
        int uid = CleanEnvironment.owner(settings.dataDirectory());
        UnixUser user = UnixUser.byId(uid);
        int gid =
                (Integer)
                        Files.getAttribute(
                                settings.dataDirectory(), "unix:gid", LinkOption.NOFOLLOW_LINKS);
        try (Stream<Path> all = Files.walk(place)) {
            for (Path path : all.toList()) {
                Files.setAttribute(path, "unix:uid", uid, LinkOption.NOFOLLOW_LINKS);
            }
        }
        return List.of(
                "setpriv",
                "--reuid=" + uid,
                "--regid=" + (user == null ? gid : user.gid()),
                user == null ? "--clear-groups" : "--init-groups",
                "--");
    }
}
