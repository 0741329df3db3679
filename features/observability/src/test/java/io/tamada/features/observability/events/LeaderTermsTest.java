package io.tamada.features.observability.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.decision.RuleId;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.postgres.ServerTask;
import io.tamada.dcs.PatroniControlStore.StoredTerms;
import io.tamada.features.observability.Snapshots;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LeaderTermsTest {

    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");
    private static final LeaderLease HELD = new LeaderLease.Held(Snapshots.AT);

    /// The key, and the epoch of the leader key.
    private static final class FakeStore implements LeaderTerms.LeaderTermStore {
        private StoredTerms terms = new StoredTerms(List.of(), 0);
        private long epoch;
        private boolean silent;

        @Override
        public @Nullable StoredTerms read() {
            return silent ? null : terms;
        }

        @Override
        public WriteResult write(List<LeaderTerm> next, long seen, long guard) {
            if (silent) {
                return new WriteResult.Unknown("silent");
            }
            if (seen != terms.revision() || (guard != 0 && guard != epoch)) {
                return new WriteResult.Refused("guard");
            }
            terms = new StoredTerms(next, terms.revision() + 1);
            return new WriteResult.Done();
        }

        List<LeaderTerm> all() {
            return terms.all();
        }
    }

    private final FakeStore store = new FakeStore();
    private Instant now = NOON;

    private LeaderTerms terms(String self) {
        return new LeaderTerms(new MemberName(self), store, () -> Snapshots.AT);
    }

    private void turn(LeaderTerms of, @Nullable String leader, LeaderLease lease, RuleId rule) {
        of.observed(
                Snapshots.of(
                        Snapshots.key(leader, store.epoch),
                        lease,
                        rule,
                        "a reason",
                        new ServerTask.None()),
                now);
        boolean _ = of.flush();
        now = now.plusSeconds(10);
    }

    @Test
    void aTermBeginsByTheRuleThatTookTheKeyAndEndsByTheOneThatGaveItUp() {
        LeaderTerms a = terms("a");
        turn(a, null, new LeaderLease.Vacant(), RuleId.RACE_WON_BY_RIGHT);
        store.epoch = 70;
        turn(a, "a", HELD, RuleId.LEADER_PROMOTES);
        turn(a, "a", HELD, RuleId.LEADER_STEADY);
        turn(a, "a", HELD, RuleId.LEADER_STORAGE_HANDS_OVER);
        store.epoch = 0;
        turn(a, null, new LeaderLease.Vacant(), RuleId.RACE_NOT_OURS);
        assertThat(store.all())
                .containsExactly(
                        new LeaderTerm(
                                new MemberName("a"),
                                70,
                                1,
                                new LeaderTerm.Transition(
                                        "2026-03-01T12:00:10.000Z",
                                        RuleId.RACE_WON_BY_RIGHT.code(),
                                        RuleId.RACE_WON_BY_RIGHT.message(),
                                        "a reason"),
                                new LeaderTerm.Transition(
                                        "2026-03-01T12:00:40.000Z",
                                        RuleId.LEADER_STORAGE_HANDS_OVER.code(),
                                        RuleId.LEADER_STORAGE_HANDS_OVER.message(),
                                        "a reason")));
    }

    @Test
    void anAgentThatEndsSaysWhyAndOneThatLeadsNoMoreWritesNoBeginning() {
        store.epoch = 70;
        LeaderTerms a = terms("a");
        turn(a, "a", HELD, RuleId.LEADER_STEADY);
        turn(a, "a", HELD, RuleId.LEADER_HANDS_OVER);
        a.exiting(now);
        assertThat(a.flush()).isTrue();
        assertThat(store.all().getFirst().ended()).isNotNull();
        assertThat(a.known()).isEqualTo(store.all());

        store.epoch = 80;
        LeaderTerms b = terms("b");
        store.epoch = 90;
        b.observed(
                Snapshots.of(
                        Snapshots.key("b", 80),
                        HELD,
                        RuleId.LEADER_STEADY,
                        "",
                        new ServerTask.None()),
                now);
        assertThat(b.flush()).isTrue();
        assertThat(store.all()).hasSize(1);
    }

    @Test
    void aTermEndsWhenTheGuardFencesTheServer() {
        LeaderTerms a = terms("a");
        store.epoch = 70;
        turn(a, "a", HELD, RuleId.LEADER_STEADY);
        now = NOON.plusSeconds(60);
        LeaderLease lost = new LeaderLease.HeldByOther(new MemberName("b"));
        store.epoch = 80;
        turn(a, "b", lost, RuleId.DEPOSED_PRIMARY_STOPS);
        // The agent learns of the guard's action shortly after the HA loop has resumed.
        a.guardFired(NOON.plusSeconds(25));
        turn(a, "b", lost, RuleId.FOLLOWING);
        assertThat(store.all().getFirst().ended())
                .isEqualTo(
                        new LeaderTerm.Transition(
                                "2026-03-01T12:00:25.000Z", "guard", LeaderTerms.GUARD_FIRED, ""));
    }

    @Test
    void aLaterLifeTellsThatTheGuardEndedTheServerOfTheOneBefore() {
        store.terms =
                new StoredTerms(
                        List.of(
                                new LeaderTerm(
                                        new MemberName("a"),
                                        70,
                                        1,
                                        new LeaderTerm.Transition(
                                                "2026-03-01T12:00:00.000Z", "", "", ""),
                                        null)),
                        1);
        store.epoch = 80;
        LeaderTerms a = terms("a");
        a.guardFired(NOON.plusSeconds(25));
        // The first cycle reads the stored terms.
        for (int cycle = 0; cycle < 2; cycle++) {
            turn(a, "b", new LeaderLease.HeldByOther(new MemberName("b")), RuleId.FOLLOWING);
        }
        assertThat(store.all().getFirst().ended())
                .extracting(ended -> ended == null ? null : ended.rule())
                .isEqualTo("guard");
    }

    @Test
    void aStrikeThatDidNotCostTheKeyEndsNoTerm() {
        LeaderTerms a = terms("a");
        store.epoch = 70;
        turn(a, "a", HELD, RuleId.LEADER_STEADY);
        a.guardFired(now);
        turn(a, "a", HELD, RuleId.LEADER_RESTART_IN_PLACE);
        turn(a, null, new LeaderLease.Vacant(), RuleId.LEADER_STORAGE_HANDS_OVER);
        assertThat(store.all().getFirst().ended())
                .extracting(ended -> ended == null ? null : ended.rule())
                .isNotEqualTo("guard");
    }

    @Test
    void termsAreWrittenInOrderWhenEtcdIsReachableAgain() {
        LeaderTerms a = terms("a");
        store.epoch = 70;
        store.silent = true;
        turn(a, "a", HELD, RuleId.LEADER_STEADY);
        turn(a, null, new LeaderLease.Vacant(), RuleId.RACE_NOT_OURS);
        assertThat(a.flush()).isFalse();

        store.silent = false;
        assertThat(a.flush()).isTrue();
        assertThat(store.all()).singleElement().extracting(LeaderTerm::ended).isNotNull();
    }

    @Test
    void theListIsBoundedInOrderAndATermIsItsLeadersAlone() {
        List<LeaderTerm> all = new ArrayList<>();
        for (int i = 1; i <= 60; i++) {
            all = new ArrayList<>(LeaderTerms.with(all, term("a", i, "began " + i)));
        }
        assertThat(all).hasSize(LeaderTerms.KEPT);
        assertThat(all.getLast().epoch()).isEqualTo(60);
        // A later run of the same agent has adopted the key of the previous run.
        List<LeaderTerm> again = LeaderTerms.with(all, term("a", 60, "adopted"));
        assertThat(again.getLast().began().message()).isEqualTo("began 60");
        // The end of an earlier term is written late.
        assertThat(LeaderTerms.with(List.of(term("b", 5, "")), term("a", 3, "")))
                .extracting(LeaderTerm::epoch)
                .containsExactly(3L, 5L);
    }

    private static LeaderTerm term(String leader, long epoch, String message) {
        return new LeaderTerm(
                new MemberName(leader),
                epoch,
                1,
                new LeaderTerm.Transition("", "", message, ""),
                null);
    }
}
