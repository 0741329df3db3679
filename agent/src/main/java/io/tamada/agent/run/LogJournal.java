package io.tamada.agent.run;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.decision.Action;
import io.tamada.core.decision.Decision;
import io.tamada.core.decision.RuleId;
import io.tamada.core.decision.Severity;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.port.LoopJournal;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.AgentEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Logs the HA loop's decisions when they change, one line per decision with the rule that made it.
public final class LogJournal implements LoopJournal {

    private static final Logger LOG = LoggerFactory.getLogger("tamada");

    /// The time after which a persistent state is logged as a warning. A planned leader change
    /// takes less.
    private static final Duration LASTING = Duration.ofSeconds(10);

    /// A long error that was just logged is abbreviated to this length, which is enough to identify
    /// it.
    private static final int LONG_TEXT = 80;

    private final String overrule;
    private final Consumer<AgentEvent> events;
    private final TimeSource time;
    private @Nullable RuleId lastRule;
    private String lastBecause = "";
    private String lastFailure = "";
    private @Nullable Monotonic lastsSince;
    private boolean warned;
    private String loggedFailure = "";

    /// @param overrule the command that names this member as the next leader.
    /// @param events receives what the snapshots do not show, and must not block.
    public LogJournal(String overrule, Consumer<AgentEvent> events, TimeSource time) {
        this.overrule = overrule;
        this.events = events;
        this.time = time;
    }

    @Override
    public void decided(Decision decision) {
        boolean news =
                decision.rule() != lastRule
                        || (!meaning(decision.because()).equals(meaning(lastBecause))
                                && !decision.because().isEmpty());
        Severity severity = Severity.of(decision.rule());
        if (news) {
            LOG.atLevel(severity == Severity.WARNING ? Level.WARN : Level.INFO).log(line(decision));
            if (decision.rule() == RuleId.RACE_STORE_DOUBTED) {
                LOG.info("to make this member the leader anyway, run: {}", overrule);
            }
            lastFailure = "";
        }
        lastRule = decision.rule();
        lastBecause = decision.because();
        warnWhenItLasts(decision, severity);
    }

    /// Removes wait times from the text, because they differ in every cycle.
    private static String meaning(String because) {
        return because.replaceAll("\\d+ ms\\b", "ms");
    }

    /// Alternating rules, such as those of a member that waits for a leader, count as one period.
    private void warnWhenItLasts(Decision decision, Severity severity) {
        if (severity != Severity.WARNING_IF_PERSISTENT) {
            lastsSince = null;
            return;
        }
        Monotonic now = time.now();
        if (lastsSince == null) {
            lastsSince = now;
            warned = false;
        }
        if (!warned && now.isAtOrAfter(lastsSince.plus(LASTING))) {
            warned = true;
            LOG.warn("still the case after {} s: {}", LASTING.toSeconds(), line(decision));
        }
    }

    private String line(Decision decision) {
        String because = decision.because();
        if (loggedFailure.length() > LONG_TEXT) {
            because = because.replace(loggedFailure, loggedFailure.substring(0, LONG_TEXT) + "…");
        }
        return "%s%s [%s]"
                .formatted(
                        decision.rule().message(),
                        because.isEmpty() ? "" : ": " + because,
                        decision.rule().code());
    }

    @Override
    public void timingChanged(LeaseTiming effective, ClusterConfig wanted) {
        String times =
                "ttl %d s, loop_wait %d s, retry_timeout %d s"
                        .formatted(
                                effective.ttl().toSeconds(),
                                effective.loopWait().toSeconds(),
                                effective.retryTimeout().toSeconds());
        boolean asWanted =
                effective.ttl().equals(wanted.ttl())
                        && effective.loopWait().equals(wanted.loopWait())
                        && effective.retryTimeout().equals(wanted.retryTimeout());
        if (asWanted) {
            LOG.info("lease: {}", times);
        } else {
            LOG.warn(
                    "lease: using {} instead of the configured {} s, {} s, {} s. Values below"
                            + " 20, 1 and 3 take effect only while every member runs Tamada, and ttl"
                            + " must be at least loop_wait + 2 * retry_timeout",
                    times,
                    wanted.ttl().toSeconds(),
                    wanted.loopWait().toSeconds(),
                    wanted.retryTimeout().toSeconds());
        }
    }

    @Override
    public void fencing(@Nullable String missing) {
        if (missing == null) {
            LOG.info("fencing: all configured fencing layers are available again");
        } else {
            LOG.warn(
                    "fencing: a primary on this member runs without a configured fencing"
                            + " layer: {}",
                    missing);
        }
    }

    @Override
    public void knows(String operationFailure) {
        loggedFailure = operationFailure;
    }

    @Override
    public void raceLost(String reason) {
        LOG.info("did not win the leader race: {}", reason);
    }

    @Override
    public void failed(Action action, String reason) {
        String line = name(action) + ": " + reason;
        if (!line.equals(lastFailure)) {
            LOG.warn("action failed: {}", line);
            events.accept(new AgentEvent.StepFailed(Instant.now(), name(action), reason));
            lastFailure = line;
        }
    }

    /// Returns the name of the action in words, such as `start as primary`.
    private static String name(Action action) {
        String type =
                action instanceof Action.Instance(var command)
                        ? command.getClass().getSimpleName()
                        : action.getClass().getSimpleName();
        return type.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
    }
}
