package io.tamada.platform.http;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.platform.runtime.Deadline;
import io.tamada.platform.runtime.RequestThread;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The HTTP client of agents and commands. Each request has its own connection and one deadline,
/// from the name lookup to the last byte. The client follows no redirect and repeats no request.
///
/// The client uses blocking sockets with Netty's HTTP codec, which the REST API has loaded already.
/// It keeps no thread and no connection between requests, whereas `java.net.http` would add both,
/// and several megabytes of classes, to an idle agent.
///
/// @param tls null for the certificate authorities of the Java runtime.
/// @param verifiesHostName whether the server's certificate must be issued for the host of the URL.
/// @param connectTimeout limits the connection attempt and the TLS handshake; null if only the
///     timeout of the whole request limits them.
/// @param bodyLimitBytes the largest accepted response body, or [#IGNORE_BODY]. It also limits the
///     number of JSON tokens in the body.
/// @param proxy null for a direct connection.
@RecordBuilder
public record WebClient(
        @Nullable SSLContext tls,
        boolean verifiesHostName,
        @Nullable Duration connectTimeout,
        int bodyLimitBytes,
        @Nullable WebProxy proxy)
        implements WebClientBuilder.With {

    /// With this limit the client reads only the status and the headers of a response.
    public static final int IGNORE_BODY = -1;

    public static final WebClient DEFAULT = new WebClient(null, true, null, 8 << 20, null);

    static {
        HttpMessageCodec.preload();
    }

    /// Sends a request and waits for the response.
    ///
    /// The request runs on a thread of its own, because neither a timeout nor an interrupt can stop
    /// a name lookup or a blocked write.
    ///
    /// @throws UnknownHostException if the host name cannot be resolved. Nothing was sent.
    /// @throws ConnectException if no connection was established, or if it was closed before the
    ///     whole request was sent. After a timeout, its cause is a [SocketTimeoutException].
    /// @throws SocketTimeoutException if the response was not complete in time.
    /// @throws InterruptedIOException if the calling thread was interrupted.
    public WebResponse send(WebRequest request, Duration timeout) throws IOException {
        HttpTransfer transfer = new HttpTransfer(this, Deadline.after(timeout));
        FutureTask<WebResponse> response = new FutureTask<>(() -> transfer.execute(request));
        RequestThread.start("http-request", response);
        try {
            return response.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof IOException cause
                    ? cause
                    : new IOException(String.valueOf(failure.getCause()), failure);
        } catch (TimeoutException _) {
            transfer.abort();
            throw transfer.timeout();
        } catch (InterruptedException _) {
            transfer.abort();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
