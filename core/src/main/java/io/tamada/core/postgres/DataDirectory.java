package io.tamada.core.postgres;

import io.tamada.core.wal.Timeline;
import org.jspecify.annotations.Nullable;

/// What the agent finds at the path of the data directory.
public sealed interface DataDirectory {

    /// Describes the contents as a clause for a message.
    default String description() {
        return switch (this) {
            case Empty _ -> "it is empty or does not exist";
            case Unusable(String reason) -> reason;
            case Interrupted(String operation, _) ->
                    "it contains the result of an interrupted operation (" + operation + ")";
            case Ready _ -> "it contains a PostgreSQL instance";
        };
    }

    /// Whether a rewind was interrupted. Unlike an interrupted clone, it leaves data that the agent
    /// may not discard without permission.
    default boolean isHalfRewound() {
        return this instanceof Interrupted(String operation, _) && operation.equals("rewind");
    }

    /// Whether a new copy would replace data of this member.
    default boolean holdsData() {
        return this instanceof Ready || isHalfRewound();
    }

    /// The directory is empty or does not exist.
    record Empty() implements DataDirectory {}

    /// The agent must not touch the directory. For example, it is not a PostgreSQL instance,
    /// belongs to another user, or has an unreadable control file.
    record Unusable(String reason) implements DataDirectory {}

    /// A clone or a rewind was interrupted. The server is never started or elected, and only
    /// another clone or rewind may continue. The marker is stored outside the directory.
    ///
    /// @param origin the timeline that the data had before a rewind; null if it is not known.
    record Interrupted(String operation, @Nullable Timeline origin) implements DataDirectory {

        public Interrupted(String operation) {
            this(operation, null);
        }

        /// An in-place restore is replacing the files, and only that restore may continue.
        public static final Interrupted RESTORE = new Interrupted("restore");

        /// A major upgrade or its rollback is replacing the files.
        public static final Interrupted UPGRADE = new Interrupted("upgrade");
    }

    /// The directory contains a PostgreSQL instance.
    ///
    /// @param standbySignal whether `standby.signal` is there.
    /// @param knownHere whether this agent, under this name, has run this very instance before:
    ///     only then may a standby be promoted while etcd has no record of the cluster.
    /// @param backup whether it is a backup that has yet to recover, whatever else is known of
    ///     this place.
    record Ready(
            ControlData control,
            boolean standbySignal,
            boolean knownHere,
            Backup backup,
            BootstrapStage bootstrap)
            implements DataDirectory {

        /// Creates an instance that is not a backup.
        public Ready(ControlData control, boolean standbySignal, boolean knownHere) {
            this(control, standbySignal, knownHere, Backup.NONE);
        }

        public Ready(ControlData control, boolean standbySignal, boolean knownHere, Backup backup) {
            this(control, standbySignal, knownHere, backup, BootstrapStage.DONE);
        }

        public boolean unused() {
            return bootstrap == BootstrapStage.UNUSED;
        }

        /// Whether a primary has last run in this very directory. The control file of a copy is
        /// that of the server it was taken from.
        public boolean wasPrimaryHere() {
            return control.wasPrimary() && !standbySignal && backup == Backup.NONE;
        }

        /// Whether it is a backup that recovers to become a primary, and not to follow one.
        public boolean becomesPrimary() {
            return backup != Backup.NONE && !standbySignal;
        }
    }

    /// How far this member has come with an instance that it has created for a new cluster.
    enum BootstrapStage {
        /// initdb has created the instance, and it has never been a primary, so it has no user
        /// data.
        UNUSED,
        /// The instance may have user data, but the roles and hooks of the bootstrap are missing.
        PENDING,
        /// The bootstrap is complete, or this member has not created the instance.
        DONE
    }

    /// What the files of a backup say of how it is to recover (PostgreSQL manual, "Recovering Using
    /// a Continuous Archive Backup").
    enum Backup {
        /// The instance is not a backup, or has completed its recovery.
        NONE,
        /// It recovers with its own WAL: there is a `backup_label` and no recovery setting.
        PLAIN,
        /// It replays all WAL in the archive.
        FROM_ARCHIVE,
        /// It recovers to a chosen point (`recovery_target...`), and discards later changes.
        TO_TARGET
    }
}
