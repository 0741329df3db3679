package io.tamada.cli.doctor;

import io.tamada.command.DcsOptions;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ConfigChange;
import io.tamada.core.cluster.ConfigChange.ChangedSetting;
import io.tamada.core.loop.AgentRestart;
import io.tamada.features.api.Diagnosis;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reports the timeouts that `tamada node restart-agent` has raised and not restored. They remain
/// if that command is killed or its machine fails.
final class LongerLeaseCheck {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// The command only raises values, so an absent value is the lowest that it can have found.
    private static final Comparator<ChangedSetting> BY_EARLIER_VALUE =
            Comparator.comparingDouble(it -> seconds(it.from()));

    private LongerLeaseCheck() {}

    static void run(Diagnosis diagnosis, DcsSettings settings, String scope)
            throws DcsOptions.CommandException {
        DcsOptions.query(
                        settings, scope, store -> Optional.ofNullable(store.configHistory(TIMEOUT)))
                .ifPresent(history -> report(diagnosis, history.changes()));
    }

    /// @param changes the history of the dynamic configuration, with the newest change last.
    static void report(Diagnosis diagnosis, List<ConfigChange> changes) {
        List<ChangedSetting> raised =
                Stream.of("ttl", "retry_timeout")
                        .flatMap(name -> raised(name, changes).stream())
                        .toList();
        if (raised.isEmpty()) {
            return;
        }
        diagnosis.warn(
                "lease",
                "tamada node restart-agent has raised %s, which delays a failover"
                        .formatted(
                                raised.stream()
                                        .map(it -> "%s to %s s".formatted(it.path(), it.to()))
                                        .collect(Collectors.joining(" and "))),
                raised.stream()
                        .map(it -> " -s %s=%s".formatted(it.path(), it.from()))
                        .collect(
                                Collectors.joining(
                                        "",
                                        "unless that command is still running, run: tamada config edit",
                                        "")));
    }

    /// Compares the present value with the lowest one since somebody else last changed the setting.
    /// A later restart raises and restores the value that it finds, so the last change is not
    /// enough.
    private static Optional<ChangedSetting> raised(String name, List<ConfigChange> changes) {
        List<ChangedSetting> byRestarts =
                changes.reversed().stream()
                        .filter(change -> settings(change, name).findAny().isPresent())
                        .takeWhile(change -> change.how().equals(AgentRestart.COMMAND))
                        .flatMap(change -> settings(change, name))
                        .toList();
        return byRestarts.stream()
                .min(BY_EARLIER_VALUE)
                .map(usual -> new ChangedSetting(name, usual.from(), byRestarts.getFirst().to()))
                .filter(net -> seconds(net.from()) < seconds(net.to()));
    }

    private static Stream<ChangedSetting> settings(ConfigChange change, String name) {
        return change.settings().stream().filter(it -> it.path().equals(name));
    }

    /// Patroni also accepts a number in quotation marks.
    private static double seconds(@Nullable String json) {
        String number = Objects.requireNonNullElse(json, "").replace("\"", "");
        return number.matches("[0-9]+(\\.[0-9]+)?") ? Double.parseDouble(number) : 0;
    }
}
