package io.tamada.features.maintenance;

import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.CollationVersions;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.features.api.FeatureContext;
import io.tamada.platform.process.ShortCommand;
import io.tamada.postgres.server.InstanceProcesses;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks whether the local postmaster runs replaced binaries. Every backend inherits them.
final class BinariesWatch {

    /// The installed libraries are examined again only when one of these facts has changed.
    private record Installation(
            long postmaster, CollationVersions running, List<String> files, List<Long> modified) {}

    private final FeatureContext context;
    private volatile @Nullable ServerBinaries latest;
    private @Nullable Installation examined;
    private @Nullable String collationChange;

    BinariesWatch(FeatureContext context) {
        this.context = context;
    }

    /// Returns null before the first check.
    @Nullable ServerBinaries latest() {
        return latest;
    }

    synchronized ServerBinaries check() {
        ServerBinaries found = inspect(context.server().processes().postmaster());
        latest = found;
        return found;
    }

    private ServerBinaries inspect(long pid) {
        String member = context.cluster().name();
        boolean updating = PackageLocks.isAnyHeld(PackageLocks.OF_DPKG_AND_RPM);
        String maps;
        try {
            maps =
                    new String(
                            Files.readAllBytes(Path.of("/proc/" + pid + "/maps")),
                            StandardCharsets.UTF_8);
        } catch (IOException _) {
            boolean runs = pid != 0 && InstanceProcesses.isAlive(pid);
            return new ServerBinaries(
                    member,
                    List.of(),
                    null,
                    runs ? "the agent cannot read /proc/%d/maps".formatted(pid) : null,
                    updating);
        }
        List<String> files = MappedFiles.replaced(maps);
        Snapshot snapshot = context.snapshot();
        ServerStatus status = snapshot == null ? null : snapshot.postgres().status();
        var now =
                new Installation(
                        pid,
                        status == null ? CollationVersions.UNKNOWN : status.collations(),
                        files,
                        files.stream().map(file -> new File(file).lastModified()).toList());
        if (!now.equals(examined)) {
            collationChange =
                    files.isEmpty()
                            ? null
                            : MappedFiles.collationChange(
                                    maps,
                                    now.running(),
                                    context.server().settings().binary("postgres").toString(),
                                    command -> ShortCommand.run(List.of(command), ""));
            examined = now;
        }
        return new ServerBinaries(member, files, collationChange, null, updating);
    }
}
