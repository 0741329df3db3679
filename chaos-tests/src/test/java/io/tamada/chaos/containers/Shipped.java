package io.tamada.chaos.containers;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Marks a test class for `./tamada test --shipped`, which builds the image `tamada` and the
/// packages first. See [BareMachine].
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("shipped")
@EnabledIfSystemProperty(named = "tamada.shipped", matches = "true")
public @interface Shipped {}
