package io.tamada.rest.http;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.MutableHttpResponse;
import io.micronaut.http.server.exceptions.response.ErrorContext;
import io.micronaut.http.server.exceptions.response.ErrorResponseProcessor;
import jakarta.inject.Singleton;

/// Provides the body of the errors that do not reach [ErrorController], such as the 404 for a
/// controller that returns null.
@Singleton
final class ErrorBody implements ErrorResponseProcessor<byte[]> {

    @Override
    public MutableHttpResponse<byte[]> processResponse(
            ErrorContext context, MutableHttpResponse<?> response) {
        String path = context.getRequest().getPath();
        return (response.code() == HttpStatus.NOT_FOUND.getCode()
                        ? Errors.notFound(path)
                        : Errors.of(path, Errors.INTERNAL))
                .toResponse();
    }
}
