package io.tamada.cli.change;

import io.tamada.command.ClusterArgument;
import io.tamada.command.ControlCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.GroupedAs;
import io.tamada.command.MemberApi;
import io.tamada.command.TimeArgument;
import io.tamada.command.WatchOptions;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.PauseNote;
import io.tamada.core.member.Member;
import io.tamada.core.time.Durations;
import io.tamada.platform.runtime.Deadline;
import io.tamada.rest.control.JsonBody;
import io.tamada.rest.control.PausePatch;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/// Turns maintenance mode on and off.
public abstract class PauseCommand extends ControlCommand {

    private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(60);

    @Mixin private ClusterArgument clusterArgument = new ClusterArgument();

    @Option(
            names = {"--wait"},
            description = "Wait until every member has applied the change, for at most one minute.")
    private boolean waits;

    private final boolean paused;
    private final String done;

    PauseCommand(boolean paused, String done) {
        this.paused = paused;
        this.done = done;
    }

    @GroupedAs(parent = "cluster", name = "pause")
    @Command(
            name = "pause",
            description = {
                "Enter maintenance mode and disable automatic failover.",
                "While the cluster is paused, the agents do not start, stop or promote PostgreSQL on their own. If it is already paused, --reason, --for and --until update the reason and the end of the pause."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada cluster pause --wait",
                "  tamada cluster pause --reason 'kernel upgrade' --for 2h"
            })
    public static final class On extends PauseCommand {

        @Option(
                names = {"--reason"},
                paramLabel = "TEXT",
                description =
                        "Reason for the pause, which is displayed wherever the pause is shown. Default: none.")
        private @Nullable String reason;

        @ArgGroup private @Nullable End end;

        /// The options that end the pause automatically.
        static final class End {

            @Option(
                    names = {"--until"},
                    paramLabel = "TIME",
                    description =
                            "End the pause automatically at this time, such as '2027-01-31 06:00'. Default: pause until tamada cluster resume.")
            private @Nullable String until;

            @Option(
                    names = {"--for"},
                    paramLabel = "DURATION",
                    description =
                            "End the pause automatically after this time, such as 90min or 2h. Default: pause until tamada cluster resume.")
            private @Nullable String length;
        }

        On() {
            super(true, "paused");
        }

        @Override
        PauseNote note() throws DcsOptions.CommandException {
            return new PauseNote(
                    reason == null || reason.isBlank() ? null : reason.strip(),
                    end == null ? null : moment(end.until, end.length));
        }
    }

    @GroupedAs(parent = "cluster", name = "resume")
    @Command(
            name = "resume",
            description = "Leave maintenance mode and enable automatic failover.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada cluster resume --wait"})
    public static final class Off extends PauseCommand {
        Off() {
            super(false, "resumed");
        }
    }

    /// Returns the reason and the end time to store with the pause.
    PauseNote note() throws DcsOptions.CommandException {
        return PauseNote.NONE;
    }

    private static @Nullable String moment(@Nullable String until, @Nullable String length)
            throws DcsOptions.CommandException {
        OffsetDateTime now = OffsetDateTime.now(ZoneId.systemDefault());
        if (length != null) {
            Duration lasts = Durations.parse(length);
            if (lasts == null || lasts.compareTo(Duration.ofSeconds(1)) < 0) {
                throw DcsOptions.CommandException.invalid(
                        "--for",
                        "'" + length + "'",
                        "a duration of at least 1s, such as 90min or 2h");
            }
            return TimeArgument.written(now.plus(lasts).truncatedTo(ChronoUnit.SECONDS));
        }
        String at = TimeArgument.parse(until, ZoneId.systemDefault());
        if (at == null || !OffsetDateTime.parse(at).isAfter(now)) {
            throw DcsOptions.CommandException.invalid(
                    "--until", "'" + until + "'", "a time in the future");
        }
        return at;
    }

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        PauseNote note = note();
        ClusterContext place = place(store, clusterArgument.name);
        boolean worded = !note.equals(PauseNote.NONE);
        if (place.isPaused() == paused && !worded) {
            throw new DcsOptions.CommandException(
                    1, paused ? "Cluster is already paused" : "Cluster is not paused");
        }
        if (note.until() != null && place.view().members().stream().noneMatch(Member::isTamada)) {
            throw new DcsOptions.CommandException(
                    1,
                    "the pause cannot end automatically, because no member runs Tamada; omit --for and --until");
        }
        // The duration of --for starts here, however long it took to read the cluster.
        note = note();
        MemberApi.MemberApiResponse last =
                sendToAny(
                        place,
                        place.everybody(),
                        "PATCH",
                        "/config",
                        JsonBody.write(patch(place, note)));
        if (!last.isSuccess()) {
            throw new DcsOptions.CommandException(
                    1,
                    "Failed: %s cluster management status code=%d, (%s)"
                            .formatted(paused ? "pause" : "resume", last.status(), last.text()));
        }
        if (waits) {
            await(place);
        }
        print(
                "Success: cluster management is %s%s%n"
                        .formatted(done, worded ? ", " + note.text() : ""));
    }

    private ObjectNode patch(ClusterContext place, PauseNote note) {
        ClusterConfig known = place.view().config();
        ObjectNode config =
                known == null
                        ? JsonBody.empty()
                        : Objects.requireNonNullElseGet(
                                JsonBody.parse(known.json()), JsonBody::empty);
        if (!paused) {
            return PausePatch.end(config);
        }
        PauseNote before = known == null || !known.pause() ? PauseNote.NONE : known.pauseNote();
        return PausePatch.begin(
                config,
                new PauseNote(
                        note.reason() == null ? before.reason() : note.reason(),
                        note.until() == null ? before.until() : note.until()));
    }

    private void await(ClusterContext place) throws DcsOptions.CommandException {
        print(
                "'%s' request sent, waiting until it is recognized by all nodes%n"
                        .formatted(paused ? "pause" : "resume"));
        Deadline deadline = Deadline.after(PROPAGATION_TIMEOUT);
        while (!deadline.hasPassed()) {
            ClusterView view = place.refresh();
            boolean all = view.members().stream().allMatch(member -> member.pause() == paused);
            // A short pause may end before every member has applied it.
            boolean isOver = view.config() != null && view.config().pause() != paused;
            if (all || isOver) {
                return;
            }
            if (!WatchOptions.slept(0.2)) {
                return;
            }
        }
        throw new DcsOptions.CommandException(
                1,
                "the change is stored, but not every member has applied it within a minute; run tamada doctor to check the members");
    }
}
