package io.tamada.features.clusters.host;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.backup.shared.SharedRepository;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.platform.files.DurableFiles;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives each dedicated cluster a path in the host's repository, and removes that path some time
/// after the cluster has been destroyed.
public record InheritedBackups(HostMachine host) {

    private static final Logger LOG = LoggerFactory.getLogger(InheritedBackups.class);

    /// Returns null if the host has no repository. The ID keeps a later cluster of the same name
    /// away from these backups.
    private @Nullable String locationOf(String name, String id) throws IOException {
        String repository = host.backups().repositoryOf(host.config());
        return repository == null ? null : "%s/clusters/%s-%s".formatted(repository, name, id);
    }

    /// Sets up the backups of a cluster that has never had a repository. As long as the cluster
    /// uses that path, the setup is repeated whenever the keys or the options of the host change.
    public void setUp(DedicatedCluster cluster, Path config)
            throws IOException, InterruptedException {
        String location = locationOf(cluster.name(), cluster.id());
        if (location == null) {
            return;
        }
        SharedRepository backups = host.backups();
        String access = backups.accessOf(host.config());
        ClusterConfig own = host.nodeAt(config).config();
        // An earlier release records no access, so the present one is taken as the first.
        boolean hasChanged =
                cluster.backupAccess() != null && !access.equals(cluster.backupAccess());
        if (backups.isUnconfigured(own)
                || (hasChanged && location.equals(backups.repositoryOf(own)))) {
            host.updateCluster(cluster.id(), it -> it.withBackupLocation(location));
            SharedRepository.SetupInvocation setup = backups.prepareSetup(location);
            host.run(config, setup.arguments(), setup.variables());
            LOG.info("The dedicated cluster {} is backed up to {}", cluster.name(), location);
        }
        if (!access.equals(cluster.backupAccess())) {
            host.updateCluster(cluster.id(), it -> it.withBackupAccess(access));
        }
    }

    /// Keeps a copy of the list of backups that are to expire on this machine, and restores the
    /// list if etcd has lost it, as it does with `tamada cluster remove`.
    public ClusterInventory withKeptBackupsRestored(ClusterInventory stored) throws IOException {
        Path file = host.context().stateDirectory().resolve("clusters/kept-backups.json");
        List<ClusterInventory.DestroyedCluster> copy =
                ApiJson.parse(Objects.requireNonNullElse(DurableFiles.readOrNull(file), "[]"))
                        .valueStream()
                        .map(it -> ApiJson.convert(it, ClusterInventory.DestroyedCluster.class))
                        .toList();
        ClusterInventory inventory =
                stored.remembering(copy).equals(stored)
                        ? stored
                        : host.updateInventory(all -> all.remembering(copy));
        if (!inventory.withKeptBackups().equals(copy)) {
            Files.createDirectories(Objects.requireNonNull(file.getParent()));
            var _ = DurableFiles.replace(file, ApiJson.text(inventory.withKeptBackups()) + "\n");
        }
        return inventory;
    }

    public void expire(ClusterInventory.DestroyedCluster destroyed)
            throws IOException, InterruptedException {
        String location = destroyed.backupLocation();
        if (!location.equals(locationOf(destroyed.name(), destroyed.id()))) {
            LOG.warn(
                    "The backups in {} have expired, but are kept, because the host no longer uses that repository",
                    location);
        } else if (host.backups()
                .removeUnlessContinued(location, destroyed.name(), destroyed.destroyedAt())) {
            LOG.info("Removed the expired backups in {}", location);
        } else {
            LOG.warn(
                    "The backups in {} have expired, but are kept, because another cluster has added a backup",
                    location);
        }
        var _ = host.updateInventory(all -> all.withoutBackupsOf(destroyed.id()));
    }
}
