package io.tamada.chaos;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/// Marks a slow test class that `.ci/run` leaves out, and names, on a machine that could not finish
/// all tests in time. `./tamada test --slow` always runs it. No test of leadership may have it.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("deferrable")
public @interface Deferrable {}
