package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tracks the members that are queried in a leader race: those that were present when there last
/// was a leader, and those that are present now.
final class RaceCandidates {

    private final ClusterRecorder records;
    private List<Member> members = List.of();
    private @Nullable MemberName lastLeader;
    private long leaderChanges;

    RaceCandidates(ClusterRecorder records) {
        this.records = records;
    }

    List<Member> members() {
        return members;
    }

    /// Returns how many leader changes this agent has observed.
    long leaderChanges() {
        return leaderChanges;
    }

    void seen(ClusterView view, MemberName self, Duration ttl, Monotonic now) {
        SortedMap<MemberName, Member> known = new TreeMap<>();
        if (view.leader() == null) {
            for (Map.Entry<String, String> other :
                    FailsafeCoordinator.known(view, records.record()).entrySet()) {
                Member member = Member.at(new MemberName(other.getKey()), other.getValue());
                if (!member.name().equals(self) && !records.isGone(other.getKey(), ttl, now)) {
                    known.put(member.name(), member);
                }
            }
            for (Member member : members) {
                known.put(member.name(), member);
            }
        } else if (!view.leader().name().equals(lastLeader)) {
            if (lastLeader != null) {
                leaderChanges++;
            }
            lastLeader = view.leader().name();
        }
        for (Member member : view.members()) {
            if (!member.name().equals(self)) {
                known.put(member.name(), member);
            }
        }
        members = List.copyOf(known.values());
    }
}
