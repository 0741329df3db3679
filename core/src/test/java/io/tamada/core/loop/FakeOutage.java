package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.failsafe.FailsafeRequest;
import io.tamada.core.failsafe.FailsafeResponse;
import io.tamada.core.failsafe.FailsafeState;
import io.tamada.core.port.ClusterRecords;
import io.tamada.core.port.FailsafePeers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Others who consent as the test says, and a disk that keeps what it is given.
final class FakeOutage implements FailsafePeers, ClusterRecords {

    final FailsafeState failsafeState = new FailsafeState();
    final List<SortedMap<String, String>> asked = new ArrayList<>();
    List<FailsafeResponse> answers = List.of();
    Runnable beforeAnswers = () -> {};
    @Nullable ClusterRecord earlier;
    @Nullable ClusterRecord durable;
    @Nullable ClusterConfig config;
    boolean diskWorks = true;

    DcsOutagePorts ports() {
        return new DcsOutagePorts(this, failsafeState, this, _ -> config);
    }

    @Override
    public List<FailsafeResponse> requestAcknowledgements(
            FailsafeRequest call, SortedMap<String, String> members, Duration timeout) {
        asked.add(members);
        beforeAnswers.run();
        return answers;
    }

    @Override
    public @Nullable ClusterRecord earlier() {
        return earlier;
    }

    @Override
    public void keep(ClusterRecord record) {
        if (diskWorks) {
            durable = record;
        }
    }

    @Override
    public @Nullable ClusterRecord durable() {
        return durable;
    }
}
