package io.tamada.features.address;

import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides which node holds the address. Every move closes the connections of all clients, so a
/// holder that works keeps the address, also when it becomes the primary.
final class HolderRules {

    /// The other candidates leave a vacant address to the best one for this long.
    static final Duration PRECEDENCE = Duration.ofSeconds(1);

    /// A holder yields when another node has served more for this long. The nodes notice a failover
    /// at different moments, and the record of a failed node remains for two seconds.
    static final Duration PATIENCE = Duration.ofSeconds(3);

    /// The same while the primary's node is not a candidate. It has probably failed, and a slow
    /// node may not have noticed that yet.
    static final Duration PATIENCE_WITHOUT_PRIMARY = Duration.ofSeconds(10);

    enum HolderMove {
        KEEP,
        CLAIM,
        /// Gives the address up.
        YIELD,
        WAIT
    }

    /// @param preferred the value of `tamada.virtual_ip_node`.
    /// @param hasAddress whether the address is on this machine.
    /// @param vacantFor zero while etcd names a holder.
    /// @param isHolderGone whether the holder's machine no longer answers for the address.
    /// @param outrankedFor how long another candidate has served more than this node.
    record HolderFacts(
            String self,
            AddressClaims claims,
            @Nullable String preferred,
            boolean hasAddress,
            Duration vacantFor,
            boolean isHolderGone,
            Duration outrankedFor) {}

    private HolderRules() {}

    static HolderMove decide(HolderFacts facts) {
        AddressClaims claims = facts.claims();
        AddressClaims.AddressHolder holder = claims.holder();
        String self = facts.self();
        if (!claims.candidates().containsKey(self)) {
            return claims.isHeldBy(self) ? HolderMove.YIELD : HolderMove.WAIT;
        } else if (holder == null) {
            return facts.hasAddress()
                            || best(facts, "").equals(self)
                            || facts.vacantFor().compareTo(PRECEDENCE) >= 0
                    ? HolderMove.CLAIM
                    : HolderMove.WAIT;
        } else if (!claims.isHeldBy(self)) {
            return facts.isHolderGone() && best(facts, holder.name()).equals(self)
                    ? HolderMove.CLAIM
                    : HolderMove.WAIT;
        }
        if (claims.outranks(self)) {
            Duration patience =
                    claims.candidates().values().stream()
                                    .anyMatch(AddressClaims.AddressCandidate::primary)
                            ? PATIENCE
                            : PATIENCE_WITHOUT_PRIMARY;
            return facts.outrankedFor().compareTo(patience) >= 0
                    ? HolderMove.YIELD
                    : HolderMove.KEEP;
        }
        String best = best(facts, "");
        boolean isBetter =
                best.equals(facts.preferred()) || (holder.provisional() && isPrimary(claims, self));
        return isBetter && !best.equals(self) ? HolderMove.YIELD : HolderMove.KEEP;
    }

    private static boolean isPrimary(AddressClaims claims, String name) {
        AddressClaims.AddressCandidate candidate = claims.candidates().get(name);
        return candidate != null && candidate.primary();
    }

    /// If the holder is a standby, the loss of the primary's machine closes no connection to the
    /// address.
    private static String best(HolderFacts facts, String except) {
        return facts.claims().candidates().keySet().stream()
                .filter(name -> !name.equals(except))
                .min(
                        Comparator.comparingInt((String name) ->
                                        -Objects.requireNonNull(
                                                        facts.claims().candidates().get(name))
                                                .rank())
                                .thenComparing(name -> !name.equals(facts.preferred()))
                                .thenComparing(name -> isPrimary(facts.claims(), name))
                                .thenComparing(Comparator.naturalOrder()))
                .orElse("");
    }
}
