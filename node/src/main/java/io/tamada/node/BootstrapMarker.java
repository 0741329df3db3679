package io.tamada.node;

import io.tamada.core.cluster.Initialization;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.membership.MembershipStatus;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The marker file that allows this node to bootstrap a cluster. The file is removed once both etcd
/// and PostgreSQL are initialized, so that a node that later loses its data cannot bootstrap a
/// second cluster.
final class BootstrapMarker {

    private static final Logger LOG = LoggerFactory.getLogger(BootstrapMarker.class);

    private final Path file;
    private boolean gone;

    BootstrapMarker(Path file) {
        this.file = file;
    }

    void check(MembershipStatus status, @Nullable Snapshot snapshot) {
        if (gone
                || status.clusterId() == 0
                || snapshot == null
                || snapshot.view() == null
                || !(snapshot.view().initialization() instanceof Initialization.Done)) {
            return;
        }
        try {
            DurableFiles.remove(file);
            gone = true;
        } catch (IOException failure) {
            LOG.warn("cannot remove {}: {}", file, FileFailure.text(failure));
        }
    }
}
