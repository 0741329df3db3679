package io.tamada.core.member;

import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// The versions of the libraries with which a running server sorts text, as
/// `pg_collation_actual_version` reports them. An index that was built with another version may
/// return wrong results.
///
/// @param libc such as `2.36`; null if the server knows no versioned collation of the C library.
/// @param icu the version of ICU's root collation, such as `153.120`; null without ICU.
/// @param architecture such as `aarch64`; null for an earlier release. Trigram indexes depend on
///     it, because `char` is signed on some architectures only.
public record CollationVersions(
        @Nullable String libc, @Nullable String icu, @Nullable String architecture) {

    /// Messages name only the other architectures.
    private static final String USUAL_ARCHITECTURE = "x86_64";

    /// The versions of a stopped server, of Patroni, and of earlier releases.
    public static final CollationVersions UNKNOWN = new CollationVersions(null, null);

    public CollationVersions(@Nullable String libc, @Nullable String icu) {
        this(libc, icu, null);
    }

    public boolean isKnown() {
        return libc != null || icu != null;
    }

    /// Whether a library has different versions. A version that one side lacks is not compared.
    public boolean differsFrom(CollationVersions other) {
        return differ(libc, other.libc)
                || differ(icu, other.icu)
                || differ(architecture, other.architecture);
    }

    /// Whether the versions are known to be the same. Unknown versions neither match nor differ.
    public boolean matches(CollationVersions other) {
        return isKnown() && other.isKnown() && !differsFrom(other);
    }

    private static boolean differ(@Nullable String one, @Nullable String other) {
        return one != null && other != null && !one.equals(other);
    }

    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(", ").setEmptyValue("unknown");
        if (libc != null) {
            text.add("C library " + libc);
        }
        if (icu != null) {
            text.add("ICU " + icu);
        }
        if (architecture != null && !architecture.equals(USUAL_ARCHITECTURE)) {
            text.add("built for " + architecture);
        }
        return text.toString();
    }
}
