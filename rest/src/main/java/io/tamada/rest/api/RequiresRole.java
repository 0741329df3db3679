package io.tamada.rest.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Declares the lowest role that may call an endpoint. Every endpoint whose [AccessLevel] checks
/// credentials needs it, and refuses all requests otherwise. It cannot be given for a whole
/// controller, so that a new endpoint never inherits a role.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface RequiresRole {
    AccessRole value();
}
