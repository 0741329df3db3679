package io.tamada.features.rotation;

import io.tamada.config.RotatedSecret;
import io.tamada.config.RotatedSecret.SecretPhase;
import io.tamada.config.Secret;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The entry in the secret store that describes a rotation of the cluster secret, and the rules by
/// which a node follows it. The entry exists only until the rotation is complete.
///
/// @param generation increases with every phase. It is derived from the time, so that it also
///     increases after etcd has lost its data.
/// @param restarts the only node that may restart its etcd member now; null if none may.
record SecretEntry(
        long generation,
        SecretPhase phase,
        String previous,
        String next,
        @Nullable String restarts) {

    /// @param before the highest generation that is known.
    static SecretEntry announced(long before, Secret current, String next, Instant now) {
        return new SecretEntry(
                after(before, now), SecretPhase.ANNOUNCED, current.reveal(), next, null);
    }

    private static long after(long generation, Instant now) {
        return Math.max(now.toEpochMilli(), generation + 1);
    }

    SecretEntry inPhase(SecretPhase later, Instant now) {
        return new SecretEntry(after(generation, now), later, previous, next, null);
    }

    SecretEntry restarting(String node) {
        return new SecretEntry(generation, phase, previous, next, node);
    }

    /// Returns the rotation that is in progress, or null. A node's own copy takes precedence if
    /// etcd has lost the entry, or was restored from an older snapshot.
    static @Nullable SecretEntry latest(
            @Nullable SecretEntry stored, @Nullable RotatedSecret local) {
        if (local == null || (stored != null && stored.generation() >= local.generation())) {
            return stored;
        }
        Secret other = local.other();
        if (other == null) {
            return null;
        }
        List<Secret> secrets =
                local.phase() == SecretPhase.ANNOUNCED
                        ? local.trusted()
                        : local.trusted().reversed();
        return new SecretEntry(
                local.generation(),
                local.phase(),
                secrets.getFirst().reveal(),
                secrets.getLast().reveal(),
                null);
    }

    /// Returns a node's new copy. Returns null if the copy is at least as recent as this entry, or
    /// if the entry would take the node back to a secret that it does not use any more.
    @Nullable RotatedSecret copyFor(@Nullable RotatedSecret local, Secret configured) {
        Secret effective = local == null ? configured : local.current();
        var old = new Secret(previous);
        var fresh = new Secret(next);
        boolean hasSwitched = phase == SecretPhase.SWITCHED || phase == SecretPhase.RETIRED;
        boolean applies = effective.equals(old) || (hasSwitched && effective.equals(fresh));
        if (!applies || (local != null && local.generation() >= generation)) {
            return null;
        }
        Secret current = hasSwitched ? fresh : old;
        Set<String> replaces = new HashSet<>(local == null ? Set.of() : local.replaces());
        replaces.add(RotatedSecret.digest(configured));
        replaces.add(RotatedSecret.digest(current));
        Secret other =
                switch (phase) {
                    case ANNOUNCED -> fresh;
                    case SWITCHED -> old;
                    case RETIRED, WITHDRAWN -> null;
                };
        return new RotatedSecret(generation, phase, current, other, replaces);
    }

    @Override
    public String toString() {
        return "SecretEntry[%d, %s]".formatted(generation, phase);
    }
}
