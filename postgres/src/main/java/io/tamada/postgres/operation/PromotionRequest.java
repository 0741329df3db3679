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
    private volatile boolean isPrepared;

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

    /// Sets whether a request is about to be made.
    void prepare(boolean value) {
        isPrepared = value;
    }

    /// Whether this run of the server has been asked, or is about to be.
    public boolean isExpectedOf(@Nullable Postmaster postmaster) {
        return isPrepared || isOf(postmaster);
    }

    public boolean isOf(@Nullable Postmaster postmaster) {
        return postmaster != null && postmaster.run().equals(asked);
    }
}
