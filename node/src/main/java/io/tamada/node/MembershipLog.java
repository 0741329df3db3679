package io.tamada.node;

import io.tamada.core.membership.MembershipStep;
import io.tamada.core.port.MembershipJournal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Logs every membership decision that differs from the previous one, and every requested
/// membership change together with its evidence.
final class MembershipLog implements MembershipJournal {

    private static final Logger LOG = LoggerFactory.getLogger("tamada.membership");

    private @Nullable String last;

    @Override
    public void decided(MembershipStep step) {
        String text = step.toString();
        if (!text.equals(last)) {
            LOG.atLevel(level(step)).log("{}", text);
            last = text;
        }
    }

    @Override
    public void acted(MembershipStep step, String result) {
        // The same step is reported as decided afterwards, and is not logged twice.
        last = step.toString();
        LOG.atLevel(level(step))
                .log(
                        "{}: {}{}",
                        step,
                        result,
                        step.evidence().isEmpty()
                                ? ""
                                : "; because " + String.join("; ", step.evidence()));
    }

    private static Level level(MembershipStep step) {
        return step.rule().isWarning() ? Level.WARN : Level.INFO;
    }
}
