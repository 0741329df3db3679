package io.tamada.rest.http;

import io.micronaut.core.convert.ArgumentConversionContext;
import io.micronaut.core.type.Argument;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.bind.binders.TypedRequestArgumentBinder;
import io.tamada.rest.api.Caller;
import jakarta.inject.Singleton;

/// Passes the [Caller] to the controller methods that declare it as a parameter.
@Singleton
final class CallerBinder implements TypedRequestArgumentBinder<Caller> {

    @Override
    public Argument<Caller> argumentType() {
        return Argument.of(Caller.class);
    }

    @Override
    public BindingResult<Caller> bind(
            ArgumentConversionContext<Caller> context, HttpRequest<?> request) {
        return () -> request.getAttribute(EndpointFilter.CALLER, Caller.class);
    }
}
