package io.tamada.cli.setup;

import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/// Accepts a password that starts with a dash. The value of a password option is optional, so
/// picocli would otherwise read `-hx7` as a group of short options, even after an equals sign.
final class PasswordValue implements IParameterPreprocessor {

    @Override
    @SuppressWarnings("JdkObsolete") // picocli's interface has this type
    public boolean preprocess(
            Stack<String> arguments,
            CommandSpec command,
            ArgSpec option,
            Map<String, Object> info) {
        if (arguments.isEmpty() || !arguments.peek().startsWith("-")) {
            return false;
        }
        boolean isAttached = "=".equals(info.get("separator"));
        if (!isAttached && !arguments.peek().matches("-[^-].+")) {
            return false;
        }
        option.setValue(arguments.pop());
        return true;
    }
}
