package io.tamada.features.regions.link;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The server of a region's leader at one moment.
///
/// @param apiUrl the REST API of its agent.
/// @param position what a primary has flushed, or what a standby has replayed.
/// @param atEnd whether a standby has no connection and has replayed all WAL that it can find, or
///     whether the server has been shut down cleanly.
/// @param copied the most that another member which could become the leader has flushed; absent if
///     there is no such member.
/// @param forkedAt where the server's timeline has begun.
/// @param replayWait why a standby does not replay the WAL that it has; empty if it does.
/// @param lastCommitAt when the last transaction that a standby has replayed was committed.
@RecordBuilder
@JsonIgnoreProperties(ignoreUnknown = true)
public record LeaderServer(
        String member,
        String apiUrl,
        String host,
        int port,
        boolean writable,
        int timeline,
        long position,
        boolean streaming,
        boolean atEnd,
        @Nullable Long copied,
        long forkedAt,
        String replayWait,
        @Nullable Instant lastCommitAt)
        implements LeaderServerBuilder.With {}
