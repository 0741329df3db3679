package io.tamada.rest.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Declares who may call an endpoint. An annotation on a method overrides the one on its
/// controller. An endpoint without this annotation refuses every request, and so does an endpoint
/// under `/v1` that changes something and is not [AccessLevel#AUTHENTICATED].
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface RequiresAccess {

    AccessLevel value();
}
