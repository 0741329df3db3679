package io.tamada.platform.http;

import io.tamada.core.net.HostPort;
import io.tamada.platform.http.IdleConnections.OpenConnection;
import io.tamada.platform.os.TcpKeepAlive;
import io.tamada.platform.runtime.Deadline;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// Connects to a server, directly or through a proxy, and sends requests before one deadline.
/// Another thread can abort the transfer.
final class HttpTransfer {

    static final String TIMED_OUT = "no answer in time";

    private static final Pattern URL =
            Pattern.compile("(?is)http(?<secure>s)?://[^/?#]*(?<target>[^#]*).*");
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;
    private static final int OK = 200;

    private final WebClient client;
    private final Deadline deadline;
    private final @Nullable IdleConnections idle;
    private @Nullable Socket socket;
    private boolean aborted;
    private boolean sent;

    HttpTransfer(WebClient client, Deadline deadline) {
        this(client, deadline, null);
    }

    /// @param idle provides and receives the connections of `GET` requests with TLS; null if every
    ///     request has a new connection.
    HttpTransfer(WebClient client, Deadline deadline, @Nullable IdleConnections idle) {
        this.idle = idle;
        this.client = client;
        this.deadline = deadline;
    }

    /// Sends one request. See [WebClient#send] for the exceptions.
    WebResponse execute(WebRequest request) throws IOException {
        Matcher url = URL.matcher(request.url());
        boolean valid = url.matches();
        boolean secure = valid && url.group("secure") != null;
        int defaultPort = secure ? HTTPS_PORT : HTTP_PORT;
        HostPort server = valid ? HostPort.ofUrl(request.url(), defaultPort) : null;
        if (server == null) {
            throw new ConnectException("its URL cannot be used");
        }
        String target = url.group("target").replaceAll("[\\s\\p{Cntrl}]", "");
        if (!target.startsWith("/")) {
            target = "/" + target;
        }
        String host = server.host().contains(":") ? "[" + server.host() + "]" : server.host();
        String authority = server.port() == defaultPort ? host : host + ":" + server.port();
        WebProxy proxy = client.proxy();
        if (idle != null && secure && proxy == null && request.method().equals("GET")) {
            try {
                return executeAndKeep(idle, server, request.withHeader("Host", authority), target);
            } catch (SocketTimeoutException _) {
                throw timeout();
            }
        }
        WebRequest addressed =
                request.withHeader("Host", authority).withHeader("Connection", "close");
        try (Socket plain = new Socket()) {
            connect(plain, proxy == null ? server : proxy.address());
            if (secure) {
                if (proxy != null) {
                    openTunnel(plain, proxy, host + ":" + server.port());
                }
                try (Socket secured = startTls(plain, server)) {
                    return exchange(secured, addressed, target, client.bodyLimitBytes());
                }
            }
            return proxy == null
                    ? exchange(plain, addressed, target, client.bodyLimitBytes())
                    : exchange(
                            plain,
                            addressed.withHeader("Proxy-Authorization", proxy.authorization()),
                            "http://" + authority + target,
                            client.bodyLimitBytes());
        } catch (SocketTimeoutException _) {
            throw timeout();
        }
    }

    private WebResponse executeAndKeep(
            IdleConnections connections, HostPort server, WebRequest request, String target)
            throws IOException {
        OpenConnection earlier = connections.take(server, client.tls());
        if (earlier != null) {
            try {
                return exchangeAndKeep(connections, server, earlier, request, target);
            } catch (SocketTimeoutException late) {
                throw late;
            } catch (IOException _) {
                // The server may have closed the idle connection, and a read can be repeated.
            }
        }
        Socket plain = new Socket();
        try {
            connect(plain, server);
            var opened = new OpenConnection(plain, startTls(plain, server), client.tls());
            return exchangeAndKeep(connections, server, opened, request, target);
        } catch (IOException | RuntimeException failure) {
            plain.close();
            throw failure;
        }
    }

    private WebResponse exchangeAndKeep(
            IdleConnections connections,
            HostPort server,
            OpenConnection connection,
            WebRequest request,
            String target)
            throws IOException {
        boolean isReusable = false;
        try {
            register(connection.plain());
            WebResponse response =
                    exchange(connection.secured(), request, target, client.bodyLimitBytes());
            isReusable =
                    response.headers().containsKey("content-length")
                            && !"close".equalsIgnoreCase(response.headers().get("connection"));
            return response;
        } finally {
            if (isReusable && release()) {
                connections.keep(server, connection);
            } else {
                connection.close();
            }
        }
    }

