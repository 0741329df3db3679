package io.tamada.dcs.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// What the membership of etcd promises, over whatever etcd of three voters a subclass provides.
/// Every test leaves the three behind as it has found them.
public abstract class EtcdClusterContract {

    protected static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int TRIES = 120;
    private static final long NOBODY = 4711;

    protected abstract EtcdCluster etcd();

    /// Makes a place where a further member can be started.
    protected abstract Newcomer newcomer();

    /// Two of the three voters answer nobody while this runs.
    protected abstract void withoutMajority(Runnable meanwhile);

    /// Lets so much time pass for etcd.
    protected abstract void pass(Duration duration);

    /// Waits until each of the three voters has applied all changes so far.
    protected abstract void awaitApplied();

    protected interface Newcomer extends AutoCloseable {
        String peerUrl();

        /// @param members as the reply to its addition has them.
        void start(List<EtcdMember> members);

        @Override
        void close();
    }

    @Test
    void aMemberIsAddedAsALearnerAndGetsItsVoteWhenItHasCaughtUp() {
        try (Newcomer newcomer = newcomer()) {
            EtcdMember added = added(newcomer);
            assertThat(added.learner()).isTrue();
            assertThat(added.name()).isEmpty();
            assertThat(added.clientUrls()).isEmpty();
            // etcd's leader does not check the progress of a learner that it has not yet applied.
            awaitApplied();
            assertThat(etcd().promote(added.id(), TIMEOUT))
                    .as("before it has started")
                    .isInstanceOf(EtcdResult.Refused.class);
            newcomer.start(members());
            Members promoted = done(() -> etcd().promote(added.id(), TIMEOUT));
            assertThat(promoted.members()).hasSize(4).noneMatch(EtcdMember::learner);
            Members left = done(() -> etcd().remove(added.id(), TIMEOUT));
            assertThat(left.members()).hasSize(3);
            assertThat(left.clusterId()).isEqualTo(promoted.clusterId());
        }
        assertThat(members()).hasSize(3);
    }

    @Test
    void anAddressIsAddedOnceAndCanBeChanged() {
        try (Newcomer newcomer = newcomer();
                Newcomer elsewhere = newcomer()) {
            EtcdMember added = added(newcomer);
            assertThat(etcd().addLearner(newcomer.peerUrl(), TIMEOUT))
                    .isInstanceOf(EtcdResult.Refused.class);
            done(() -> etcd().changePeerUrls(added.id(), List.of(elsewhere.peerUrl()), TIMEOUT));
            assertThat(members())
                    .filteredOn(member -> member.id() == added.id())
                    .singleElement()
                    .satisfies(member ->
                            assertThat(member.peerUrls()).containsExactly(elsewhere.peerUrl()));
            done(() -> etcd().remove(added.id(), TIMEOUT));
        }
    }

    @Test
    void whoIsNoMemberCannotBeRemoved() {
        until(
                () -> etcd().remove(NOBODY, TIMEOUT),
                response -> response instanceof EtcdResult.Refused);
        assertThat(members()).hasSize(3);
    }

    @Test
    void theLeaderHandsOverToWhomItIsToldAndNobodyElseCan() {
        EtcdMember leader = leader();
        EtcdMember other =
                members().stream().filter(m -> m.id() != leader.id()).findFirst().orElseThrow();
        assertThat(etcd().moveLeader(url(other), leader.id(), TIMEOUT))
                .as("asked of a follower")
                .isInstanceOf(EtcdResult.Refused.class);
        assertThat(etcd().moveLeader(url(leader), other.id(), TIMEOUT))
                .isInstanceOf(EtcdResult.Done.class);
        assertThat(leader().id()).isEqualTo(other.id());
    }

    @Test
    void aMemberSaysOfItselfWhoItIs() {
        for (EtcdMember member : members()) {
            EtcdMemberStatus status = done(() -> etcd().status(url(member), TIMEOUT));
            assertThat(status.memberId()).isEqualTo(member.id());
            assertThat(status.clusterId()).isNotZero();
            assertThat(status.version()).startsWith("3.");
            assertThat(status.databaseBytes()).isPositive();
            assertThat(status.learner()).isFalse();
            assertThat(status.alarms()).isEmpty();
        }
    }

    @Test
    void withoutAMajorityTheListIsUnknownRatherThanOld() {
        withoutMajority(() -> {
            Duration timeout = Duration.ofSeconds(3);
            assertThat(etcd().members(timeout)).isInstanceOf(EtcdResult.Unknown.class);
            assertThat(etcd().remove(NOBODY, timeout)).isNotInstanceOf(EtcdResult.Done.class);
        });
        assertThat(members()).hasSize(3);
    }

    private EtcdMember added(Newcomer newcomer) {
        Members members = done(() -> etcd().addLearner(newcomer.peerUrl(), TIMEOUT));
        assertThat(members.members()).hasSize(4);
        return members.members().stream()
                .filter(member -> member.peerUrls().contains(newcomer.peerUrl()))
                .findFirst()
                .orElseThrow();
    }

    private List<EtcdMember> members() {
        return done(() -> etcd().members(TIMEOUT)).members();
    }

    private EtcdMember leader() {
        List<EtcdMember> members = members();
        EtcdResult<EtcdMemberStatus> status =
                until(
                        () -> etcd().status(url(members.getFirst()), TIMEOUT),
                        response ->
                                response
                                                instanceof
                                                EtcdResult.Done<EtcdMemberStatus>(
                                                        EtcdMemberStatus reported)
                                        && reported.leaderId() != 0);
        long leader =
                status instanceof EtcdResult.Done<EtcdMemberStatus>(EtcdMemberStatus reported)
                        ? reported.leaderId()
                        : 0;
        return members.stream().filter(member -> member.id() == leader).findFirst().orElseThrow();
    }

    private static String url(EtcdMember member) {
        return member.clientUrls().getFirst();
    }

    /// Asks again: a member that was not heard of for five seconds makes etcd refuse every change,
    /// and a learner takes its time.
    private <T> EtcdResult<T> until(
            Supplier<EtcdResult<T>> call, Predicate<EtcdResult<T>> isWanted) {
        EtcdResult<T> response = call.get();
        for (int i = 0; i < TRIES && !isWanted.test(response); i++) {
            pass(Duration.ofMillis(500));
            response = call.get();
        }
        assertThat(isWanted.test(response)).as("in the end: %s", response).isTrue();
        return response;
    }

    protected <T> T done(Supplier<EtcdResult<T>> call) {
        if (until(call, response -> response instanceof EtcdResult.Done)
                instanceof EtcdResult.Done<T>(T value)) {
            return value;
        }
        throw new AssertionError("it was done a moment ago");
    }
}
