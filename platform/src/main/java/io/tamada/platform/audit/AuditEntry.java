package io.tamada.platform.audit;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.platform.log.PasswordMask;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// An entry of the audit log. Its texts are shortened, so that its JSON form has at most 1 KiB.
///
/// @param id a later entry with the same ID replaces this one.
/// @param time when the request or the command began.
/// @param category `change`, `password`, `refused` or `unauthenticated`.
/// @param actor the name of the token, of the shared login or of the local user.
/// @param verifiedBy how the actor was identified, such as `token` or `shared password`.
/// @param claimedName the name that the client has sent, which is not verified; may be empty.
/// @param source the address of the client, or `local` for a command on a node.
/// @param member the member that has received the request, or on which the command ran.
/// @param action the method and the path, or the name of the command.
/// @param details the arguments, without those values that could be secret.
/// @param result `started`, `succeeded`, `accepted`, `failed`, `cancelled` or `refused`, which may
///     be followed by a colon and the reason.
/// @param count the number of equal requests that the entry stands for.
@RecordBuilder
public record AuditEntry(
        String id,
        Instant time,
        String category,
        String actor,
        String verifiedBy,
        String claimedName,
        String source,
        String member,
        String action,
        String details,
        String result,
        long count)
        implements AuditEntryBuilder.With {

    public static final String STARTED = "started";

    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");
    private static final String ELLIPSIS = "...";

    public AuditEntry {
        id = clip(id, 16);
        time = time.truncatedTo(ChronoUnit.MILLIS);
        actor = clip(actor, 64);
        verifiedBy = clip(verifiedBy, 40);
        claimedName = clip(claimedName, 64);
        source = clip(source, 46);
        member = clip(member, 64);
        action = clip(action, 130);
        details = clip(details, 240);
        result = clip(result, 130);
    }

    /// Returns a builder for an entry about something that begins now.
    public static AuditEntryBuilder begin(AuditCategory category, String action) {
        return AuditEntryBuilder.builder()
                .id(newId())
                .time(Instant.now())
                .category(category.label())
                .actor("")
                .verifiedBy("")
                .claimedName("")
                .source("")
                .member("")
                .action(action)
                .details("")
                .result(STARTED)
                .count(1);
    }

    public static String newId() {
        return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    }

    /// An entry of a category that only a later release knows counts as a change.
    public AuditCategory part() {
        return Stream.of(AuditCategory.values())
                .filter(it -> it.label().equals(category))
                .findFirst()
                .orElse(AuditCategory.CHANGE);
    }

    public boolean hasEnded() {
        return !result.equals(STARTED);
    }

    /// Returns one printable line without tokens that needs at most this many bytes in JSON.
    private static String clip(String text, int maxBytes) {
        String start = text.substring(0, Math.min(text.length(), 4 * maxBytes));
        String line = UNPRINTABLE.matcher(PasswordMask.accessTokens(start)).replaceAll(" ");
        int bytes = 0;
        int fitting = 0;
        for (int i = 0; i < line.length(); i++) {
            char next = line.charAt(i);
            if (bytes <= maxBytes - ELLIPSIS.length() && !Character.isLowSurrogate(next)) {
                fitting = i;
            }
            bytes +=
                    Character.isSurrogate(next)
                            ? 6
                            : next > 127 ? 3 : next == '"' || next == '\\' ? 2 : 1;
        }
        return bytes <= maxBytes ? line : line.substring(0, fitting) + ELLIPSIS;
    }
}
