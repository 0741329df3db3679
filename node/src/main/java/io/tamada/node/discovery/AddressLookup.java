package io.tamada.node.discovery;

import io.tamada.core.membership.DiscoveryResult;
import io.tamada.core.membership.DiscoveryResult.Listed;
import io.tamada.core.membership.DiscoveryResult.Location;
import io.tamada.core.membership.DiscoveryResult.Unusable;
import io.tamada.platform.runtime.Deadline;
import io.tamada.platform.runtime.RequestThread;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Resolves all addresses of one DNS name. The lookup is a native call without a timeout, so it
/// runs on its own thread. A new lookup is never started while the previous one is pending.
final class AddressLookup {

    private final String name;
    private @Nullable CompletableFuture<DiscoveryResult> pending;

    AddressLookup(String name) {
        this.name = name;
    }

    void begin() {
        if (pending == null || pending.isDone()) {
            CompletableFuture<DiscoveryResult> asked = new CompletableFuture<>();
            pending = asked;
            try {
                RequestThread.start("dns", () -> asked.complete(lookUp()));
            } catch (IOException refusal) {
                asked.complete(new Unusable(source(), String.valueOf(refusal.getMessage())));
            }
        }
    }

    DiscoveryResult answerBy(Deadline deadline) {
        if (pending == null) {
            return new Unusable(source(), "not queried yet");
        }
        try {
            return pending.get(Math.max(1, deadline.remaining().toNanos()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            return new Unusable(source(), "the lookup timed out");
        } catch (ExecutionException bug) {
            return new Unusable(source(), String.valueOf(bug.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Unusable(source(), "interrupted");
        }
    }

    private String source() {
        return "DNS " + name;
    }

    private DiscoveryResult lookUp() {
        try {
            List<Location> found = new ArrayList<>();
            for (InetAddress address : InetAddress.getAllByName(name)) {
                found.add(new Location(address.getHostAddress(), 0));
            }
            return new Listed(source(), found);
        } catch (UnknownHostException | SecurityException unknown) {
            return new Unusable(source(), "the name cannot be resolved");
        }
    }
}
