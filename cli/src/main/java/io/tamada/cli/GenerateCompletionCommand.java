package io.tamada.cli;

import io.tamada.command.GroupedAs;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Prints the script with which a shell completes commands and options.
@GroupedAs(parent = "config", name = "completion")
@Command(
        name = "generate-completion",
        description = {
            "Print a completion script for bash or zsh.",
            "For bash, evaluate the output in ~/.bashrc. For zsh, save it as the file _tamada in a directory of $fpath."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada config completion bash", "  tamada config completion zsh"})
final class GenerateCompletionCommand implements Callable<Integer> {

    private static final String PROGRAM = "tamada";

    enum Shell {
        BASH,
        ZSH
    }

    static final class ShellNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return List.of("bash", "zsh").iterator();
        }
    }

    @Parameters(
            paramLabel = "bash|zsh",
            completionCandidates = ShellNames.class,
            description = "Shell for which the script is generated.")
    private Shell shell = Shell.BASH;

    @Override
    public Integer call() {
        System.out.print(script(shell));
        return 0;
    }

    /// zsh can run bash completions through `bashcompinit`. It lacks `compopt`, so the script
    /// defines a stub, without which every completion would print an error.
    static String script(Shell shell) {
        String bash = AutoComplete.bash(PROGRAM, CommandLines.all());
        return switch (shell) {
            case BASH -> bash;
            case ZSH ->
                    "#compdef "
                            + PROGRAM
                            + "\nautoload -U +X compinit && compinit\n"
                            + "autoload -U +X bashcompinit && bashcompinit\n"
                            + "(( $+functions[compopt] )) || compopt() { :; }\n"
                            + bash;
        };
    }
}
