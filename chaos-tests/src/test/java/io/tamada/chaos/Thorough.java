package io.tamada.chaos;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Marks a test that runs only with `./tamada test --thorough` or `--faults`. CI does not run it,
/// because another test, a fault scenario or the simulator covers most of what it shows. A test
/// that takes long but that CI must run has `@Tag("slow")` instead.
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@EnabledIfSystemProperty(named = "tamada.thorough", matches = "true")
public @interface Thorough {}
