package io.tamada.features.clusters.changeover;

import io.tamada.features.clusters.host.HostModel;
import io.tamada.features.clusters.host.ModelHostedCluster;
import io.tamada.features.operations.ModelData;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/// Runs the statements of a confirmation in the clusters of a [HostModel].
final class ModelConfirmationSql extends ChangeoverConfirmation.ConfirmationSql {
    /// Whether the replaced cluster has its [LoginLock].
    boolean isLocked = true;

    private final HostModel model;

    ModelConfirmationSql(HostModel model) {
        this.model = model;
    }

    private ModelHostedCluster connect(ChangeoverCluster cluster) throws IOException {
        ModelHostedCluster hosted = model.cluster(cluster.name());
        if (hosted.servers.primary() == null) {
            throw new IOException("connection refused");
        }
        return hosted;
    }

    @Override
    boolean hasOwnArchive(ChangeoverCluster cluster) {
        return false;
    }

    @Override
    List<String> databases(ChangeoverCluster cluster) throws IOException {
        ModelHostedCluster hosted = connect(cluster);
        return Stream.concat(
                        hosted.databases().findValuesAsString("name").stream(),
                        hosted.servers.data().databases().stream())
                .toList();
    }

    @Override
    void drop(ChangeoverCluster cluster, String database) throws IOException {
        ModelHostedCluster hosted = connect(cluster);
        model.effect(() -> {
            hosted.databases().remove(database);
            hosted.servers.write(data -> data.with(ModelData.database(database), null));
        });
    }

    @Override
    boolean isLocked(ChangeoverCluster cluster) {
        return isLocked;
    }

    @Override
    void openForSuperusers(ChangeoverCluster cluster) {
        model.effect(() -> isLocked = false);
    }
}
