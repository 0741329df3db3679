package io.tamada.chaos;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Marks a test that takes too long to run for every change. `.ci/complete` and
/// `./tamada test --thorough` run it.
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("thorough")
@EnabledIfSystemProperty(named = "tamada.thorough", matches = "true")
public @interface Thorough {}
