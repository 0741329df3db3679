package io.tamada.features.regions.link;

/// The result of one request for the next WAL segment that the local standby lacks.
public sealed interface ArchiveFetch {

    /// A segment was copied, or the server has to replay earlier ones first.
    record More() implements ArchiveFetch {}

    /// The repository has responded that it does not have this segment.
    record End(String segment) implements ArchiveFetch {}

    record Failed(String reason) implements ArchiveFetch {}
}
