package io.tamada.platform.log;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/// The destination of formatted log lines. Only the writer thread calls a sink, so a sink may
/// block.
interface LogSink {

    /// Writes one line, followed by a line terminator.
    void write(String line) throws IOException;

    default void close() throws IOException {}

    /// Returns an unbuffered sink for standard error. Closing the sink leaves the stream open.
    static LogSink standardError() {
        OutputStream stream = new FileOutputStream(FileDescriptor.err);
        return line -> stream.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
