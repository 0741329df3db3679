package io.tamada.platform.http;

import io.tamada.platform.runtime.Deadline;
import io.tamada.platform.runtime.RequestThread;
import io.tamada.platform.tls.TlsFileException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends one request to several members in parallel, and waits for the last response or the
/// deadline.
///
/// Each request runs on its own platform thread. A name lookup is a native call that no deadline
/// can stop, so it must neither occupy a carrier of virtual threads nor keep the caller waiting.
/// Such a thread can outlive the call, and the number of such threads is bounded.
public final class PeerRound {

    private static final Logger LOG = LoggerFactory.getLogger(PeerRound.class);

    /// The limit includes abandoned requests. Node discovery can list up to a hundred addresses.
    private static final int REQUEST_LIMIT = 128;

    /// A status document has about 1 kB. No usable response is larger than this.
    private static final int BODY_LIMIT_BYTES = 256 * 1024;

    /// The responses of one round are in memory together, so many targets share this limit.
    private static final int ROUND_LIMIT_BYTES = 4 << 20;

    /// @param url API URL of the member.
    public record PeerTarget(String name, String url) {

        boolean isSecure() {
            return url.toLowerCase(Locale.ROOT).startsWith("https://");
        }
    }

    /// Converts a response, or the lack of one, into the caller's result.
    public interface ResponseParser<T> {
        T answered(String name, WebResponse answer) throws IOException;

        /// Returns a second request, whose response replaces the first; null if there is none.
        default @Nullable PeerRequest next(WebResponse first) throws IOException {
            return null;
        }

        T missing(String name, String reason);
    }

    /// @param stamps identify the versions of the files from which the context was made.
    private record CachedTlsContext(List<String> stamps, SSLContext context) {}

    private final @Nullable PeerTls tls;
    private final @Nullable IdleConnections idle;
    private volatile @Nullable CachedTlsContext prepared;
    private final Semaphore free = new Semaphore(REQUEST_LIMIT);

    /// @param tls null for servers that are not members. Their certificates are verified, including
    ///     the host name, against the certificate authorities of the Java runtime.
    public PeerRound(@Nullable PeerTls tls) {
        this(tls, null);
    }

    private PeerRound(@Nullable PeerTls tls, @Nullable IdleConnections idle) {
        this.tls = tls;
        this.idle = idle;
    }

    /// Creates an instance for reads that are repeated all day, which keeps its TLS connections.
    public static PeerRound keepingConnections(PeerTls tls) {
        return new PeerRound(tls, new IdleConnections());
    }

    /// Returns one result for each target, in the same order.
    public <T> List<T> send(
            List<PeerTarget> targets,
            PeerRequest request,
            Duration timeout,
            ResponseParser<T> reading) {
        // The first use of this class loads the codec, which must not consume the timeout.
        WebClient defaults = WebClient.DEFAULT;
        Deadline deadline = Deadline.after(timeout);
        SSLContext context =
                tls != null && targets.stream().anyMatch(PeerTarget::isSecure)
                        ? tlsContext(tls)
                        : null;
        WebClient client =
                defaults.with()
                        .tls(context)
                        .verifiesHostName(tls == null)
                        .bodyLimitBytes(
                                Math.min(
                                        BODY_LIMIT_BYTES,
                                        ROUND_LIMIT_BYTES / Math.max(1, targets.size())))
                        .build();
        AtomicReferenceArray<@Nullable T> results = new AtomicReferenceArray<>(targets.size());
        CountDownLatch unanswered = new CountDownLatch(targets.size());
        List<HttpTransfer> transfers = new ArrayList<>(targets.size());
        for (int i = 0; i < targets.size(); i++) {
            PeerTarget target = targets.get(i);
            HttpTransfer transfer = new HttpTransfer(client, deadline, idle);
            transfers.add(transfer);
            int slot = i;
            boolean lacksTls = tls != null && context == null && target.isSecure();
            if (lacksTls || !free.tryAcquire()) {
                String reason =
                        lacksTls ? "TLS is not usable here" : "too many requests are under way";
                results.set(slot, reading.missing(target.name(), reason));
                unanswered.countDown();
                continue;
            }
            Runnable exchange =
                    () -> {
                        try {
                            results.set(slot, result(target, transfer, request, reading));
                        } finally {
                            free.release();
                            unanswered.countDown();
                        }
                    };
            try {
                RequestThread.start("ask-" + target.name(), exchange);
            } catch (IOException refusal) {
                results.set(
                        slot, reading.missing(target.name(), String.valueOf(refusal.getMessage())));
                free.release();
                unanswered.countDown();
            }
        }
        await(unanswered, deadline);
        List<T> all = new ArrayList<>(targets.size());
        for (int i = 0; i < targets.size(); i++) {
            T result = results.get(i);
            transfers.get(i).abort();
            all.add(
                    result == null
                            ? reading.missing(targets.get(i).name(), HttpTransfer.TIMED_OUT)
                            : result);
        }
        return all;
    }

    private static <T> T result(
            PeerTarget target,
            HttpTransfer transfer,
            PeerRequest request,
            ResponseParser<T> reading) {
        String name = target.name();
        try {
            WebResponse first = transfer.execute(request.to(target.url()));
            PeerRequest next = reading.next(first);
            return reading.answered(
                    name, next == null ? first : transfer.execute(next.to(target.url())));
        } catch (IOException | RuntimeException failure) {
            String reason = failure.getMessage();
            return reading.missing(
                    name, reason == null ? failure.getClass().getSimpleName() : reason);
        }
    }

    /// Returns the same context until one of its files changes. Reading keys is slow on a busy
    /// machine, a kept context resumes TLS sessions, and a leader election leaves little time for a
    /// response. Returns null if the files cannot be used; members with `http` URLs are still
    /// asked.
    private @Nullable SSLContext tlsContext(PeerTls tls) {
        try {
            List<String> stamps = tls.stamps();
            CachedTlsContext before = prepared;
            if (before != null && before.stamps().equals(stamps)) {
                return before.context();
            }
            SSLContext context = tls.context();
            prepared = new CachedTlsContext(stamps, context);
            return context;
        } catch (TlsFileException | GeneralSecurityException unusable) {
            LOG.warn("Cannot use TLS for requests to other members: {}", unusable.getMessage());
            return null;
        }
    }

    private static void await(CountDownLatch unanswered, Deadline deadline) {
        try {
            boolean _ = unanswered.await(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            // The caller is being stopped. It gets the results so far, and sees the interrupt.
            Thread.currentThread().interrupt();
        }
    }
}
