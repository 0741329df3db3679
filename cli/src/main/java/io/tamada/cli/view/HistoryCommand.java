package io.tamada.cli.view;

import io.tamada.command.ClusterArgument;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.FormatOption;
import io.tamada.command.GroupedAs;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.rest.api.Unaudited;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Shows the timeline history, which has an entry for each failover and switchover.
@Unaudited
@GroupedAs(parent = "cluster", name = "history")
@Command(
        name = "history",
        description = {
            "Show past failovers and switchovers.",
            "The reason comes from PostgreSQL's timeline history, and is \"no recovery target specified\" for every ordinary promotion. To see why the leader changed, run tamada why."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada cluster history", "  tamada cluster history --format json"})
public final class HistoryCommand extends DcsCommand {

    @Mixin private ClusterArgument clusterArgument = new ClusterArgument();

    @Mixin private FormatOption output = new FormatOption();

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        ClusterView view = DcsOptions.read(store.settings(), clusterArgument.name).view();
        List<List<Object>> rows = new ArrayList<>();
        for (TimelineHistory.Entry entry : view.history().entries()) {
            rows.add(
                    List.of(
                            entry.timeline().id(),
                            entry.switchPoint().value(),
                            entry.reason(),
                            entry.at() == null ? "" : entry.at(),
                            entry.newLeader() == null ? "" : entry.newLeader()));
        }
        print(
                output.format()
                        .write(
                                "",
                                List.of("TL", "LSN", "Reason", "Timestamp", "New Leader"),
                                Set.of("TL", "LSN"),
                                rows,
                                true));
    }
}
