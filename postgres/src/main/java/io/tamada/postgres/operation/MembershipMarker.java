package io.tamada.postgres.operation;

import io.tamada.core.postgres.DataDirectory;
import io.tamada.postgres.files.DirectoryWatch.Freshness;
import io.tamada.postgres.server.InstanceParts;
import java.io.IOException;

/// Notes that this instance has been a proven part of its cluster under this name: after our own
/// initdb, clone or rewind, as a primary started or promoted by the lease holder, or as a standby
/// seen streaming from where we pointed it. A start alone proves nothing.
public final class MembershipMarker {

    private MembershipMarker() {}

    public static void remember(InstanceParts instance) throws IOException {
        DataDirectory directory = instance.directory().refresh(Freshness.EXACT);
        if (directory instanceof DataDirectory.Ready ready && !ready.knownHere()) {
            instance.state()
                    .remember(
                            ready.control().system(),
                            instance.settings().scope(),
                            instance.settings().memberName());
            instance.directory().refresh(Freshness.EXACT);
        }
    }
}
