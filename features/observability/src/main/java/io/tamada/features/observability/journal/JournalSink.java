package io.tamada.features.observability.journal;

import java.io.IOException;

/// The destination of the journal's lines. A call may block.
interface JournalSink {

    void write(String line) throws IOException;
}
