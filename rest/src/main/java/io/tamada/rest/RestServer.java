package io.tamada.rest;

import io.tamada.platform.tls.TlsFileException;
import io.tamada.rest.control.ControlPorts;
import io.tamada.rest.http.ConnectionLimits;
import io.tamada.rest.http.FailsafeApi;
import io.tamada.rest.http.HttpServer;
import io.tamada.rest.http.ReadApi;
import java.net.BindException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The REST API server of an agent. It registers no shutdown hook, because the agent determines the
/// order of the shutdown.
public final class RestServer {

    /// The result of starting the server.
    public sealed interface ListenResult {

        /// @param port the one that was bound.
        record Listening(int port) implements ListenResult {}

        /// @param reason one line for the operator.
        record Refused(String reason) implements ListenResult {}
    }

    private final Supplier<RestServerSettings> settings;
    private final ConnectionLimits limits;
    private final ReadApi api;
    private final List<Object> services = new ArrayList<>();
    private @Nullable HttpServer server;

    /// @param settings as they are now; a reload may change some.
    public RestServer(
            Supplier<RestServerSettings> settings,
            ReadApi api,
            FailsafeApi failsafe,
            ControlPorts control) {
        this(
                settings,
                (settings.get().tls() == null ? ConnectionLimits.PLAIN : ConnectionLimits.TLS)
                        .within(ConnectionLimits.descriptors()),
                api,
                failsafe,
                control);
    }

    RestServer(
            Supplier<RestServerSettings> settings,
            ConnectionLimits limits,
            ReadApi api,
            FailsafeApi failsafe,
            ControlPorts control) {
        this.settings = settings;
        this.limits = limits;
        this.api = api;
        services.add(failsafe);
        services.add(control);
    }

    /// Offers an object to the controllers of all modules, which declare its class or one of its
    /// interfaces as a parameter of their constructors. Call this before the server is started.
    public synchronized void provide(Object service) {
        if (server != null) {
            throw new IllegalStateException("the API server is already started");
        }
        services.add(service);
    }

    /// Binds the listen addresses and begins to answer.
    public ListenResult start() {
        return start(/* sharesPort= */ false);
    }

    /// Starts the server while a stand-in process of the same user is still listening on the
    /// address.
    public ListenResult startSharingPort() {
        return start(/* sharesPort= */ true);
    }

    private synchronized ListenResult start(boolean sharesPort) {
        if (server != null) {
            throw new IllegalStateException("the API server is already started");
        }
        HttpServer starting;
        try {
            starting = HttpServer.of(settings, limits, api, services, sharesPort);
        } catch (TlsFileException unusable) {
            return new ListenResult.Refused("restapi: " + unusable.getMessage());
        }
        try {
            int port = starting.listen();
            server = starting;
            return new ListenResult.Listening(port);
        } catch (RuntimeException failure) {
            starting.close();
            return new ListenResult.Refused(reason(failure));
        }
    }

    /// Stops listening and closes every connection. A second call does nothing.
    public synchronized void stop() {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    private String reason(RuntimeException failure) {
        Throwable root = failure;
        while (root.getCause() != null && !(root instanceof BindException)) {
            root = root.getCause();
        }
        RestServerSettings asked = settings.get();
        String listen = String.join(",", asked.hosts()) + ":" + asked.port();
        String text = String.valueOf(root.getMessage());
        if (root instanceof BindException && text.contains("in use")) {
            return "listen address " + listen + " is in use (restapi.listen)";
        }
        return "cannot listen on " + listen + " (restapi.listen): " + text;
    }

    /// Keeps `/liveness` healthy while the HA loop has a good reason not to run yet.
    public void confirmStarting() {
        api.confirmStarting();
    }
}
