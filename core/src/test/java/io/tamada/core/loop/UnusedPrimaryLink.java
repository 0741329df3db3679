package io.tamada.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.port.PrimaryLink;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.takeover.Detachment;
import io.tamada.core.takeover.HeartbeatState;
import org.jspecify.annotations.Nullable;

/// The link of a cluster without fast failover, which must never be used.
final class UnusedPrimaryLink implements PrimaryLink {

    @Override
    public @Nullable HeartbeatState watch(@Nullable Upstream primary) {
        assertThat(primary).isNull();
        return null;
    }

    @Override
    public void detach() {
        throw new AssertionError("detach");
    }

    @Override
    public void reattach() {
        throw new AssertionError("reattach");
    }

    @Override
    public Detachment detachment() {
        return Detachment.NONE;
    }
}
