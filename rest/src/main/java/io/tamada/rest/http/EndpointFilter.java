package io.tamada.rest.http;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.RequestFilter;
import io.micronaut.http.annotation.ServerFilter;
import io.micronaut.http.filter.FilterContinuation;
import io.micronaut.web.router.RouteAttributes;
import io.micronaut.web.router.RouteInfo;
import io.netty.handler.codec.DateFormatter;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessPort;
import io.tamada.rest.api.Account;
import io.tamada.rest.api.AuditNote;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.Problem;
import io.tamada.rest.control.AccessControl;
import io.tamada.rest.control.ControlPorts;
import jakarta.annotation.PreDestroy;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Surrounds every controller method. It moves the request off the event loop and enforces the
/// access rule, and then the limits of [ParsingMemory]. It also records the request in the audit
/// log. [RequestFilter] has already received the whole body, so argument binding and the controller
/// run on the same thread as this filter.
@ServerFilter(ServerFilter.MATCH_ALL_PATTERN)
final class EndpointFilter {

    /// The request attribute that holds the [Caller].
    static final String CALLER = Caller.class.getName();

    private static final int MAX_WAITING_READS = 4096;

    /// A waiting command holds its body in memory.
    private static final int MAX_WAITING_COMMANDS = 32;

    private static final Duration THREAD_IDLE_TIMEOUT = Duration.ofSeconds(20);

    private static final Problem BUSY =
            Problem.of(503, "busy", "This endpoint is handling too many requests. Retry later.");

    private final AccessPort accounts;
    private final AccessCheck access;
    private final ParsingMemory memory = new ParsingMemory();
    private final Map<RouteInfo<?>, Executor> executors = new ConcurrentHashMap<>();

    /// These are platform threads, because a controller that spins or blocks in native code would
    /// hold up all virtual threads of the agent.
    private final ExecutorService threads =
            new ThreadPoolExecutor(
                    0,
                    Integer.MAX_VALUE,
                    THREAD_IDLE_TIMEOUT.toSeconds(),
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    Thread.ofPlatform().name("rest-", 1).daemon().factory());

    EndpointFilter(ControlPorts ports, FailsafeApi failsafe, Optional<AccessPort> provided) {
        this.accounts = provided.orElse(AccessPort.NONE);
        this.access =
                new AccessCheck(
                        new AccessControl(ports.settings(), ports.snapshots(), accounts), failsafe);
    }

    @RequestFilter
    CompletableFuture<HttpResponse<?>> filter(
            HttpRequest<?> request, FilterContinuation<HttpResponse<?>> controller) {
        RoutedRequest routed = RoutedRequest.of(request);
        RouteInfo<?> route = RouteAttributes.getRouteInfo(request).orElse(null);
        if (route == null) {
            // No controller runs: Micronaut responds with 404 or 405.
            return CompletableFuture.completedFuture(controller.proceed());
        }
        int maxWaiting = routed.isRead() ? MAX_WAITING_READS : MAX_WAITING_COMMANDS;
        try {
            return CompletableFuture.supplyAsync(
                    () -> withDate(routed, handle(request, routed, route, controller)),
                    executors.computeIfAbsent(
                            route, _ -> new EndpointExecutor(threads, maxWaiting)));
        } catch (RejectedExecutionException _) {
            return CompletableFuture.completedFuture(
                    Errors.of(routed.target().path(), BUSY).toResponse());
        }
    }

    private HttpResponse<?> handle(
            HttpRequest<?> request,
            RoutedRequest routed,
            RouteInfo<?> route,
            FilterContinuation<HttpResponse<?>> controller) {
        EndpointRule rule = EndpointRule.of(route.getAnnotationMetadata());
        return switch (access.check(routed, rule)) {
            case AccessCheck.Denied(HttpResponse<?> response, Account account, String reason) -> {
                if (account != null) {
                    var note = new AuditNote();
                    note.add(reason);
                    new RequestAudit(accounts, routed, rule, account).end(response.code(), note);
                }
                yield response;
            }
            case AccessCheck.Granted(Caller caller) -> {
                request.setAttribute(CALLER, caller);
                var audit = new RequestAudit(accounts, routed, rule, caller.account());
                ByteBuffer body = RoutedRequest.takeBody(routed.channel());
                int status = Errors.INTERNAL.status();
                try {
                    HttpResponse<?> response =
                            memory.<HttpResponse<?>>run(
                                    body.duplicate(),
                                    routed.charset(),
                                    rule.level() == AccessLevel.TOKEN,
                                    () -> {
                                        audit.begin(body.duplicate());
                                        return proceedIfText(routed, body, controller);
                                    },
                                    problem ->
                                            Errors.of(routed.target().path(), problem)
                                                    .toResponse());
                    status = response.code();
                    yield response;
                } finally {
                    audit.end(status, caller.audit());
                }
            }
        };
    }

    private static HttpResponse<?> proceedIfText(
            RoutedRequest request,
            ByteBuffer body,
            FilterContinuation<HttpResponse<?>> controller) {
        String path = request.target().path();
        Charset charset = Errors.isVersioned(path) ? StandardCharsets.UTF_8 : request.charset();
        if (BodyEncoding.isText(body, charset)) {
            return controller.proceed();
        }
        String detail = "the body is not valid " + charset.name();
        return Errors.of(path, Problem.of(400, "malformed_json", detail)).toResponse();
    }

    /// Only the responses to commands carry the header `Date`.
    private static HttpResponse<?> withDate(RoutedRequest request, HttpResponse<?> response) {
        return request.isRead()
                ? response
                : response.toMutableResponse()
                        .header("date", DateFormatter.format(Date.from(Instant.now())));
    }

    @PreDestroy
    void close() {
        threads.shutdownNow();
    }
}
