package io.tamada.chaos;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Marks a test that takes too long to run for every change. CI runs it if the change selects its
/// class in `.ci/tests.txt` and time is left, and `./tamada test --thorough` always does.
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("thorough")
@EnabledIfSystemProperty(named = "tamada.thorough", matches = "true")
public @interface Thorough {}
