package io.tamada.rest;

import io.micronaut.context.annotation.Requires;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A controller under `/v1`, written as a feature would write it.
@Controller("/v1/samples")
@Requires(beans = SampleController.SampleService.class)
final class SampleController {

    static final class SampleService {
        final AtomicInteger changes = new AtomicInteger();
        final Semaphore blocked = new Semaphore(0);
        final CountDownLatch release = new CountDownLatch(1);
    }

    record SampleOwner(String roleName) {}

    record SampleRequest(
            String databaseName,
            @Nullable Integer maxSize,
            boolean dryRun,
            @Nullable List<SampleOwner> owners) {

        SampleRequest {
            if (databaseName.isEmpty()) {
                throw ProblemException.invalidRequest("database_name must not be empty.");
            }
        }
    }

    record SampleResponse(String databaseName, @Nullable String createdBy, Instant createdAt) {}

    private final SampleService service;

    SampleController(SampleService service) {
        this.service = service;
    }

    @Post
    @RequiresAccess(AccessLevel.AUTHENTICATED)
    @RequiresRole(AccessRole.OPERATOR)
    HttpResponse<SampleResponse> create(Caller caller, @Body SampleRequest request) {
        service.changes.incrementAndGet();
        return HttpResponse.created(
                new SampleResponse(request.databaseName(), caller.actor(), Instant.EPOCH));
    }

    @Get("/named/{name}")
    @RequiresAccess(AccessLevel.PUBLIC)
    @Nullable SampleResponse show(
            @PathVariable String name, @QueryValue(defaultValue = "0") int second) {
        return switch (name) {
            case "null" -> null;
            case "locked" -> throw new ProblemException(409, "sample_locked", "It is locked.");
            case "bug" -> throw new IllegalStateException("password=hunter2");
            case "error" -> throw new AssertionError("password=hunter2");
            default -> new SampleResponse(name, null, Instant.ofEpochSecond(second));
        };
    }

    @Post("/thread")
    @RequiresAccess(AccessLevel.AUTHENTICATED)
    @RequiresRole(AccessRole.OPERATOR)
    List<String> thread(@Body SampleOwner owner) {
        return List.of(Thread.currentThread().getName());
    }

    @Get("/blocking")
    @RequiresAccess(AccessLevel.PUBLIC)
    List<String> block() throws InterruptedException {
        service.blocked.release();
        service.release.await();
        return List.of();
    }

    @Get("/without-rule")
    List<Integer> withoutRule() {
        return List.of(service.changes.incrementAndGet());
    }

    @Post("/without-role")
    @RequiresAccess(AccessLevel.AUTHENTICATED)
    List<String> withoutRole() {
        return List.of("reached");
    }

    @Post("/public-change")
    @RequiresAccess(AccessLevel.PUBLIC)
    List<Integer> publicChange() {
        return List.of(service.changes.incrementAndGet());
    }

    @Post("/operator-change")
    @RequiresAccess(AccessLevel.OPERATOR)
    @RequiresRole(AccessRole.OPERATOR)
    List<Integer> operatorChange() {
        return List.of(service.changes.incrementAndGet());
    }
}
