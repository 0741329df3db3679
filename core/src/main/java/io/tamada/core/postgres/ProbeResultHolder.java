package io.tamada.core.postgres;

import io.tamada.core.member.MemberState;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The latest answer of the local server to the status query, which runs on a clock of its own
/// (every second), so that health answers do not depend on the loop. Safe for many readers.
public final class ProbeResultHolder {

    /// An answer this old or older says nothing about now. The server is asked every second, and
    /// may take one and a half to answer: the next one has not come in time.
    public static final Duration FRESH = Duration.ofSeconds(4);

    /// @param status the answer; null when the server did not answer.
    /// @param askedAt when the query was sent.
    /// @param state what the process is doing, for documents: running, starting, stopping,
    ///     stopped, ...
    public record ProbeReading(
            @Nullable ServerStatus status, Monotonic askedAt, MemberState state) {}

    private final AtomicReference<@Nullable ProbeReading> latest = new AtomicReference<>();

    private volatile ClientAccess access = ClientAccess.USUAL;
    private volatile Runnable asker = () -> {};

    /// Whoever publishes hears from here on when somebody cannot wait for the next second.
    ///
    /// @param hurry lets the server be asked soon; called by any thread, must not wait.
    public void onDemand(Runnable hurry) {
        asker = hurry;
    }

    /// Wants a reading that is asked for from now on.
    public void demand() {
        asker.run();
    }

    public void publish(ProbeReading reading) {
        latest.set(reading);
    }

    public @Nullable ProbeReading latest() {
        return latest.get();
    }

    public void publishAccess(ClientAccess current) {
        access = current;
    }

    public ClientAccess access() {
        return access;
    }
}
