package io.tamada.cli.setup;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The order in which the nodes of a Patroni cluster are migrated. The standbys come first, so that
/// clients are interrupted only once, by the switchover before the last node.
final class SwapOrder {

    private final String scope;
    private final ClusterView view;
    private final String self;
    private final List<Member> members;

    SwapOrder(String scope, ClusterView view, String self) {
        this.scope = scope;
        this.view = view;
        this.self = self;
        this.members = new ArrayList<>(view.members());
        members.sort(
                Comparator.comparing(this::leads).thenComparing(member -> member.name().value()));
    }

    private boolean leads(Member member) {
        return view.leader() != null && view.leader().name().equals(member.name());
    }

    /// Returns the members in migration order, and the commands to run on this node.
    ///
    /// @param patroni the unit of Patroni; null if it has none of its own.
    String text(@Nullable String patroni, NodeService tamada) {
        StringBuilder text =
                new StringBuilder("Migrate the members of cluster " + scope + " in this order:\n");
        int width = members.stream().mapToInt(m -> m.name().value().length()).max().orElse(1);
        for (Member member : members) {
            text.append(
                    "  %s  %-7s  %s%s%n"
                            .formatted(
                                    member.name().value()
                                            + " ".repeat(width - member.name().value().length()),
                                    leads(member) ? "leader" : "standby",
                                    member.isTamada() ? "Tamada" : "Patroni " + member.version(),
                                    isSelf(member) ? "  <- this node" : ""));
        }
        return text.append('\n').append(now(patroni, tamada)).toString();
    }

    private String now(@Nullable String patroni, NodeService tamada) {
        Member here = view.member(self);
        Member next =
                members.stream().filter(m -> !m.isTamada() && !isSelf(m)).findFirst().orElse(null);
        if (here != null && here.isTamada()) {
            return (next == null
                            ? "Every node runs Tamada.\n"
                            : "This node already runs Tamada. Next node: " + next.name() + ".\n")
                    + rollback(patroni, tamada);
        }
        if (view.leader() == null) {
            return "The cluster has no leader. Wait until it has one, and run this"
                    + " command again.\n";
        }
        boolean leads = here != null && leads(here);
        if (leads && next != null) {
            return "This node is the leader, so migrate it last. Next node: "
                    + next.name()
                    + ". Run this command here again when all other nodes run Tamada.\n";
        }
        StringBuilder text = new StringBuilder("Run these commands on this node:\n");
        if (leads && members.size() > 1) {
            line(
                    text,
                    tamada.command("switchover --leader " + self + " --yes"),
                    "interrupts clients briefly");
        }
        if (tamada.unit() == null || patroni == null) {
            line(text, "stop Patroni, and disable its automatic start", null);
        } else {
            line(text, "systemctl disable --now " + patroni, "also stops PostgreSQL");
        }
        line(text, tamada.start(), null);
        line(
                text,
                tamada.command("list"),
                next == null
                        ? "repeat until "
                                + self
                                + (members.size() > 1 ? " is streaming" : " is the leader")
                        : "when %s is streaming, continue with %s%s"
                                .formatted(
                                        self,
                                        next.name(),
                                        leads(next) ? ", which is the leader" : ""));
        return text + rollback(patroni, tamada);
    }

    private static String rollback(@Nullable String patroni, NodeService tamada) {
        if (tamada.unit() == null) {
            return "";
        }
        StringBuilder text =
                new StringBuilder(
                        "\nTo roll back to Patroni, run these commands on each node,"
                                + " standbys first:\n");
        line(text, "systemctl disable --now " + tamada.unit(), null);
        line(text, patroni == null ? "start Patroni" : "systemctl enable --now " + patroni, null);
        return text.toString();
    }

    private static void line(StringBuilder text, String command, @Nullable String why) {
        text.append("  ")
                .append(why == null ? command : "%-40s  # %s".formatted(command, why))
                .append('\n');
    }

    private boolean isSelf(Member member) {
        return member.name().value().equals(self);
    }
}
