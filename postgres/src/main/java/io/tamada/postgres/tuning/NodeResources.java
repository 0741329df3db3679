package io.tamada.postgres.tuning;

/// The resources of one node, which PostgreSQL shares with the agent and its child processes.
///
/// @param memorySource what determines the memory, such as "the limit of the cgroup".
/// @param diskMb the size of the file system that holds the WAL.
/// @param devShmMb the size of `/dev/shm`.
/// @param hugePagesMb the huge pages that the machine has reserved.
/// @param ordinaryMb the part of the memory that is not reserved for huge pages.
public record NodeResources(
        long memoryMb,
        String memorySource,
        int processors,
        long diskMb,
        long freeDiskMb,
        long devShmMb,
        long hugePagesMb,
        long ordinaryMb) {}
