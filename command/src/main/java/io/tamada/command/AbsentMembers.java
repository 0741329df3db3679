package io.tamada.command;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.member.MemberName;
import io.tamada.core.slot.SlotName;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds former members that are missing. The key of a stopped agent disappears, so the member keys
/// alone do not show them. Members that have left the cluster on purpose are excluded.
public final class AbsentMembers {

    /// A missing member whose last term as leader is older than this is assumed to have been
    /// removed.
    private static final Duration LED_LATELY = Duration.ofDays(7);

    private AbsentMembers() {}

    /// Returns the evidence for each missing member, keyed by its name or, if only its replication
    /// slot is known, by the slot's name.
    ///
    /// @param terms the recorded leader terms, the newest last.
    public static SortedMap<String, String> of(
            ClusterView view, List<LeaderTerm> terms, Instant now) {
        SortedMap<String, String> absent = new TreeMap<>();
        for (LeaderTerm term : terms) {
            String name = term.leader().value();
            if (view.member(name) == null && isLate(term, now)) {
                absent.put(name, evidence(term, term.equals(terms.getLast())));
            }
        }
        TreeSet<String> slots = new TreeSet<>();
        absent.keySet().forEach(name -> slots.add(SlotName.of(new MemberName(name))));
        view.members().forEach(member -> slots.add(SlotName.of(member.name())));
        for (String slot : view.status().retainSlots()) {
            if (slots.add(slot)) {
                absent.put(
                        slot,
                        view.leader() == null
                                ? "the last leader has retained its replication slot"
                                : "the leader retains its replication slot");
            }
        }
        absent.keySet().removeIf(view::hasLeft);
        return absent;
    }

    /// A member may have rejoined after another one took over, so the way in which an earlier term
    /// ended does not explain why the member is absent now.
    private static String evidence(LeaderTerm term, boolean isNewest) {
        if (!isNewest) {
            return "it is a former leader";
        }
        LeaderTerm.Transition ended = term.ended();
        return ended == null
                ? "it became the leader at %s and did not record a step-down"
                        .formatted(term.began().at())
                : "it was the leader until " + ended.at();
    }

    private static boolean isLate(LeaderTerm term, Instant now) {
        LeaderTerm.Transition ended = term.ended();
        Instant last = instant(ended == null ? term.began().at() : ended.at());
        return last == null || last.plus(LED_LATELY).isAfter(now);
    }

    private static @Nullable Instant instant(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeException _) {
            return null;
        }
    }
}
