package io.tamada.cli;

import io.tamada.command.AgentInvocation;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;

/// Keeps what a command prints, in its order, as the fields of a response.
final class RecordedOutput {

    /// At up to three bytes for each character, the response fits into the buffer of `client.c`.
    private static final int MAX_CHARACTERS = 256 << 10;

    private final AgentInvocation invocation;
    private final List<String> fields = new ArrayList<>();
    private long characters;

    RecordedOutput(AgentInvocation invocation) {
        this.invocation = invocation;
    }

    PrintWriter standardOutput() {
        return writer('1');
    }

    PrintWriter standardError() {
        return writer('2');
    }

    synchronized List<String> fields() {
        return List.copyOf(fields);
    }

    private synchronized void add(String field) {
        characters += field.length();
        if (characters > MAX_CHARACTERS || field.indexOf('\0') >= 0) {
            invocation.abandon();
        } else {
            fields.add(field);
        }
    }

    private PrintWriter writer(char kind) {
        return new PrintWriter(
                new Writer() {
                    @Override
                    public void write(char[] text, int offset, int length) {
                        add(kind + new String(text, offset, length));
                    }

                    @Override
                    public void flush() {}

                    @Override
                    public void close() {}
                });
    }
}
