package io.tamada.command;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Makes a command a subcommand of another one, which can be in another module. The name in its
/// `@Command` annotation also works at the top level, where the help does not list it.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface GroupedAs {

    /// Returns the name of the top-level command that gets the subcommand.
    String parent();

    /// Returns the name of the subcommand.
    String name();
}
