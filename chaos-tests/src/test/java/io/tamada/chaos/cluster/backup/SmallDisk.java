package io.tamada.chaos.cluster.backup;

import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import java.io.File;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A file system in memory that holds the files of a member. `pg_wal` stays outside, because its
/// size is hard to predict.
record SmallDisk(TestCluster cluster, TestNode node) {

    /// Moves the files of a stopped member. Returns null if this user cannot mount a file system.
    static @Nullable SmallDisk of(TestCluster cluster, TestNode node) {
        var disk = new SmallDisk(cluster, node);
        String output =
                disk.shell(
                        """
                        cd "$0" && mount -t tmpfs -o size=2g tmpfs "$0" || exit 0
                        mv data/pg_wal "$0-wal" && ln -s "$0-wal" data/pg_wal && cp -a . "$0" && echo mounted
                        """);
        if (!output.contains("mounted")) {
            return null;
        }
        cluster.atEnd(() -> disk.shell("umount --lazy \"$0\""));
        return disk;
    }

    void leaveFree(long bytes) {
        File disk = node.directory().toFile();
        long size = disk.getTotalSpace() - disk.getUsableSpace() + bytes;
        var _ = shell("mount -o remount,size=%d \"$0\"".formatted(size));
    }

    private String shell(String script) {
        return Launched.run(
                Launched.As.CALLER,
                cluster.directory(),
                BackedUpCluster.TIMEOUT,
                List.of("sh", "-c", script, node.directory().toString()));
    }
}
