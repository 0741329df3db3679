package io.tamada.chaos.regions;

import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.port.ClusterRecords;
import org.jspecify.annotations.Nullable;

/// A machine with its server, its agent, and the record that the agent keeps on its disk.
final class RegionNode implements ClusterRecords {

    final String name;
    final RegionCluster cluster;
    final RegionServer server;

    /// Null while the machine is turned off.
    @Nullable RegionAgent agent;

    private final RegionWorld world;
    private @Nullable ClusterRecord record;
    private @Nullable ClusterRecord recordAtBoot;

    RegionNode(RegionWorld world, RegionCluster cluster, String name, RegionWal wal) {
        this.world = world;
        this.cluster = cluster;
        this.name = name;
        this.server = new RegionServer(world, this, wal);
    }

    String apiUrl() {
        return "https://" + name;
    }

    void boot() {
        if (agent == null) {
            world.trace.line(name, "power", "on");
            recordAtBoot = record;
            agent = new RegionAgent(world, this);
        }
    }

    void losePower() {
        if (agent != null) {
            world.trace.line(name, "power", "off");
            agent.kill();
            agent = null;
            server.losePower();
        }
    }

    void wake() {
        if (agent != null) {
            agent.wake();
        }
    }

    /// Returns the features of the agent, or null until they have loaded.
    @Nullable RegionFeatures features() {
        return agent == null ? null : agent.features;
    }

    @Override
    public @Nullable ClusterRecord earlier() {
        return recordAtBoot;
    }

    @Override
    public void keep(ClusterRecord next) {
        record = next;
        wake();
    }

    @Override
    public @Nullable ClusterRecord durable() {
        return record;
    }
}
