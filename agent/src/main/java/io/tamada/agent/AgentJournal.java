package io.tamada.agent;

import io.tamada.agent.guard.Guard;
import io.tamada.agent.run.Version;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.TimeSource;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.features.observability.events.ConfigNotes;
import io.tamada.features.observability.events.LeaderTerms;
import io.tamada.features.observability.journal.Cause;
import io.tamada.features.observability.journal.Event;
import io.tamada.features.observability.journal.Incidents;
import io.tamada.features.observability.journal.Journal;
import io.tamada.features.observability.journal.SnapshotEvents;
import io.tamada.platform.http.WebQuestions;
import io.tamada.rest.AgentFacts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the agent writes down for `tamada events` and `tamada why`: on its own disk from its
/// start, and in etcd from when it is connected.
final class AgentJournal implements AutoCloseable {

    private final Journal file;
    private final Incidents incidents;
    private final SnapshotEvents news = new SnapshotEvents();
    private volatile @Nullable InStore inStore;

    AgentJournal(Path directory, TimeSource clock, WebQuestions members) {
        this.file = new Journal(directory);
        this.incidents = new Incidents(file::add, clock, members);
    }

    /// The terms of the leaders, and the changes of the dynamic configuration.
    record InStore(LeaderTerms terms, ConfigNotes notes) implements AutoCloseable {
        @Override
        public void close() {
            notes.close();
            terms.close();
        }
    }

    /// @param nodeLived whether the server or the guard of the last agent still runs.
    void open(boolean nodeLived) throws IOException {
        file.open();
        if (file.isBrokenOff()) {
            incidents.note(nodeLived ? Cause.AGENT_KILLED : Cause.NODE_DIED, "");
        }
        tell("started");
    }

    /// Begins to write into etcd, until what is returned is closed.
    InStore connect(MemberName self, PatroniControlStore store) {
        InStore connected =
                new InStore(new LeaderTerms(self, store).start(), new ConfigNotes(store).start());
        inStore = connected;
        return connected;
    }

    Incidents incidents() {
        return incidents;
    }

    Journal file() {
        return file;
    }

    AgentFacts.Why why() {
        return new AgentFacts.Why(InstantSource.system(), news::ruleSince, this::leaderTerms);
    }

    private List<LeaderTerm> leaderTerms() {
        InStore connected = inStore;
        return connected == null ? List.of() : connected.terms().known();
    }

    void observed(Snapshot snapshot) {
        Instant now = Instant.now();
        incidents.observed(snapshot);
        news.news(snapshot, now).forEach(file::add);
        InStore connected = inStore;
        if (connected != null) {
            connected.terms().observed(snapshot, now);
            connected.notes().observed(snapshot, now);
        }
    }

    void guardStruck(Guard.Strike strike) {
        Instant at = strike.at();
        incidents.guardStruck(strike.lateness());
        file.add(new Event(at, Event.Kind.GUARD, Map.of("what", LeaderTerms.GUARD_STRUCK)));
        InStore connected = inStore;
        if (connected != null) {
            connected.terms().guardStruck(at);
        }
    }

    private void tell(String what) {
        file.add(
                new Event(
                        Instant.now(),
                        Event.Kind.AGENT,
                        Map.of("what", what, "version", Version.text())));
    }

    @Override
    public void close() {
        tell("ended");
        file.close();
    }
}
