package io.tamada.dcs.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.net.HostPort;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.EtcdClientSettings.EndpointDiscovery;
import io.tamada.dcs.EtcdClientSettings.EtcdProtocol;
import io.tamada.dcs.etcd.EtcdServer;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An etcd whose only member is replaced by another one while a connection is in use.
@Tag("slow")
final class EtcdReplacedTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(8);
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(100);

    @Test
    void anEndpointThatEtcdDoesNotListCountsAsRemovedOnlyIfTheMembersAreFollowed()
            throws IOException, InterruptedException {
        try (EtcdServer server = EtcdServer.started();
                EtcdConnection etcd =
                        EtcdConnection.open(EtcdClientSettings.plain(List.of(server.address())))) {
            String member = server.address().toString();
            List<String> endpoints = List.of(member, "127.0.0.1:1");
            assertThat(put(etcd)).isInstanceOf(KvResult.Answered.class);
            assertThat(etcd.withoutRemoved(endpoints)).isEqualTo(endpoints);

            etcd.follow(() -> endpoints.stream().map(it -> "http://" + it).toList());
            assertThat(etcd.withoutRemoved(endpoints)).containsExactly(member);
        }
    }

    @Test
    void aConnectionGoesOnWhenEveryMemberItWasOpenedWithIsGone()
            throws IOException, InterruptedException {
        EtcdServer old = EtcdServer.started();
        EtcdServer next = EtcdServer.prepared("next");
        try (EtcdConnection etcd = EtcdConnection.open(searching(old.address()))) {
            Semaphore woken = new Semaphore(0);
            etcd.watch(Bytes.utf8("/k"), (_, _, _) -> woken.release(), woken::release);
            assertThat(put(etcd)).isInstanceOf(KvResult.Answered.class);

            EtcdCluster cluster = etcd.cluster();
            Members added = until(() -> cluster.addLearner(next.peerUrl(), TIMEOUT));
            EtcdMember former = added.members().getFirst();
            EtcdMember learner = added.members().getLast();
            if (learner.name().equals("e0")) {
                former = added.members().getLast();
                learner = added.members().getFirst();
            }
            next.join(List.of("e0=" + former.peerUrls().getFirst(), "next=" + next.peerUrl()));
            long id = learner.id();
            until(() -> cluster.promote(id, TIMEOUT));
            Deadline discovery = Deadline.after(PROGRESS_TIMEOUT);
            while (!discovery.hasPassed() && etcd.endpointCount() < 2) {
                Thread.sleep(200);
            }
            assertThat(etcd.endpointCount()).isEqualTo(2);

            // A leader that removes itself can stop before the other member knows of the removal.
            until(() -> cluster.moveLeader(old.clientUrl(), id, TIMEOUT));
            long leaving = former.id();
            // The removed member can stop before it answers, so the list decides.
            until(() -> {
                EtcdResult<Members> removed = cluster.remove(leaving, TIMEOUT);
                return removed instanceof EtcdResult.Done ? removed : onlyMember(cluster, id);
            });
            old.kill();
            woken.drainPermits();
            awaitWrite(etcd);
            assertThat(woken.tryAcquire(20, TimeUnit.SECONDS)).as("the watch has moved").isTrue();
        } finally {
            old.close();
            next.close();
        }
    }

    /// It has the name and the members that it had, and counts its terms from the beginning.
    @Test
    void anEtcdThatWasEmptiedAfterManyElectionsIsBelieved()
            throws IOException, InterruptedException {
        EtcdServer server = EtcdServer.started();
        try (EtcdConnection etcd = EtcdConnection.open(server.settings())) {
            for (int election = 0; election < 3; election++) {
                server.kill();
                server.start();
                server.awaitReady();
                awaitWrite(etcd);
            }
            server.kill();
            server.empty();
            server.start();
            server.awaitReady();
            awaitWrite(etcd);
        } finally {
            server.close();
        }
    }

    private static EtcdResult<Members> onlyMember(EtcdCluster cluster, long id) {
        EtcdResult<Members> listed = cluster.members(TIMEOUT);
        return listed instanceof EtcdResult.Done<Members>(Members found)
                        && !found.members().stream().allMatch(member -> member.id() == id)
                ? new EtcdResult.Refused<>("the members are " + found.members())
                : listed;
    }

    private static void awaitWrite(EtcdConnection etcd) throws InterruptedException {
        until(() -> {
            KvResult<?> result = put(etcd);
            return result instanceof KvResult.Answered
                    ? new EtcdResult.Done<>(true)
                    : new EtcdResult.Refused<>(result.toString());
        });
    }

    private static EtcdClientSettings searching(HostPort named) {
        return new EtcdClientSettings(
                List.of(named),
                EtcdProtocol.HTTP,
                null,
                null,
                null,
                null,
                null,
                new EndpointDiscovery(null, null, true));
    }

    private static KvResult<?> put(EtcdConnection etcd) {
        Txn.Op put = new Txn.Op.Put(Bytes.utf8("/k"), Bytes.utf8("v"), 0);
        return etcd.kv().txn(new Txn(List.of(), List.of(put), List.of()), TIMEOUT);
    }

    private static <T> T until(Supplier<EtcdResult<T>> call) throws InterruptedException {
        Deadline deadline = Deadline.after(PROGRESS_TIMEOUT);
        EtcdResult<T> response = call.get();
        while (!deadline.hasPassed() && !(response instanceof EtcdResult.Done)) {
            Thread.sleep(500);
            response = call.get();
        }
        if (response instanceof EtcdResult.Done<T>(T value)) {
            return value;
        }
        throw new AssertionError("in the end: " + response);
    }
}
