package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.membership.MembershipRule;
import io.tamada.core.membership.MembershipStep;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class MembershipLogTest {

    @Test
    void aStepThatNeedsAttentionIsAWarning() {
        Logger logger = Logger.getLogger("tamada.membership");
        List<String> lines = new CopyOnWriteArrayList<>();
        logger.setFilter(line -> {
            lines.add(line.getLevel() + " " + line.getMessage());
            return false;
        });
        MembershipStep routine = new MembershipStep(MembershipRule.NOT_OUR_TURN, "", List.of());
        MembershipStep problem = new MembershipStep(MembershipRule.NO_MAJORITY, "", List.of());
        MembershipStep removal = new MembershipStep(MembershipRule.SILENT, "db2", List.of("why"));
        try {
            MembershipLog log = new MembershipLog();
            log.decided(routine);
            log.decided(problem);
            log.acted(removal, "done");
        } finally {
            logger.setFilter(null);
        }
        assertThat(lines)
                .contains(
                        "INFO " + routine,
                        "WARNING " + problem,
                        "WARNING " + removal + ": done; because why");
    }
}
