package io.tamada.command;

import io.tamada.core.cluster.StopOptions;
import io.tamada.core.time.Durations;
import io.tamada.rest.control.RequestOptions;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// The options that `switchover` and `restart` share for long transactions of pooled clients.
public final class StopOptionsMixin {

    @Option(
            names = {"--wait"},
            paramLabel = "TIME",
            converter = WaitTime.class,
            description =
                    "Wait up to TIME, such as 60s, until no pooled client is in a long transaction. Default: refuse immediately if there is such a transaction.")
    private Duration waitTime = Duration.ZERO;

    @Option(
            names = {"--abort-transactions"},
            description =
                    "Stop the primary even if that aborts long transactions of pooled clients. With --wait, they are aborted only after that time has passed.")
    private boolean abortTransactions;

    static final class WaitTime implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            if (Duration.ZERO.equals(Durations.parse(text))) {
                return Duration.ZERO;
            }
            Duration time = new TimeOption().convert(text);
            if (time.compareTo(StopOptions.MAX_WAIT) > 0) {
                throw new TypeConversionException(
                        "'%s' is longer than the limit of %d minutes"
                                .formatted(text, StopOptions.MAX_WAIT.toMinutes()));
            }
            return time;
        }
    }

    public Duration waitTime() {
        return waitTime;
    }

    public boolean abortsTransactions() {
        return abortTransactions;
    }

    /// Options that were not given are left out, because Patroni and older agents reject them.
    public void addTo(Map<String, Object> body) {
        if (waitTime.isPositive()) {
            body.put(RequestOptions.WAIT, waitTime.toMillis() + "ms");
        }
        if (abortTransactions) {
            body.put(RequestOptions.ABORT_TRANSACTIONS, true);
        }
    }
}
