package io.tamada.postgres.tuning;

import com.fasterxml.jackson.annotation.JsonInclude;

/// The resources of one node, which PostgreSQL shares with the agent and its child processes.
///
/// @param memorySource what determines the memory, such as "the limit of the cgroup".
/// @param diskMb the size of the file system that holds the WAL.
/// @param devShmMb the size of `/dev/shm`.
/// @param hugePagesMb the huge pages that the machine has reserved, as far as the node may use
///     them.
/// @param ordinaryMb the part of the memory that is not reserved for huge pages.
/// @param areHugePagesLimited whether the machine has more huge pages than the node may use.
public record NodeResources(
        long memoryMb,
        String memorySource,
        int processors,
        long diskMb,
        long freeDiskMb,
        long devShmMb,
        long hugePagesMb,
        long ordinaryMb,
        // An earlier release discards a saved measurement with a field that it does not know.
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean areHugePagesLimited) {}
