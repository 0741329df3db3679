package io.tamada.dcs.codec;

import io.tamada.core.cluster.TakeoverState;
import io.tamada.core.cluster.TakeoverState.TakeoverPhase;
import io.tamada.core.cluster.TakeoverState.TakeoverPledge;
import io.tamada.core.member.Member;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Encodes the keys of fast failover. Patroni and earlier releases ignore them.
public final class TakeoverCodec {

    /// The value is the phase, a space, and the detail.
    public static final String STATE_KEY = "tamada/takeover";

    /// The member's name follows. The value is the proposal, the timeline and the LSN, as numbers.
    public static final String PLEDGE_PREFIX = "tamada/pledges/";

    private static final Pattern PLEDGE =
            Pattern.compile("([0-9]{1,18}) ([1-9][0-9]{0,8}) ([0-9]{1,18})");

    private TakeoverCodec() {}

    public static Bytes encode(TakeoverPhase phase, String detail) {
        return Bytes.utf8(phase + " " + detail);
    }

    public static Bytes encode(TakeoverPledge pledge) {
        return Bytes.utf8(
                pledge.proposal() + " " + pledge.timeline().id() + " " + pledge.position().value());
    }

    static TakeoverState decode(Map<String, KeyValue> keys, List<Member> members) {
        KeyValue config = keys.get("config");
        KeyValue key = keys.get(STATE_KEY);
        long configRevision = config == null ? 0 : config.modRevision();
        long revision = key == null ? 0 : key.modRevision();
        String[] words = (key == null ? "" : key.value().text()).split(" ", 2);
        // Revisions only grow, so a state that has become void never becomes valid again.
        boolean isCurrent =
                words.length == 2
                        && isOlder(keys.get("leader"), revision)
                        && isOlder(config, revision);
        boolean hasSameStandbys = isOlder(keys.get("sync"), revision);
        TakeoverPhase phase =
                switch (isCurrent ? words[0] : "") {
                    case "DISARMED" -> TakeoverPhase.DISARMED;
                    case String word when word.equals("ARMED") && hasSameStandbys ->
                            TakeoverPhase.ARMED;
                    case String word when word.equals("PROPOSED") && hasSameStandbys ->
                            TakeoverPhase.PROPOSED;
                    default -> TakeoverPhase.VOID;
                };
        return new TakeoverState(
                phase,
                phase == TakeoverPhase.VOID ? "" : words[1],
                revision,
                configRevision,
                phase == TakeoverPhase.PROPOSED ? pledges(keys, members, revision) : List.of());
    }

    private static boolean isOlder(@Nullable KeyValue key, long revision) {
        return key != null && key.modRevision() < revision;
    }

    private static List<TakeoverPledge> pledges(
            Map<String, KeyValue> keys, List<Member> members, long proposal) {
        List<TakeoverPledge> pledges = new ArrayList<>();
        for (Member member : members) {
            KeyValue key = keys.get(PLEDGE_PREFIX + member.name());
            Matcher numbers = PLEDGE.matcher(key == null ? "" : key.value().text());
            if (numbers.matches() && Long.parseLong(numbers.group(1)) == proposal) {
                pledges.add(
                        new TakeoverPledge(
                                member.name(),
                                proposal,
                                new Timeline(Integer.parseInt(numbers.group(2))),
                                new Lsn(Long.parseLong(numbers.group(3)))));
            }
        }
        return pledges;
    }
}
