package io.tamada.platform.runtime;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/// Formats the timestamps that are stored in etcd or on disk.
public final class IsoTimestamp {

    private static final DateTimeFormatter SECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ssxxx", Locale.ROOT);
    private static final DateTimeFormatter MICROSECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSxxx", Locale.ROOT);
    private static final DateTimeFormatter UTC_MILLISECONDS =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);
    private static final int NANOS_IN_MICROSECOND = 1_000;

    private IsoTimestamp() {}

    /// The format of Tamada's own records. Its width is fixed, so the texts sort by time.
    public static String utc(Instant at) {
        return UTC_MILLISECONDS.format(at);
    }

    /// The format for values that Patroni also reads. It matches Python's `isoformat()`, because
    /// older versions of Python accept neither nanoseconds nor `Z`.
    public static String of(OffsetDateTime at) {
        boolean whole = at.getNano() < NANOS_IN_MICROSECOND;
        return (whole ? SECONDS : MICROSECONDS).format(at);
    }
}
