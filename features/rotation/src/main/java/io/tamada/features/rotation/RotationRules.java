package io.tamada.features.rotation;

import io.tamada.config.RotatedAccount;
import io.tamada.config.RotatedPasswords.RotatedPassword;
import io.tamada.config.Secret;
import io.tamada.features.rotation.ClusterPassword.RotationPhase;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The transitions of a password, in the secret store and on a member.
final class RotationRules {

    private RotationRules() {}

    /// @param present the password that the leader uses.
    static ClusterPassword announced(
            @Nullable ClusterPassword before,
            String present,
            String next,
            String operation,
            Instant now) {
        return new ClusterPassword(
                generation(before, now),
                present,
                next,
                RotationPhase.ANNOUNCED,
                operation,
                before == null ? null : before.changedAt());
    }

    static ClusterPassword switched(ClusterPassword announced, Instant now) {
        return new ClusterPassword(
                generation(announced, now),
                Objects.requireNonNull(announced.other()),
                announced.password(),
                RotationPhase.SWITCHED,
                announced.operation(),
                now);
    }

    /// Ends or cancels a rotation. A standby that has not replayed the change still needs the
    /// superuser's previous password, which gives no access to a server that has replayed it.
    static ClusterPassword settled(RotatedAccount account, ClusterPassword before, Instant now) {
        boolean keepsPrevious =
                account == RotatedAccount.SUPERUSER && before.phase() == RotationPhase.SWITCHED;
        return new ClusterPassword(
                generation(before, now),
                before.password(),
                keepsPrevious ? before.other() : null,
                RotationPhase.SETTLED,
                before.operation(),
                before.changedAt());
    }

    /// Returns the entry that the leader has to store, or null if the stored one is right.
    ///
    /// @param effective the password in the leader's settings.
    static @Nullable ClusterPassword published(
            RotatedAccount account,
            @Nullable ClusterPassword stored,
            @Nullable RotatedPassword local,
            @Nullable Secret effective,
            Instant now) {
        if (local == null || effective == null) {
            return null;
        }
        long generation = Math.max(generation(stored, now), local.generation() + 1);
        if (stored != null && stored.generation() > local.generation()) {
            return null;
        } else if (!local.overrides(effective)) {
            // The operator has written a new password into the leader's file. If the role does not
            // have it
            // yet, the agent logs in with the previous one and sets it.
            String previous =
                    account == RotatedAccount.SUPERUSER ? local.password().reveal() : null;
            return new ClusterPassword(
                    generation, effective.reveal(), previous, RotationPhase.SETTLED, "", now);
        } else if (stored == null || stored.generation() < local.generation()) {
            // etcd has lost its data, or was restored from a snapshot.
            return new ClusterPassword(
                    generation,
                    local.password().reveal(),
                    null,
                    RotationPhase.SETTLED,
                    "",
                    Instant.ofEpochMilli(local.generation()));
        }
        return null;
    }

    /// Returns a member's new copy, or null if its copy is at least as recent as the entry.
    ///
    /// @param effective the password in the member's settings.
    static @Nullable RotatedPassword copied(
            RotatedAccount account,
            ClusterPassword stored,
            @Nullable RotatedPassword local,
            Secret effective) {
        if (local != null && local.generation() >= stored.generation()) {
            return null;
        }
        var password = new Secret(stored.password());
        Secret other = stored.other() == null ? null : new Secret(stored.other());
        if (account == RotatedAccount.SUPERUSER && !effective.equals(password)) {
            // This member may have missed several rotations, and its data has the password that it
            // has used last.
            other = effective;
        }
        Set<String> replaces = new HashSet<>(local == null ? Set.of() : local.replaces());
        replaces.add(RotatedPassword.digest(effective));
        replaces.add(RotatedPassword.digest(password));
        return new RotatedPassword(stored.generation(), password, other, replaces);
    }

    /// Returns the entry that keeps a derived password when the cluster secret changes, or null if
    /// the password is not derived from that secret.
    static @Nullable ClusterPassword pinned(
            RotatedAccount account, @Nullable Secret effective, Secret secret, Instant now) {
        Secret derived = account.derivedFrom(secret);
        return derived.equals(effective)
                ? new ClusterPassword(
                        generation(null, now),
                        derived.reveal(),
                        null,
                        RotationPhase.SETTLED,
                        "",
                        null)
                : null;
    }

    /// Makes a copy also override the passwords that are derived from these cluster secrets. The
    /// password then stays the same when the operator configures the new secret.
    static RotatedPassword overridingDerived(
            RotatedAccount account, RotatedPassword copy, List<Secret> secrets) {
        Set<String> replaces = new HashSet<>(copy.replaces());
        secrets.forEach(
                secret -> replaces.add(RotatedPassword.digest(account.derivedFrom(secret))));
        return new RotatedPassword(copy.generation(), copy.password(), copy.other(), replaces);
    }

    /// @param interval zero if passwords are rotated only on request.
    static boolean isDue(@Nullable ClusterPassword stored, Duration interval, Instant now) {
        Instant changedAt = stored == null ? null : stored.changedAt();
        return !interval.isZero() && (changedAt == null || !now.isBefore(changedAt.plus(interval)));
    }

    private static long generation(@Nullable ClusterPassword before, Instant now) {
        return Math.max(now.toEpochMilli(), before == null ? 0 : before.generation() + 1);
    }
}
