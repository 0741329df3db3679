package io.tamada.agent.fencing;

import io.tamada.platform.os.WatchdogDevice;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A device that counts nothing down and remembers what it was told.
final class FakeDevice implements WatchdogDevice {
    final List<String> calls = new ArrayList<>();
    @Nullable String unusable;
    boolean stoppable = true;

    /// As a driver with `nowayout`, which says that it could be stopped.
    boolean refusesToStop;

    int longestSeconds = 60;
    int roundedUpToSeconds = 1;

    @Override
    public @Nullable String whyUnusable() {
        return unusable;
    }

    @Override
    public @Nullable String open() {
        calls.add("open");
        return unusable;
    }

    @Override
    public boolean isStoppable() {
        return stoppable;
    }

    @Override
    public int setTimeoutSeconds(int seconds) {
        calls.add("timeout " + seconds);
        int rounded = (seconds + roundedUpToSeconds - 1) / roundedUpToSeconds * roundedUpToSeconds;
        return seconds > longestSeconds ? -1 : rounded;
    }

    @Override
    public boolean keepAlive() {
        calls.add("alive");
        return true;
    }

    @Override
    public boolean stop() {
        calls.add("stop");
        return !refusesToStop;
    }
}
