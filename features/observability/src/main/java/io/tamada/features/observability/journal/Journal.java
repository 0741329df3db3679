package io.tamada.features.observability.journal;

import io.tamada.platform.os.FileFailure;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/// The journal of this node. The newest entries are kept in memory for the REST API, and all
/// entries are queued for a file of bounded size. Only [#open] and [#flush] wait for the disk. If
/// the disk hangs, entries are dropped and counted.
public final class Journal {

    /// The number of entries that are kept in memory, and the most that the REST API returns.
    public static final int SHOWN = 500;

    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
    private static final long FILE_LIMIT_BYTES = 1 << 20;
    private static final int WAITING_LIMIT = 1_000;

    private final JournalSink sink;
    private final Path directory;
    private final Runnable requestFlush;
    private final ArrayDeque<String> shown = new ArrayDeque<>();
    private final Queue<String> waiting = new ArrayBlockingQueue<>(WAITING_LIMIT);
    private final AtomicLong number = new AtomicLong();
    private final AtomicLong lost = new AtomicLong();
    private boolean warned;
    private boolean ended;

    /// @param directory the agent's state directory.
    /// @param requestFlush makes another thread call [#flush].
    public Journal(Path directory, Runnable requestFlush) {
        this(directory, new JournalFile(directory, FILE_LIMIT_BYTES), requestFlush);
    }

    Journal(Path directory, JournalSink sink, Runnable requestFlush) {
        this.directory = directory;
        this.sink = sink;
        this.requestFlush = requestFlush;
    }

    /// Reads the entries of earlier runs of the agent. An unreadable file is treated as empty.
    public void open() {
        try {
            for (String line : JournalFile.latest(directory, SHOWN)) {
                JsonNode json = ApiJson.parse(line);
                if (json.isObject()) {
                    show(line);
                    number.accumulateAndGet(json.path("seq").asLong(0), Math::max);
                }
            }
        } catch (NoSuchFileException _) {
            // This is the first run of the agent.
        } catch (IOException unreadable) {
            LOG.warn("cannot read the journal in {}: {}", directory, FileFailure.text(unreadable));
        }
    }

    /// Whether the previous run of the agent did not record its exit. Call it before [#add].
    public boolean isBrokenOff() {
        return latest(1).stream()
                .anyMatch(line -> !ApiJson.parse(line).path("what").asString("").equals("ended"));
    }

    /// Adds the entry for the agent's exit. Later entries are ignored, because [#isBrokenOff]
    /// would take them for a crash.
    public void addLast(JournalEntry event) {
        synchronized (shown) {
            add(event);
            ended = true;
        }
    }

    public void add(JournalEntry event) {
        synchronized (shown) {
            if (ended) {
                return;
            }
            String line = event.line(number.incrementAndGet());
            show(line);
            if (!waiting.offer(line)) {
                lost.incrementAndGet();
            }
        }
        requestFlush.run();
    }

    private void show(String line) {
        if (shown.size() >= SHOWN) {
            shown.removeFirst();
        }
        shown.add(line);
    }

    /// Returns the newest entries as JSON objects, in chronological order.
    public List<String> latest(int most) {
        synchronized (shown) {
            return shown.stream().skip(Math.max(0, shown.size() - most)).toList();
        }
    }

    /// The number of dropped entries that the file does not mention yet.
    long lost() {
        return lost.get();
    }

    /// Writes the queued entries to the file.
    public synchronized void flush() {
        for (String line = waiting.poll(); line != null; line = waiting.poll()) {
            try {
                accountForLost();
                sink.write(line);
                warned = false;
            } catch (IOException failure) {
                lost.incrementAndGet();
                if (!warned) {
                    warned = true;
                    LOG.warn("cannot write the journal: {}", FileFailure.text(failure));
                }
            }
        }
    }

    /// Marks a gap in the file, so that a reader does not conclude that nothing has happened.
    private void accountForLost() throws IOException {
        long count = lost.get();
        if (count > 0) {
            JournalEntry gap =
                    new JournalEntry(
                            Instant.now(), JournalEntry.EntryKind.LOST, Map.of("lines", count));
            sink.write(gap.line(number.incrementAndGet()));
            lost.addAndGet(-count);
        }
    }
}
