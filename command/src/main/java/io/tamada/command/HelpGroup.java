package io.tamada.command;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Selects the group in which `tamada --help` lists the command of a feature. A command without
/// this annotation is listed in [CommandGroup#OTHER].
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface HelpGroup {

    CommandGroup value();
}
