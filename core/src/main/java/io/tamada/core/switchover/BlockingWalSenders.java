package io.tamada.core.switchover;

import io.tamada.core.wal.Lsn;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides which WAL senders may be terminated because they delay a fast shutdown.
///
/// PostgreSQL waits for WAL senders twice. The shutdown checkpoint does not begin until every
/// logical consumer has confirmed its last change and every physical sender has emptied its output
/// buffer. After the checkpoint, the postmaster waits until every physical consumer has confirmed
/// all WAL. A sender exits by itself as soon as its consumer has done so.
public final class BlockingWalSenders {

    private BlockingWalSenders() {}

    /// A WAL sender that is still running.
    ///
    /// @param name its `application_name`; null if it connected after the last status query.
    /// @param sent the position of a physical sender; null for a logical one.
    /// @param advancing whether that position has changed recently.
    public record Sender(long pid, @Nullable String name, @Nullable Lsn sent, boolean advancing) {}

    /// Logical senders and senders that are behind can delay the checkpoint. The sender of the next
    /// primary is never among the result.
    ///
    /// @param written how far the server is known to have written.
    public static List<Sender> beforeCheckpoint(
            WalRecipients recipients, List<Sender> running, Lsn written) {
        Lsn newest = written;
        for (Sender sender : running) {
            newest = sender.sent() == null ? newest : Lsn.max(newest, sender.sent());
        }
        List<String> awaited = awaited(recipients, running, List.of());
        boolean successorIsCurrent = false;
        for (Sender sender : running) {
            successorIsCurrent |= isAmong(sender.name(), awaited) && newest.equals(sender.sent());
        }
        List<Sender> blocking = new ArrayList<>();
        for (Sender sender : running) {
            if (!newest.equals(sender.sent())
                    && (successorIsCurrent || !isAmong(sender.name(), awaited))
                    && !isProtected(sender, recipients, awaited)) {
                blocking.add(sender);
            }
        }
        return blocking;
    }

    /// Nothing is terminated until the next primary has the shutdown checkpoint.
    ///
    /// @param finished the names of the senders that have exited by themselves during the shutdown.
    public static List<Sender> afterCheckpoint(
            WalRecipients recipients, List<Sender> running, List<String> finished) {
        List<String> awaited = awaited(recipients, running, finished);
        if (!awaited.isEmpty() && finished.stream().noneMatch(name -> isAmong(name, awaited))) {
            return List.of();
        }
        return running.stream()
                .filter(sender -> !isProtected(sender, recipients, awaited))
                .toList();
    }

    /// The names of which one has to receive all WAL; empty if no such standby is connected.
    private static List<String> awaited(
            WalRecipients recipients, List<Sender> running, List<String> finished) {
        List<String> connected = new ArrayList<>(finished);
        for (Sender sender : running) {
            if (sender.name() != null) {
                connected.add(sender.name());
            }
        }
        String candidate = recipients.candidate();
        return candidate != null && isAmong(candidate, connected)
                ? List.of(candidate)
                : recipients.successors().stream()
                        .filter(name -> isAmong(name, connected))
                        .toList();
    }

    /// A physical sender without a known name may serve a successor that has just reconnected.
    private static boolean isProtected(
            Sender sender, WalRecipients recipients, List<String> awaited) {
        boolean successorIsMissing =
                recipients.candidate() == null
                        ? awaited.isEmpty() && !recipients.successors().isEmpty()
                        : !isAmong(recipients.candidate(), awaited);
        return (sender.name() == null && sender.sent() != null && successorIsMissing)
                || (recipients.unknownSuccessor() && sender.advancing());
    }

    private static boolean isAmong(@Nullable String name, List<String> names) {
        return name != null && names.stream().anyMatch(name::equalsIgnoreCase);
    }
}
