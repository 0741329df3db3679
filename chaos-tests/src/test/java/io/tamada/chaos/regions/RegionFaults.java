package io.tamada.chaos.regions;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Injects power losses, outages of etcd and network faults, each of which ends by itself.
final class RegionFaults {

    private enum RegionFault {
        REGION_LOSES_POWER,
        NODE_LOSES_POWER,
        ETCD_FAILS,
        PARTITION,
        WAL_STALLS,
        REQUESTS_ARE_LOST
    }

    private final RegionWorld world;
    private boolean isOver;

    RegionFaults(RegionWorld world) {
        this.world = world;
    }

    void begin() {
        world.after(
                world.upTo(50_000),
                () -> {
                    if (!isOver) {
                        injectOne();
                        begin();
                    }
                });
    }

    /// The operator also calls this, because a command is most vulnerable while it runs.
    void injectOne() {
        if (isOver) {
            return;
        }
        RegionFault fault = RegionFault.values()[world.random.nextInt(RegionFault.values().length)];
        RegionCluster cluster = world.anyCluster();
        RegionNode node = cluster.nodes.get(world.random.nextInt(cluster.nodes.size()));
        world.trace.line("fault", fault.name(), "begins");
        world.count("faults");
        Runnable repair =
                switch (fault) {
                    case REGION_LOSES_POWER -> {
                        cluster.nodes.forEach(RegionNode::losePower);
                        cluster.setEtcd(false);
                        yield () -> boot(cluster);
                    }
                    case NODE_LOSES_POWER -> {
                        node.losePower();
                        yield node::boot;
                    }
                    case ETCD_FAILS -> {
                        cluster.setEtcd(false);
                        yield () -> cluster.setEtcd(true);
                    }
                    case PARTITION -> {
                        world.isPartitioned = true;
                        yield () -> world.isPartitioned = false;
                    }
                    case WAL_STALLS -> {
                        world.withoutWal.add(node);
                        yield () -> world.withoutWal.remove(node);
                    }
                    case REQUESTS_ARE_LOST -> {
                        world.isLossy = true;
                        yield () -> world.isLossy = false;
                    }
                };
        world.after(
                world.upTo(world.random.nextInt(4) == 0 ? 8000 : 80_000),
                () -> {
                    world.trace.line("fault", fault.name(), "ends");
                    repair.run();
                });
    }

    /// Lets all members but one fall behind.
    void stallOthers(RegionCluster cluster, @Nullable RegionNode spared) {
        for (RegionNode node : cluster.nodes) {
            if (!isOver && !node.equals(spared)) {
                world.trace.line(node.name, "fault", "receives no WAL");
                world.withoutWal.add(node);
                world.after(Duration.ofSeconds(40), () -> world.withoutWal.remove(node));
            }
        }
    }

    void killPrimarySoon(RegionCluster cluster) {
        RegionNode primary = cluster.primary();
        world.after(
                world.upTo(2000),
                () -> {
                    if (primary != null) {
                        powerOff(primary);
                    }
                });
    }

    void powerOff(RegionNode node) {
        if (!isOver) {
            node.losePower();
            world.after(world.upTo(120_000), node::boot);
        }
    }

    /// Separates the regions for longer than an operator waits.
    void partition() {
        if (!isOver) {
            world.trace.line("fault", "PARTITION", "begins");
            world.isPartitioned = true;
            world.after(Duration.ofSeconds(100), () -> world.isPartitioned = false);
        }
    }

    private void boot(RegionCluster cluster) {
        cluster.nodes.forEach(node -> world.after(world.upTo(4000), node::boot));
        world.after(world.upTo(4000), () -> cluster.setEtcd(true));
    }

    /// Repairs everything.
    void end() {
        isOver = true;
        world.trace.line("fault", "all", "end");
        world.isPartitioned = false;
        world.isLossy = false;
        world.withoutWal.clear();
        boot(world.east);
        boot(world.west);
    }
}
