package io.tamada.agent.run;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberProfile;
import io.tamada.core.port.ClusterStore.ReadResult;
import io.tamada.core.port.PeerProbe;
import io.tamada.core.slot.SlotName;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks on the first successful DCS read whether this member's name can be used. Two agents with
/// the same name would each treat the other's leader lock as their own, and of two members whose
/// names map to the same replication slot only one can stream. While the name is taken, the DCS is
/// reported as unreachable, so that the agent neither publishes, acquires the lock nor promotes.
public final class NameCheck {

    /// The probe runs only once per start of the agent, and a busy peer may be slow to respond.
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(NameCheck.class);

    private final MemberProfile self;
    private final PeerProbe peers;
    private final BooleanSupplier hasData;
    private boolean asked;
    private boolean warnedOfSlot;
    private @Nullable String taken;

    /// @param hasData whether a data directory exists. A slot name conflict does not prevent a
    ///     member with data from starting, because that member may be the leader.
    public NameCheck(MemberProfile self, PeerProbe peers, BooleanSupplier hasData) {
        this.self = self;
        this.peers = peers;
        this.hasData = hasData;
    }

    /// Returns why the name cannot be used, or null if it can or has not been checked yet.
    public @Nullable String taken() {
        return taken;
    }

    /// Returns the result of the DCS read, or an unreachable result if the name is taken.
    public ReadResult checked(ReadResult result) {
        if (result instanceof ReadResult.View(ClusterView view, _, _)) {
            if (!asked) {
                taken = whyTaken(view);
            }
            if (!warnedOfSlot) {
                checkSlot(view, !asked && !hasData.getAsBoolean());
            }
            asked = true;
        }
        return taken == null ? result : new ReadResult.Unreachable(taken);
    }

    private @Nullable String whyTaken(ClusterView view) {
        Member known = view.member(self.name());
        if (known == null
                || self.identity().equals(known.identity())
                || known.apiUrl().equals(self.apiUrl())) {
            return null;
        }
        PeerReport report = peers.query(List.of(known), PROBE_TIMEOUT).getFirst();
        return report instanceof PeerReport.Answered ? taken(self.name(), known.apiUrl()) : null;
    }

    /// @param isNew whether this member can still be renamed.
    private void checkSlot(ClusterView view, boolean isNew) {
        String shared = whySlotShared(view);
        if (shared == null) {
            return;
        }
        warnedOfSlot = true;
        if (isNew && taken == null) {
            taken = shared;
        } else {
            LOG.warn("{}", shared);
        }
    }

    private @Nullable String whySlotShared(ClusterView view) {
        ClusterConfig config = view.config();
        String slot = SlotName.of(self.name());
        for (Member other : view.members()) {
            if (!other.name().equals(self.name())
                    && SlotName.of(other.name()).equals(slot)
                    && (config == null || config.postgres().useSlots())) {
                return ("The members '%s' and '%s' map to the same replication slot, '%s', so"
                                + " only one of them can stream; give one of them another name (setting"
                                + " 'name')")
                        .formatted(self.name(), other.name(), slot);
            }
        }
        return null;
    }

    /// The message starts with the same words as Patroni's.
    public static String taken(MemberName name, String apiUrl) {
        return ("Can't start; there is already a node named '%s' running at %s; give this"
                        + " member another name (setting 'name')")
                .formatted(name, apiUrl);
    }
}
