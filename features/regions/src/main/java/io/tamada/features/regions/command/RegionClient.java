package io.tamada.features.regions.command;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.MemberApi;
import io.tamada.command.WatchOptions;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.regions.link.RegionStatus;
import io.tamada.rest.api.Problem;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Sends the requests of a command to the leader of this region.
record RegionClient(DcsSettings settings) {

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    ClusterView view() throws CommandException {
        return DcsOptions.readExisting(settings, DcsOptions.scope(null, settings));
    }

    RegionStatus status() throws CommandException {
        return send("GET", RegionStatus.PATH, null, RegionStatus.class);
    }

    /// Returns the status, in which the other region is writable only if it has said so since this
    /// call began. It may have failed just after its last response.
    RegionStatus confirmedStatus() throws CommandException {
        long startNanos = System.nanoTime();
        while (true) {
            Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
            RegionStatus status = status();
            Long age = status.contactAgeSeconds();
            if (!status.otherWritable()
                    || age == null
                    || age < waited.toSeconds()
                    || waited.compareTo(REQUEST_TIMEOUT) > 0
                    || !WatchOptions.slept(1)) {
                return status;
            }
        }
    }

    /// Returns the status of a cluster that must have another region.
    RegionStatus linkedStatus() throws CommandException {
        RegionStatus status = status();
        if (status.knownRole() == null) {
            throw new CommandException(
                    1,
                    "The cluster is not linked with another region. See tamada cluster region add.");
        }
        return status;
    }

    <T> T send(String method, String path, @Nullable Object body, Class<T> type)
            throws CommandException {
        ClusterView view = view();
        Member member =
                view.leaderMember() == null && !view.members().isEmpty()
                        ? view.members().getFirst()
                        : view.leaderMember();
        if (member == null) {
            throw new CommandException(1, "The cluster has no running member.");
        }
        return switch (new ApiClient(new MemberApi(settings, REQUEST_TIMEOUT))
                .send(member, method, path, body, type)) {
            case ApiResult.Succeeded(T value) -> value;
            case ApiResult.Rejected(Problem problem) ->
                    throw new ProblemException(problem.status(), problem.code(), problem.detail());
            case ApiResult.Unanswered(String reason, _) ->
                    throw new CommandException(
                            1, "%s has not responded: %s".formatted(member.name(), reason));
        };
    }
}
