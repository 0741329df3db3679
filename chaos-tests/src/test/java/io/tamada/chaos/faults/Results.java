package io.tamada.chaos.faults;

import io.tamada.chaos.cluster.AgentProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Collects the results of one run. The report is rewritten after each repeat, so that an aborted
/// run has a report too. With `-Dtamada.faults.write=true`, the results of the scenarios that were
/// run are also written to docs/internals/fault-injection.md.
final class Results {

    static final Path REPORT = Path.of("target/faults/report.md").toAbsolutePath();
    static final Path PAGE =
            AgentProgram.launcher().resolveSibling("docs/internals/fault-injection.md");

    private final List<RepeatResult> all = new ArrayList<>();

    RepeatResult add(RepeatResult result) {
        all.add(result);
        try {
            Files.createDirectories(REPORT.getParent());
            Files.writeString(REPORT, FaultReport.ofRun(all));
            if (Boolean.getBoolean("tamada.faults.write")) {
                Files.writeString(PAGE, FaultReport.updated(Files.readString(PAGE), all));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return result;
    }

    void print() {
        if (!all.isEmpty()) {
            System.out.println(FaultReport.ofRun(all) + "\nThis report is in " + REPORT);
        }
    }
}
