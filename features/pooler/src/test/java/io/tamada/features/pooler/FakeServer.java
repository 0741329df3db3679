package io.tamada.features.pooler;

import io.tamada.postgres.pooler.ClientRules;
import io.tamada.postgres.pooler.ServerLoad;
import io.tamada.postgres.pooler.ServerProbe;
import io.tamada.postgres.pooler.TargetWatch;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A server as its watch reports it.
final class FakeServer implements TargetWatch, ServerProbe {

    int major = 17;
    @Nullable String problem = "it has not answered yet";
    @Nullable ClientRules rules;
    Set<String> databases = Set.of("shop");
    Set<String> locked = Set.of();
    Duration unanswered = Duration.ZERO;
    boolean grantsConnect = true;
    int used = 5;
    int loadQueries;
    boolean closed;
    boolean active;
    private boolean ended;

    void fail() {
        problem = "connection refused";
        ended = true;
    }

    @Override
    public @Nullable String problem() {
        return problem;
    }

    @Override
    public int major() {
        return major;
    }

    @Override
    public boolean hasEnded() {
        boolean result = ended;
        ended = false;
        return result;
    }

    @Override
    public Duration unansweredFor() {
        return unanswered;
    }

    @Override
    public Set<String> lockedDatabases() {
        return locked;
    }

    @Override
    public void activate() {
        active = true;
    }

    @Override
    public void close() {
        closed = true;
    }

    @Override
    public ServerLoad load() {
        loadQueries++;
        return new ServerLoad(Fixtures.SLOTS, used);
    }

    @Override
    public Set<String> databases() {
        return databases;
    }

    @Override
    public boolean mayConnect(String role, String database) {
        return grantsConnect;
    }

    @Override
    public @Nullable ClientRules rules() {
        return rules;
    }
}