    /// Keeps a later abort from closing the connection. Returns false if that is too late.
    private synchronized boolean release() {
        socket = null;
        return !aborted;
    }

    /// Closes the connection, and prevents a later one.
    synchronized void abort() {
        aborted = true;
        try {
            if (socket != null) {
                socket.close();
            }
        } catch (IOException _) {
            // The connection is abandoned in any case.
        }
    }

    /// Returns the exception that describes a timeout at this stage of the transfer.
    synchronized IOException timeout() {
        var timeout = new SocketTimeoutException(TIMED_OUT);
        return sent ? timeout : connectFailure(timeout);
    }

    private void connect(Socket plain, HostPort address) throws IOException {
        try {
            var resolved = new InetSocketAddress(address.host(), address.port());
            plain.connect(resolved, connectMillis());
            plain.setTcpNoDelay(true);
            TcpKeepAlive.enable(plain);
            register(plain);
        } catch (UnknownHostException _) {
            throw new UnknownHostException("unknown host " + address.host());
        } catch (IOException failure) {
            throw connectFailure(failure);
        }
    }

    private synchronized void register(Socket connected) throws SocketTimeoutException {
        requireNotAborted();
        socket = connected;
    }

    private synchronized void beginSending() throws SocketTimeoutException {
        requireNotAborted();
        sent = true;
    }

    private synchronized void requireNotAborted() throws SocketTimeoutException {
        if (aborted) {
            throw new SocketTimeoutException(TIMED_OUT);
        }
    }

    private static ConnectException connectFailure(IOException cause) {
        var failure =
                new ConnectException(
                        cause instanceof SocketTimeoutException ? TIMED_OUT : cause.getMessage());
        failure.initCause(cause);
        return failure;
    }

    /// A server closes the connection of a client that is too slow, for example on a busy machine.
    /// It has no complete request then, so the caller may send the request again.
    private static ConnectException closedEarly(IOException cause) {
        var failure = new ConnectException("the connection was closed before the request was sent");
        failure.initCause(cause);
        return failure;
    }

    private void openTunnel(Socket plain, WebProxy proxy, String authority) throws IOException {
        WebRequest request =
                WebRequest.of("CONNECT", authority, null)
                        .withHeader("Host", authority)
                        .withHeader("Proxy-Authorization", proxy.authorization());
        int status = exchange(plain, request, authority, WebClient.IGNORE_BODY).status();
        if (status != OK) {
            throw new ConnectException("the proxy refused the tunnel with HTTP status " + status);
        }
    }

    private Socket startTls(Socket plain, HostPort server) throws IOException {
        SSLContext tls = client.tls();
        try {
            tls = tls == null ? SSLContext.getDefault() : tls;
        } catch (NoSuchAlgorithmException unusable) {
            throw new IOException("TLS cannot be used: " + unusable.getMessage(), unusable);
        }
        plain.setSoTimeout(connectMillis());
        var secured =
                (SSLSocket)
                        tls.getSocketFactory()
                                .createSocket(plain, server.host(), server.port(), true);
        if (client.verifiesHostName()) {
            SSLParameters parameters = secured.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            secured.setSSLParameters(parameters);
        }
        try {
            secured.startHandshake();
        } catch (SocketException closed) {
            throw closedEarly(closed);
        } catch (SSLHandshakeException failure) {
            throw failure.getCause() instanceof EOFException ? closedEarly(failure) : failure;
        }
        return secured;
    }

    private WebResponse exchange(Socket connected, WebRequest request, String target, int limit)
            throws IOException {
        try (HttpMessageCodec codec = new HttpMessageCodec(limit)) {
            beginSending();
            try {
                connected.getOutputStream().write(codec.encode(request, target));
            } catch (SocketException closed) {
                throw closedEarly(closed);
            }
            byte[] buffer = new byte[8192];
            WebResponse response = null;
            while (response == null) {
                // The timeout shrinks with every read, so a server that trickles gains no time.
                connected.setSoTimeout(remainingMillis());
                int count = connected.getInputStream().read(buffer);
                response = count < 0 ? codec.endOfInput() : codec.decode(buffer, count);
            }
            return response;
        }
    }

    private int connectMillis() throws SocketTimeoutException {
        Duration limit = client.connectTimeout();
        int remaining = remainingMillis();
        return limit == null ? remaining : (int) Math.min(remaining, limit.toMillis());
    }

    private int remainingMillis() throws SocketTimeoutException {
        long remaining = deadline.remaining().toMillis();
        if (remaining <= 0) {
            throw new SocketTimeoutException(TIMED_OUT);
        }
        return (int) Math.min(remaining, Integer.MAX_VALUE);
    }
}
