package io.tamada.postgres.operation;

import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.server.Postmaster;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Remembers which run of the server has been asked to leave recovery. The request stays with it:
/// it may follow at any time, also when the promotion was given up, when a stop of the server has
/// failed since, and when the agent has been restarted. Hence the file.
public final class PromotionRequest {

    private final StateDirectory state;
    private volatile String asked = "";

    public PromotionRequest(StateDirectory state) {
        this.state = state;
    }

    /// What an earlier life of this agent has asked for.
    public void recall() throws IOException {
        asked = state.promotionAsked();
    }

    /// To be called before the server is asked.
    void note(Postmaster postmaster) throws IOException {
        String run = postmaster.run();
        state.promotionAsked(run);
        asked = run;
    }

    public boolean isOf(@Nullable Postmaster postmaster) {
        return postmaster != null && postmaster.run().equals(asked);
    }
}
