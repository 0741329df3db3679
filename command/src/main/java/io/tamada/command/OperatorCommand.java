package io.tamada.command;

import io.tamada.config.TextFile;
import io.tamada.platform.os.FileFailure;
import io.tamada.rest.api.ProblemException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/// The base class of the commands that act on a cluster. It reports a failure as a message on
/// standard error, never as a stack trace.
public abstract class OperatorCommand implements Callable<Integer> {

    public static final String STANDARD_INPUT = "-";

    /// Matches advice to run a command that acts on the default cluster unless it is given `-c`.
    private static final Pattern SUGGESTION =
            Pattern.compile(
                    "(?:\\b(?:[Rr]un|with|[Ss]ee) |: |`)tamada (?!cluster (?:create|fork|follow|unfollow|list|info|destroy)\\b)[a-z]");

    @Spec private @Nullable CommandSpec spec;

    private final StringBuilder withheld = new StringBuilder();
    private @Nullable Prompter dialogue;
    private boolean hasSuggested;

    /// Returns the command's own options for locating the cluster.
    public abstract DcsOptions place();

    /// The declared exceptions and a [ProblemException] end the command with an error message.
    public abstract void run(DcsOptions store)
            throws DcsOptions.CommandException, IOException, InterruptedException;

    @Override
    public Integer call() {
        if (spec != null && AgentInvocation.current() == null) {
            OperatorLog.to(spec.commandLine().getErr());
        }
        DcsOptions store = inheritedOptions();
        try {
            if (store.isRemote() && getClass().isAnnotationPresent(NodeOnly.class)) {
                throw RemoteCluster.needsNode();
            }
            store.selectDedicated(namedCluster());
            if (spec != null) {
                StandardOptions.applyCluster(spec, store);
            }
            runAudited(store);
            return CommandLine.ExitCode.OK;
        } catch (DcsOptions.CommandException failure) {
            printError(
                    (failure.isBare ? "" : "Error: ") + MajorityAdvice.appendedTo(failure, store));
            return failure.code;
        } finally {
            if (hasSuggested && store.selected != null) {
                printError("Note: add -c %s to the suggested commands.".formatted(store.selected));
            }
        }
    }

    private void runAudited(DcsOptions store) throws DcsOptions.CommandException {
        CommandAudit audit = spec == null ? null : CommandAudit.begin(spec, store, namedCluster());
        DcsOptions.CommandException failure = null;
        try {
            run(store);
        } catch (DcsOptions.CommandException thrown) {
            failure = thrown;
        } catch (ProblemException refusal) {
            failure = DcsOptions.CommandException.of(refusal.problem());
        } catch (IOException thrown) {
            failure = new DcsOptions.CommandException(1, FileFailure.text(thrown));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            failure = DcsOptions.CommandException.bare(1, "Aborted!");
        }
        String problem = audit == null ? null : audit.end(failure);
        if (problem != null && (failure == null || !failure.isOfStore)) {
            warn("the audit log has no entry for this command: " + problem);
        }
        if (failure != null) {
            throw failure;
        }
    }

    /// Returns false for a command that acts on no cluster, or that requires the name of one.
    protected boolean acceptsClusterOption() {
        return true;
    }

    /// Omits the note about `-c`, for a command whose suggestions concern the host cluster.
    protected void omitClusterNote(DcsOptions options) {
        options.selected = null;
    }

    protected void printError(String line) {
        hasSuggested |= SUGGESTION.matcher(line).find();
        if (spec != null) {
            spec.commandLine().getErr().println(line);
        }
    }

    /// Returns the existing cluster that the option `--cluster` or the argument `CLUSTER` names.
    /// Returns null unless exactly one is named.
    protected @Nullable String namedCluster() {
        return StandardOptions.namedCluster(spec);
    }

    /// An option that precedes the command's name applies unless the command has its own.
    private DcsOptions inheritedOptions() {
        DcsOptions options = place();
        for (CommandSpec outer = spec == null ? null : spec.parent();
                outer != null;
                outer = outer.parent()) {
            if (outer.userObject() instanceof RootCommand root) {
                options = options.or(root.options);
            } else if (outer.userObject() instanceof OperatorCommand group) {
                options = options.or(group.place());
            }
        }
        return options;
    }

    public void warn(String text) {
        printError("warning: " + text);
    }

    /// Returns the prompter for standard input. There is only one, because the input that it has
    /// buffered belongs to the next prompt.
    public Prompter dialogue() {
        PrintWriter out = promptWriter();
        out.print(withheld);
        withheld.setLength(0);
        if (dialogue == null) {
            dialogue =
                    new Prompter(
                            out,
                            new BufferedReader(
                                    new InputStreamReader(System.in, StandardCharsets.UTF_8)));
        }
        return dialogue;
    }

    /// Prompts go to standard output, as in patronictl, unless a program is to read that.
    private PrintWriter promptWriter() {
        if (spec == null) {
            return new PrintWriter(System.out, false, StandardCharsets.UTF_8);
        }
        if (printsVariables()) {
            return spec.commandLine().getErr();
        }
        OptionSpec format = spec.findOption("--format");
        return format == null
                        || format.originalStringValues().stream()
                                .allMatch("pretty"::equalsIgnoreCase)
                ? spec.commandLine().getOut()
                : spec.commandLine().getErr();
    }

    /// Whether the standard output is meant for a file or a shell in every format.
    protected boolean printsVariables() {
        return false;
    }

    /// Keeps text, such as a plan, that is shown only if a prompt follows.
    void withhold(String text) {
        withheld.append(text);
    }

    /// Reads a file, or standard input if the name is `-`.
    ///
    /// @param kind the expected kind of file, for the error message.
    public static String text(String name, String kind) throws DcsOptions.CommandException {
        try {
            return name.equals(STANDARD_INPUT)
                    ? StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(System.in.readAllBytes()))
                            .toString()
                    : TextFile.read(Path.of(name));
        } catch (CharacterCodingException _) {
            throw DcsOptions.CommandException.invalid(
                    name.equals(STANDARD_INPUT) ? "standard input" : name,
                    "bytes that are not valid UTF-8",
                    kind);
        } catch (IOException unreadable) {
            throw DcsOptions.CommandException.usage(
                    name + ": found no readable file, expected " + kind);
        }
    }

    protected void printLine(String line) {
        print(line + "\n");
    }

    public void print(String text) {
        hasSuggested |= SUGGESTION.matcher(text).find();
        if (spec != null) {
            spec.commandLine().getOut().print(text);
            spec.commandLine().getOut().flush();
        }
    }
}
