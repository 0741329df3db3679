package io.tamada.rest.http;

import io.micronaut.core.convert.exceptions.ConversionErrorException;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Error;
import io.micronaut.http.exceptions.ContentLengthExceededException;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.http.server.exceptions.NotAllowedException;
import io.micronaut.web.router.exceptions.UnsatisfiedBodyRouteException;
import io.micronaut.web.router.exceptions.UnsatisfiedRouteException;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns every exception of routing, argument binding or a controller into an error response. Only
/// the message of a [ProblemException] reaches the client, because others may contain secrets.
@Controller
final class ErrorController {

    private static final Logger LOG = LoggerFactory.getLogger(ErrorController.class);

    @Error(global = true)
    HttpResponse<byte[]> handle(HttpRequest<?> request, Throwable failure) {
        return answer(RoutedRequest.of(request), failure).toResponse();
    }

    static ReadResponse answer(RoutedRequest request, Throwable failure) {
        String path = request.target().path();
        return switch (failure) {
            case ProblemException e -> Errors.of(path, e.problem());
            case UnavailableException e ->
                    Errors.of(path, ProblemException.unavailable(e.getMessage()).problem());
            case NotAllowedException e -> notAllowed(request, e.getAllowedMethods());
            case HttpStatusException e when e.getStatus() == HttpStatus.NOT_FOUND ->
                    HealthPath.of(request.target()) == null
                            ? Errors.notFound(path)
                            : notAllowed(request, Set.of());
            case ContentLengthExceededException _ -> Errors.of(path, RequestFilter.tooLarge());
            case InterruptedException _ ->
                    Errors.of(
                            path,
                            ProblemException.unavailable("The agent is shutting down.").problem());
            case UnsatisfiedBodyRouteException _ ->
                    invalid(path, "The request has no body; a JSON object is expected.");
            case UnsatisfiedRouteException e ->
                    invalid(
                            path,
                            "The parameter %s is missing or invalid."
                                    .formatted(e.getArgument().getName()));
            case ConversionErrorException e ->
                    invalid(
                            path,
                            "The parameter %s has an invalid value."
                                    .formatted(e.getArgument().getName()));
            default -> {
                LOG.error("{} has failed", request, failure);
                yield Errors.of(path, Errors.INTERNAL);
            }
        };
    }

    private static ReadResponse invalid(String path, String detail) {
        return Errors.of(path, ProblemException.invalidRequest(detail).problem());
    }

    private static ReadResponse notAllowed(RoutedRequest request, Set<String> ofControllers) {
        List<String> declared = new ArrayList<>(ofControllers);
        if (HealthPath.of(request.target()) != null) {
            declared.add("GET");
        }
        return Errors.notAllowed(request.target().path(), request.method(), declared);
    }
}
