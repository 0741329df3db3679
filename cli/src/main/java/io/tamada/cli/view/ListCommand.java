package io.tamada.cli.view;

import io.tamada.command.AbsentMembers;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.EtcdMembershipReader;
import io.tamada.command.FormatOption;
import io.tamada.command.LeaderChangeReader;
import io.tamada.command.MemberNameHint;
import io.tamada.command.MemberRows;
import io.tamada.command.StoreConnection;
import io.tamada.command.WatchOptions;
import io.tamada.config.DcsSettings;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.core.slot.SlotName;
import io.tamada.core.text.Quoting;
import io.tamada.rest.api.Unaudited;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists the members of one or more clusters.
@Unaudited
@Command(
        name = "list",
        aliases = "status",
        description = "List the members with their roles, states and lag. Alias: status.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada list",
            "  tamada list --extended --watch 5s",
            "  tamada list --format json"
        })
public final class ListCommand extends DcsCommand {

    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    @Parameters(
            arity = "0..*",
            paramLabel = "CLUSTER",
            description = "Names of the clusters. Default: scope in the configuration file.")
    private List<String> scopes = new ArrayList<>();

    @Option(
            names = {"-e", "--extended"},
            description =
                    "Show the columns for pending restarts, scheduled restarts and tags even if they are empty.")
    private boolean extended;

    @Option(
            names = {"-t", "--timestamp"},
            description = "Print the time above the table.")
    private boolean timestamp;

    @Option(
            names = "--site",
            paramLabel = "SITE",
            description = "Show only the members of this site. Default: all members.")
    private @Nullable String site;

    @Mixin private FormatOption output = new FormatOption();

    @Mixin private WatchOptions watch = new WatchOptions();

    private boolean isFirstRound = true;

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        DcsSettings settings = store.settings();
        List<String> wanted = scopes.isEmpty() ? List.of(DcsOptions.scope(null, settings)) : scopes;
        do {
            StringBuilder text = new StringBuilder(watch.clear());
            if (timestamp) {
                text.append(LocalDateTime.now(java.time.ZoneId.systemDefault()).format(STAMP));
                text.append('\n');
            }
            StoreConnection.shared(settings, () -> appendClusters(text, settings, wanted));
            print(text.toString());
            isFirstRound = false;
        } while (watch.again());
    }

    private void appendClusters(StringBuilder text, DcsSettings settings, List<String> wanted)
            throws DcsOptions.CommandException {
        for (DcsOptions.Cluster cluster : DcsOptions.readAll(settings, wanted)) {
            if (isFirstRound && cluster.view().members().isEmpty()) {
                warnAboutMemberName(settings, cluster.scope());
            }
            text.append(new MemberRows(cluster).write(output.format(), extended, site));
            if (output.format().isForPeople()) {
                LeaderChange change =
                        LeaderChangeReader.read(settings, cluster.scope(), cluster.view());
                if (change != null) {
                    text.append(' ').append(Quoting.printable(change.message())).append('\n');
                }
                text.append(warning(EtcdMembershipReader.read(settings), cluster));
            }
        }
    }

    /// A member's name in place of a cluster's would only show an empty, uninitialized cluster.
    private void warnAboutMemberName(DcsSettings settings, String name) {
        String hint = MemberNameHint.find(settings, name);
        if (hint != null) {
            warn(
                    "the argument is the name of a cluster, but %s; to list that cluster, run: tamada list"
                            .formatted(hint));
        }
    }

    private static String warning(@Nullable EtcdMembership etcd, DcsOptions.Cluster cluster) {
        EtcdVotes votes = etcd == null ? null : EtcdVotes.of(etcd);
        String why = votes == null ? "" : votes.whyNoFailureTolerated(cluster.view());
        StringBuilder text = new StringBuilder();
        if (!why.isEmpty()) {
            text.append(" The cluster cannot tolerate a node failure: ").append(why).append('\n');
        }
        Map<String, String> absent = new TreeMap<>();
        Stream.concat(
                        AbsentMembers.of(cluster.view(), List.of(), Instant.now())
                                .keySet()
                                .stream(),
                        votes == null ? Stream.empty() : votes.unreachable().stream())
                .forEach(name -> absent.put(SlotName.of(name), name));
        if (etcd != null) {
            // A slot's name has underscores where the node's name has hyphens.
            etcd.nodes().forEach(it -> absent.replace(SlotName.of(it.name()), it.name().value()));
        }
        for (String name : absent.values()) {
            text.append(' ').append(absence(etcd, name)).append('\n');
        }
        return text.toString();
    }

    /// A member without a managed etcd holds no vote, so nothing calls for its removal.
    private static String absence(@Nullable EtcdMembership etcd, String name) {
        if (etcd == null || !etcd.isManaged()) {
            return "The agent of %s is stopped, or cannot reach etcd".formatted(name);
        }
        return etcd.isMachineRunning(name)
                ? "The agent of %s is absent; %s".formatted(name, EtcdVotes.MACHINE_RUNS)
                : EtcdVotes.of(etcd).unreachableLine(name);
    }
}
