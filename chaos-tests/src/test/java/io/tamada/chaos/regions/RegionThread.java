package io.tamada.chaos.regions;

import io.tamada.chaos.simulation.Coroutine;
import java.time.Duration;
import java.util.function.Consumer;

/// A thread of an agent or of the operator, which waits in virtual time.
final class RegionThread {

    private final RegionWorld world;
    private final Coroutine coroutine;

    private long waits;
    private boolean isSleeping;
    private boolean wasWoken;
    private boolean isKilled;

    RegionThread(RegionWorld world, Consumer<RegionThread> body) {
        this.world = world;
        this.coroutine = new Coroutine(() -> body.accept(this));
        resumeAfter(Duration.ZERO);
    }

    private void resumeAfter(Duration delay) {
        long wait = waits;
        world.scheduler.after(
                delay.toNanos(),
                () -> {
                    if (!isKilled && wait == waits) {
                        waits++;
                        world.running = this;
                        coroutine.resume();
                    }
                });
    }

    /// Waits for this time, whatever happens meanwhile.
    void pass(Duration time) {
        resumeAfter(time);
        Coroutine.suspend();
    }

    /// Waits for this time, or until [#wake] is called.
    void sleep(Duration time) {
        isSleeping = true;
        pass(wasWoken ? Duration.ofMillis(1) : time);
        isSleeping = false;
        wasWoken = false;
    }

    void wake() {
        if (isSleeping && !wasWoken) {
            resumeAfter(Duration.ofMillis(1));
        }
        wasWoken = true;
    }

    void kill() {
        isKilled = true;
    }
}
