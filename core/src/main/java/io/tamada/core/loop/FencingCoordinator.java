package io.tamada.core.loop;

import io.tamada.core.fencing.Disarming;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.port.Fencing;
import io.tamada.core.postgres.LocalPostgres;
import org.jspecify.annotations.Nullable;

/// Keeps the fencing layers outside this process, the guard and the watchdog, in step with
/// [WriteDeadline].
///
/// The layers are armed before any step that produces a primary, and they receive every deadline
/// from then on. They are not notified when the lease is lost, so they keep the last deadline. They
/// are disarmed only when an observation shows that this is safe, or when the cluster is paused.
final class FencingCoordinator {

    private enum Engaged {
        /// The state of the layers is not known. This is also the initial state, because a previous
        /// run of this agent may have armed them.
        UNKNOWN,
        ARMED,
        DISARMED
    }

    private final Fencing fencing;
    private final WriteDeadline deadline;
    private Engaged engaged = Engaged.UNKNOWN;
    private boolean paused;
    private @Nullable String missing;

    FencingCoordinator(Fencing fencing, WriteDeadline deadline) {
        this.fencing = fencing;
        this.deadline = deadline;
    }

    /// Returns a message for operators about a configured fencing layer that is unavailable, or
    /// null if there is none.
    @Nullable String missing() {
        return missing;
    }

    /// Updates the layers before each decision. They are disarmed if that is safe or if the cluster
    /// is paused. Otherwise, they are given the deadline of a server that may be a primary.
    void observed(LocalPostgres postgres, boolean inPause) {
        paused = inPause;
        if (paused || Disarming.isSafe(postgres)) {
            if (engaged == Engaged.DISARMED) {
                fencing.stayDisarmed();
            } else if (fencing.disarm()) {
                engaged = Engaged.DISARMED;
            }
            missing = null;
        } else if (deadline.isUnlimited()
                || (engaged != Engaged.ARMED && postgres.mayBePrimary())) {
            // A pinned lock is not renewed, but a watchdog that cannot be stopped needs keepalives.
            arm();
        }
    }

    /// Arms the layers before the leader key is requested for a server that is already a primary,
    /// for example at the end of a pause. This agent could freeze right after it acquires the key,
    /// and nothing else would then know when the lease expires.
    ///
    /// @param promised the earliest expiry of the lease if it is acquired now.
    /// @return why the key must not be requested; null if it may be.
    @Nullable String beforeClaim(LocalPostgres postgres, WriteDeadline.Term promised) {
        // A layer that may have received an earlier deadline keeps that deadline, because the new
        // lease is not confirmed yet.
        return !paused && engaged == Engaged.DISARMED && postgres.mayBePrimary()
                ? arm(promised)
                : null;
    }

    /// Passes the new deadline to the layers after a confirmed renewal or failsafe round.
    void extended(LocalPostgres postgres) {
        if (!paused && (engaged == Engaged.ARMED || postgres.mayBePrimary())) {
            arm();
        }
    }

    /// Passes a shortened deadline to the layers, before the leader key is moved to a shorter
    /// lease.
    ///
    /// @return why the key must stay on its current lease; null if it may be moved.
    @Nullable String limited() {
        return paused || engaged == Engaged.DISARMED ? null : arm();
    }

    /// Replaces the unlimited deadline of a pinned lock that this member no longer holds.
    void pinLost(WriteDeadline.Term term) {
        if (!paused && engaged != Engaged.DISARMED) {
            arm(term);
        }
    }

    /// Arms the layers before a step that produces a primary.
    ///
    /// @return why the step must not run; null if it may.
    @Nullable String beforePrimary() {
        return arm();
    }

    private @Nullable String arm() {
        WriteDeadline.Term term = deadline.current();
        return term == null ? null : arm(term);
    }

    private @Nullable String arm(WriteDeadline.Term term) {
        return switch (fencing.arm(term)) {
            case Fencing.Armed.Confirmed() -> {
                engaged = Engaged.ARMED;
                missing = null;
                yield null;
            }
            case Fencing.Armed.Incomplete(String reason) -> {
                engaged = Engaged.UNKNOWN;
                missing = reason;
                yield null;
            }
            case Fencing.Armed.Refused(String reason) -> {
                engaged = Engaged.UNKNOWN;
                missing = reason;
                yield reason;
            }
        };
    }
}
