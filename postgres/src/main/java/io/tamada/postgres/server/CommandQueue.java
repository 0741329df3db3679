package io.tamada.postgres.server;

import io.tamada.platform.runtime.Deadline;
import io.tamada.platform.runtime.RequestThread;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Short work on the running server, one piece after the other, on a thread that lives only while
/// there is some. Equal pieces that wait are done once.
public final class CommandQueue {

    private static final Logger LOG = LoggerFactory.getLogger(CommandQueue.class);

    static final int LIMIT = 64;

    public interface Work {
        void run() throws Exception;
    }

    private final String name;
    private final Map<Object, Work> waiting = new LinkedHashMap<>();
    private boolean working;

    public CommandQueue(String name) {
        this.name = name;
    }

    /// @param key what makes two pieces equal.
    /// @return false if the queue is full, or no thread can be started.
    public synchronized boolean add(Object key, Work work) {
        if (waiting.size() >= LIMIT && !waiting.containsKey(key)) {
            return false;
        }
        if (!working) {
            try {
                RequestThread.start(name, this::drain);
            } catch (IOException refusal) {
                LOG.warn("{} has failed: {}", key, refusal.getMessage());
                return false;
            }
            working = true;
        }
        waiting.put(key, work);
        return true;
    }

    synchronized boolean isWorking() {
        return working;
    }

    /// Leaves out what waits, and lets what is under way come to its end, for so long at the most.
    void close(Duration atMost) {
        synchronized (this) {
            waiting.clear();
        }
        try {
            awaitIdle(atMost);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Waits until nothing is left to do, for so long at the most.
    public synchronized void awaitIdle(Duration atMost) throws InterruptedException {
        Deadline deadline = Deadline.after(atMost);
        for (long left = atMost.toNanos();
                working && left > 0;
                left = deadline.remaining().toNanos()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    private void drain() {
        for (Map.Entry<Object, Work> next = next(); next != null; next = next()) {
            try {
                next.getValue().run();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } catch (Exception failure) {
                LOG.warn("{} has failed: {}", next.getKey(), failure.getMessage());
            }
        }
    }

    private synchronized Map.@Nullable Entry<Object, Work> next() {
        Map.Entry<Object, Work> first =
                waiting.isEmpty() ? null : waiting.entrySet().iterator().next();
        if (first == null) {
            working = false;
            notifyAll();
            return null;
        }
        Map.Entry<Object, Work> taken = Map.entry(first.getKey(), first.getValue());
        waiting.remove(first.getKey());
        return taken;
    }
}
