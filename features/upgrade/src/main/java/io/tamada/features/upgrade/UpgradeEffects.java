package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ControlData;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Everything that the steps of an upgrade and of its rollback observe and change, as one agent
/// sees it. The steps decide, and an implementation only acts.
interface UpgradeEffects {

    MemberName name();

    ClusterAccess cluster();

    /// Unlike [ClusterAccess#isPrimaryLeader], this is false while etcd does not confirm the lock.
    boolean isPrimaryLeader();

    /// Returns the check of a step that needs [#isPrimaryLeader] while that is false. On a busy
    /// machine, etcd or PostgreSQL may just be late, so the step fails only if the lock is lost.
    default StepCheck unconfirmedPrimary(ClusterView view) {
        return view.leader() != null && view.leader().name().equals(name())
                ? StepCheck.waiting(
                        "Waiting for etcd and PostgreSQL to confirm that %s is the primary."
                                .formatted(name()))
                : StepCheck.fail(name() + " is no longer the primary.");
    }

    /// Returns the control file if the HA loop keeps the server stopped; otherwise null.
    @Nullable ControlData stoppedControl();

    /// Returns the reports of the members that have responded with one, by name.
    SortedMap<String, MemberUpgradeReport> reports(List<Member> members);

    /// Returns null if the member is down, or has not responded.
    default @Nullable MemberUpgradeReport reportOf(ClusterView view, MemberName name) {
        Member member = view.member(name);
        return member == null ? null : reports(List.of(member)).get(name.value());
    }

    /// Holds the result of an execution for the next check of the same agent. If the agent dies,
    /// the work is repeated.
    Map<String, StepCheck> results();

    /// Checks the cluster, and leaves an empty cluster of the new version for the operation.
    void assess(String operation, int major) throws IOException, SqlFailure, InterruptedException;

    /// Returns null unless [#assess] has finished for the operation.
    @Nullable UpgradeAssessment assessment(String operation) throws IOException;

    /// Tries whether this standby could run the new version after its re-clone.
    Diagnosis rehearseStandby(int from, int to)
            throws IOException, SqlFailure, InterruptedException;

    /// Tries whether this member could run the data that it keeps.
    Diagnosis rehearseRollback(VersionChange upgrade)
            throws IOException, SqlFailure, InterruptedException;

    /// Waits until the running primary has archived its complete WAL segments.
    void awaitArchiver() throws IOException, SqlFailure, InterruptedException;

    /// Runs a checkpoint on the primary, and pauses the poolers.
    void pauseClients() throws IOException, SqlFailure, InterruptedException;

    /// Archives the WAL that the stopped primary has left.
    void archiveLastWal(int major, Duration timeout) throws IOException, InterruptedException;

    /// Moves the data out of the data directory, and runs `pg_upgrade` on it.
    void upgrade(String operation, UpgradeAssessment assessment)
            throws IOException, SqlFailure, InterruptedException;

    /// Returns null unless [#upgrade] has finished for the operation.
    UpgradeDirectory.@Nullable UpgradedData upgraded(String operation) throws IOException;

    boolean hasFilesOf(String operation) throws IOException;

    /// Undoes [#assess] and [#upgrade].
    void removeFilesOf(String operation) throws IOException, InterruptedException;

    /// Returns false if the cluster has no repository.
    boolean updateRepository() throws IOException, InterruptedException;

    StepCheck analyze(int major) throws SqlFailure, InterruptedException;

    StepCheck updateExtensions() throws SqlFailure, InterruptedException;
}
