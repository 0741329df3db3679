package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.PauseNote;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.member.Member;
import io.tamada.core.port.ClusterStore;
import io.tamada.core.takeover.TakeoverWrite;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/// A store that answers what the test has put in, and remembers what it was asked.
final class FakeStore implements ClusterStore {

    static final WriteResult DONE = new WriteResult.Done();

    final List<String> calls = new ArrayList<>();
    final List<Duration> timeouts = new ArrayList<>();
    ReadResult read = new ReadResult.View(ClusterView.EMPTY, false, false);
    RenewResult renewal = new RenewResult.Unknown("not set");
    AcquireResult acquisition = new AcquireResult.Unknown("not set");
    WriteResult session = DONE;
    WriteResult publication = DONE;
    WriteResult release = DONE;
    WriteResult pin = DONE;
    WriteResult config = DONE;
    WriteResult pauseEnd = DONE;
    WriteResult status = DONE;
    WriteResult sync = DONE;
    WriteResult failsafe = DONE;
    Duration readTimeout = Duration.ZERO;
    Duration renewalTimeout = Duration.ZERO;
    Runnable onRead = () -> {};
    WriteResult rebuild = DONE;
    Runnable beforeRenewalIsAnswered = () -> {};

    private <T> T answer(String call, Duration timeout, T result) {
        calls.add(call);
        timeouts.add(timeout);
        return result;
    }

    @Override
    public ReadResult read(Duration timeout) {
        readTimeout = timeout;
        onRead.run();
        return answer("read", timeout, read);
    }

    @Override
    public WriteResult keepSession(Duration ttl, Duration timeout) {
        return answer("keepSession " + ttl.toSeconds(), timeout, session);
    }

    @Override
    public RenewResult renewLeadership(Duration ttl, Duration timeout) {
        renewalTimeout = timeout;
        beforeRenewalIsAnswered.run();
        return answer("renew " + ttl.toSeconds(), timeout, renewal);
    }

    @Override
    public AcquireResult acquireLeadership(ClusterView seen, Duration ttl, Duration timeout) {
        return answer("acquire", timeout, acquisition);
    }

    @Override
    public AcquireResult adoptLeadership(ClusterView seen, Duration ttl, Duration timeout) {
        return answer("adopt", timeout, acquisition);
    }

    @Override
    public WriteResult pinLeadership(Duration timeout) {
        return answer("pin", timeout, pin);
    }

    @Override
    public void resumePinnedLeadership() {
        calls.add("resume");
    }

    @Override
    public WriteResult deletePinnedLeadership(LeaderKey seen, Duration timeout) {
        return answer("deletePinned", timeout, DONE);
    }

    @Override
    public WriteResult releaseLeadership(Duration timeout) {
        return answer("release", timeout, release);
    }

    @Override
    public WriteResult publishMember(Member member, Duration timeout) {
        return answer("publish", timeout, publication);
    }

    @Override
    public WriteResult claimInitialization(Duration timeout) {
        return answer("claim", timeout, DONE);
    }

    @Override
    public WriteResult completeInitialization(SystemIdentifier system, Duration timeout) {
        return answer("complete", timeout, DONE);
    }

    @Override
    public WriteResult abandonInitialization(Duration timeout) {
        return answer("abandon", timeout, DONE);
    }

    @Override
    public WriteResult claimRebuild(Duration timeout) {
        return answer("claim rebuild", timeout, rebuild);
    }

    @Override
    public WriteResult releaseRebuild(Duration timeout) {
        return answer("release rebuild", timeout, DONE);
    }

    @Override
    public WriteResult createConfig(String json, Duration timeout) {
        return answer("config " + json, timeout, config);
    }

    @Override
    public WriteResult endPause(PauseNote note, Duration timeout) {
        return answer("end pause " + note.text(), timeout, pauseEnd);
    }

    @Override
    public WriteResult writeStatus(ClusterStatus status, Duration timeout) {
        return answer("status", timeout, this.status);
    }

    @Override
    public WriteResult writeSync(SyncState wanted, long seenRevision, Duration timeout) {
        return answer("sync " + wanted + " " + seenRevision, timeout, sync);
    }

    @Override
    public WriteResult writeHistory(TimelineHistory history, Duration timeout) {
        return answer("history " + history.entries().getLast().at(), timeout, DONE);
    }

    @Override
    public WriteResult claimTimeline(Timeline timeline, Duration timeout) {
        return answer("timeline " + timeline, timeout, DONE);
    }

    @Override
    public WriteResult clearFailover(long seenRevision, Duration timeout) {
        return answer("clear " + seenRevision, timeout, DONE);
    }

    @Override
    public WriteResult writeFailsafe(
            SortedMap<String, String> urls, long seenRevision, Duration timeout) {
        return answer("failsafe " + urls.keySet() + " at " + seenRevision, timeout, failsafe);
    }

    @Override
    public WriteResult writeTakeover(TakeoverWrite write, ClusterView seen, Duration timeout) {
        throw new AssertionError("fast failover is off");
    }

    @Override
    public AcquireResult takeOver(ClusterView seen, Duration ttl, Duration timeout) {
        throw new AssertionError("fast failover is off");
    }
}
