package io.tamada.demo;

import java.io.PrintStream;
import java.util.List;

/// The output of the demo, which consists of permanent lines and one status block that is redrawn.
interface Screen {

    /// Prints a permanent line.
    void print(String line);

    /// Shows the current status block.
    ///
    /// @param summary a summary of the block; a block with an unchanged summary need not be
    ///     printed.
    void show(List<String> block, String summary);

    /// Prints a periodic line that repeats part of the block, if the output cannot redraw blocks.
    void remark(String line);

    /// Leaves the last block on the screen permanently.
    void end();

    /// Whether the reader has closed the output, as in `demo | head`.
    boolean isClosed();

    /// Output to a terminal. The block is redrawn in place, below the permanent lines.
    final class Terminal implements Screen {

        private static final String ERASE_BELOW = "\033[J";

        /// A wrapped line would occupy two rows, and the next redraw would erase one row too few.
        private static final String CUT_LONG_LINES = "\033[?7l";

        private static final String WRAP_LONG_LINES = "\033[?7h";

        private final PrintStream out;
        private List<String> block = List.of();

        Terminal(PrintStream out) {
            this.out = out;
        }

        @Override
        public synchronized void print(String line) {
            out.print(erase() + line + "\n" + draw());
            out.flush();
        }

        @Override
        public synchronized void show(List<String> next, String summary) {
            String erase = erase();
            block = List.copyOf(next);
            out.print(erase + draw());
            out.flush();
        }

        @Override
        public void remark(String line) {
            // The block already shows this information.
        }

        @Override
        public synchronized void end() {
            block = List.of();
            out.flush();
        }

        @Override
        public boolean isClosed() {
            return out.checkError();
        }

        private String erase() {
            return block.isEmpty() ? "" : "\033[%dA\r".formatted(block.size()) + ERASE_BELOW;
        }

        private String draw() {
            return block.isEmpty()
                    ? ""
                    : CUT_LONG_LINES + String.join("\n", block) + "\n" + WRAP_LONG_LINES;
        }
    }

    /// Output to a file or a pipe. The block is printed only when its summary changes.
    final class Plain implements Screen {

        private final PrintStream out;
        private String lastSummary = "";

        Plain(PrintStream out) {
            this.out = out;
        }

        @Override
        public synchronized void print(String line) {
            out.println(line);
            out.flush();
        }

        @Override
        public synchronized void show(List<String> block, String summary) {
            if (!summary.equals(lastSummary)) {
                lastSummary = summary;
                block.forEach(out::println);
                out.flush();
            }
        }

        @Override
        public void remark(String line) {
            print(line);
        }

        @Override
        public void end() {
            out.flush();
        }

        @Override
        public boolean isClosed() {
            return out.checkError();
        }
    }
}
