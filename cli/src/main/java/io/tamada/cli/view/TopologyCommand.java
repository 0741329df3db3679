package io.tamada.cli.view;

import io.tamada.command.Format;
import io.tamada.command.MemberRows;
import io.tamada.command.StoreCommand;
import io.tamada.command.StoreOptions;
import io.tamada.command.Watch;
import io.tamada.config.StoreSettings;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Who copies from whom.
@Command(
        name = "topology",
        description = "Show who copies from whom.",
        footer = {"", "Example: tamada -c /etc/patroni/config.yml topology"})
public final class TopologyCommand extends StoreCommand {

    @Parameters(arity = "0..*", paramLabel = "CLUSTER", description = "Names of clusters.")
    private List<String> scopes = new ArrayList<>();

    @Mixin private Watch watch = new Watch();

    @Override
    public void run(StoreOptions store) throws StoreOptions.Failure {
        StoreSettings settings = store.settings();
        List<String> wanted =
                scopes.isEmpty() ? List.of(StoreOptions.scope(null, settings)) : scopes;
        do {
            StringBuilder text = new StringBuilder(watch.clear());
            for (StoreOptions.Cluster cluster : StoreOptions.read(settings, wanted)) {
                text.append(new MemberRows(cluster).write(Format.TOPOLOGY, false));
            }
            print(text.toString());
        } while (watch.again());
    }
}
