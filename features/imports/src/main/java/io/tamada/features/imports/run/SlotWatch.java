package io.tamada.features.imports.run;

import io.tamada.command.ReadableUnits;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.run.ImportActivity.ImportProblem;
import io.tamada.features.imports.server.ImportSlot;
import io.tamada.features.logical.DatabasePair;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Protects the source of one import from its slot and its publication. It does not depend on the
/// operation's runner, which may be busy for hours, or missing.
public final class SlotWatch implements AutoCloseable {

    /// The WAL keeps growing between two polls.
    private static final int GIVE_UP_PERCENT = 90;

    private static final int WARNING_PERCENT = 50;

    /// The import ends its own sessions when it copies again, so one failure means nothing.
    private static final int MAX_FAILURES = 2;

    private final ImportResources resources;
    private @Nullable SqlSession source;
    private int failures;
    private String blockers = "";

    public SlotWatch(ImportResources resources) {
        this.resources = resources;
    }

    public void poll() throws InterruptedException {
        ImportPlan plan = resources.plan();
        ImportActivity activity = resources.activity();
        try {
            if (source == null) {
                source = resources.source().connect();
            }
            var slot = new ImportSlot(plan, source);
            limit(slot);
            List<String> keyless = slot.withdrawKeyless();
            if (!keyless.isEmpty()) {
                activity.note(
                        ImportProblem.KEYS,
                        "These tables have lost their replica identity, and are no longer replicated: %s. The import cannot finish if their rows change."
                                .formatted(
                                        String.join(
                                                ", ",
                                                keyless.subList(0, Math.min(10, keyless.size())))));
            }
            failures = 0;
            activity.note(ImportProblem.UNREACHABLE, null);
        } catch (IOException | SqlFailure _) {
            close();
            if (++failures > MAX_FAILURES) {
                activity.observe(null);
                activity.note(
                        ImportProblem.UNREACHABLE,
                        "The source %s is unreachable, so the import cannot limit the WAL that its slot retains. To give the import up, run there: %s"
                                .formatted(plan.source(), plan.cleanup()));
            }
        }
    }

    private void limit(ImportSlot slot) throws SqlFailure, InterruptedException {
        ImportActivity activity = resources.activity();
        ImportSlot.SlotUsage usage = slot.usage();
        activity.observe(usage);
        String earlier = blockers;
        blockers = usage == null ? "" : usage.blockers();
        activity.note(
                ImportProblem.OLD_TRANSACTION,
                blockers.isEmpty() || !blockers.equals(earlier)
                        ? null
                        : "The copy begins when the transaction of process %s in the source has ended (0 means a prepared transaction)."
                                .formatted(blockers));
        long limit = resources.plan().maxWalBytes();
        long retained = usage == null ? 0 : usage.retainedBytes();
        String text =
                "The source retains %s of WAL for the import, whose limit is %s (--max-wal)."
                        .formatted(ReadableUnits.bytes(retained), ReadableUnits.bytes(limit));
        activity.note(
                ImportProblem.WAL,
                retained > limit / 100 * WARNING_PERCENT
                        ? text + " The import fails before it reaches the limit."
                        : null);
        if (retained > limit / 100 * GIVE_UP_PERCENT) {
            activity.fail(text + " The import has therefore given up its slot.");
            slot.drop();
        }
    }

    @Override
    public void close() {
        DatabasePair.discard(source);
        source = null;
    }
}
