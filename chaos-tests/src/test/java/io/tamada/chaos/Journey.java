package io.tamada.chaos;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Marks a journey: one cluster with an application that writes all the time, on which an operator
/// does many things in a row. `./tamada test --journeys` runs them.
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Test
@Tag("slow")
@Tag("journey")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
public @interface Journey {}
