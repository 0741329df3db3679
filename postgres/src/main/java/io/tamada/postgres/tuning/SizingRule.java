package io.tamada.postgres.tuning;

import io.tamada.platform.settings.SettingType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Derives parameters from the resources of a node. The rule is pure, and sizes are in megabytes.
///
/// It never sets a parameter that must be at least as high on a standby as on the primary, such as
/// `max_connections`, so the members of a cluster can have different values.
public final class SizingRule {

    /// A parameter with its value, in the form that `SHOW` prints.
    public record Recommendation(String name, String value, String reason) {}

    /// @param warnings the limits that only the operator can change, each with its remedy.
    public record Sizing(List<Recommendation> parameters, List<String> warnings) {}

    /// The agent, etcd, PgBouncer and HAProxy need about this much.
    private static final long NODE_PROCESSES = 192;

    /// The private memory of a backend with its caches, before it sorts or hashes.
    private static final long BACKEND = 3;

    /// A backend that has touched all shared buffers has a page table of this fraction of them.
    private static final long PAGE_TABLE_RATIO = 512;

    /// A backend seldom touches more than 8 GB of them.
    private static final long MAX_PAGE_TABLE = 16;

    /// A backend that compiles a query loads LLVM, which needs about this much.
    private static final long JIT = 32;

    private static final long MAX_IDLE_HUGE_PAGES = 256;

    private static final long MIN_WORK_MEM_KB = 1024;
    private static final long MAX_WORK_MEM_KB = 256 << 10;
    private static final long WORK_MEM_STEP_KB = 256;

    private static final String OFF = "(?i)off|false|no|0";

    private final NodeResources node;
    private final Map<String, String> own;
    private final long usable;
    private final long ordinary;
    private final long connections;
    private final List<Recommendation> parameters = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private SizingRule(NodeResources node, Map<String, String> own) {
        this.node = node;
        this.own = own;
        // The second part is for backups and the operating system.
        long reserve = NODE_PROCESSES + Math.min(node.memoryMb() / 16, 2048);
        this.ordinary = Math.max(node.ordinaryMb() - reserve, 64);
        boolean refusesHugePages = own.getOrDefault("huge_pages", "").matches(OFF);
        this.usable = refusesHugePages ? ordinary : Math.max(node.memoryMb() - reserve, 64);
        this.connections = Math.max(1, ownNumber("max_connections", 100));
    }

    /// @param own the values that the user has set, by their names in lower case. The other
    ///     parameters leave room for them.
    public static Sizing of(NodeResources node, Map<String, String> own) {
        var rule = new SizingRule(node, own);
        long buffers = rule.sharedBuffers();
        long maintenance = rule.maintenance();
        long workers = rule.parallelism();
        // Only shared memory can use huge pages, and only if all of it fits into them.
        long rest =
                Math.min(
                        rule.usable - buffers,
                        buffers < node.hugePagesMb() ? rule.ordinary : rule.ordinary - buffers);
        rule.queryMemory(rest - maintenance, buffers, rule.connections + workers);
        rule.wal();
        return new Sizing(List.copyOf(rule.parameters), List.copyOf(rule.warnings));
    }

    /// Returns the size of the shared buffers that the server will have.
    private long sharedBuffers() {
        long left = usable - usable / 8 - connections * (BACKEND + 2 * MIN_WORK_MEM_KB / 1024);
        long buffers = Math.max(32, Math.clamp(left, usable / 8, usable / 4) / 16 * 16);
        String reason =
                left < usable / 4
                        ? "what %d connections leave of the %d MB for PostgreSQL"
                                .formatted(connections, usable)
                        : "a quarter of the %d MB for PostgreSQL".formatted(usable);
        // With huge_pages on, the server starts only if all its shared memory fits into them.
        long inHugePages = Math.max(128, node.hugePagesMb() * 7 / 8 - 64);
        if (inHugePages < buffers && !own.getOrDefault("huge_pages", "try").matches(OFF + "|try")) {
            buffers = inHugePages;
            reason = "huge_pages is on, and %d MB are reserved".formatted(node.hugePagesMb());
        }
        add("shared_buffers", size(buffers), reason);
        long actual = ownSize("shared_buffers", 8, buffers);
        long cached = ordinary + (actual < node.hugePagesMb() ? actual : 0);
        add(
                "effective_cache_size",
                size(Math.min(usable * 3 / 4, cached)),
                cached < usable * 3 / 4
                        ? "shared buffers and page cache, which cannot use huge pages"
                        : "shared buffers and page cache, three quarters of that memory");
        hugePages(actual, inHugePages);
        if (node.devShmMb() < usable / 4) {
            add(
                    "dynamic_shared_memory_type",
                    "sysv",
                    "/dev/shm has only %d MB, too little for parallel queries"
                            .formatted(node.devShmMb()));
        }
        return actual;
    }

    /// Reserved pages may be meant for another program, so only the operator can hand them to
    /// PostgreSQL.
    ///
    /// @param fitting the largest size of the shared buffers that fits into the reserved pages.
    private void hugePages(long buffers, long fitting) {
        long reserved = node.hugePagesMb();
        if (node.areHugePagesLimited() && (reserved == 0 || buffers > fitting)) {
            add(
                    "huge_pages",
                    "off",
                    "the server would crash at the cgroup's limit of %d MB".formatted(reserved));
        }
        boolean areUsed = buffers < reserved && !own.getOrDefault("huge_pages", "").matches(OFF);
        long idle = areUsed ? reserved - buffers : reserved;
        boolean areOfThisNode = node.memoryMb() - node.ordinaryMb() == reserved;
        if (areOfThisNode && idle > Math.max(reserved / 4, MAX_IDLE_HUGE_PAGES)) {
            warnings.add(
                    "PostgreSQL leaves %d of the %d MB of reserved huge pages idle. Unless another program uses them, set huge_pages to on, and either reserve %d MB or set shared_buffers to %s."
                            .formatted(idle, reserved, (buffers + 64) * 8 / 7, size(fitting)));
        }
    }

    /// Returns the memory of one maintenance command and all autovacuum workers.
    private long maintenance() {
        long command = Math.clamp(usable / 16, 16, 2048);
        add("maintenance_work_mem", size(command), "a sixteenth of the memory, at most 2 GB");
        command = ownSize("maintenance_work_mem", 1, command);
        long workers = Math.clamp(Math.min(node.processors() / 2, usable / 1024), 3, 8);
        add("autovacuum_max_workers", workers, "one for two processors and 1 GB, from 3 to 8");
        // By default, autovacuum follows the parameters of manual commands.
        long worker = command;
        if (!own.containsKey("maintenance_work_mem")) {
            worker = Math.clamp(usable / 64, 16, 1024);
            add(
                    "autovacuum_work_mem",
                    size(worker),
                    "a quarter of maintenance_work_mem, as several workers run");
        }
        if (!own.containsKey("vacuum_cost_limit")) {
            add(
                    "autovacuum_vacuum_cost_limit",
                    200L * Math.min(node.processors(), 10),
                    "200 for each processor, at most 2000");
        }
        worker =
                "-1".equals(own.get("autovacuum_work_mem"))
                        ? command
                        : ownSize("autovacuum_work_mem", 1, worker);
        return command + ownNumber("autovacuum_max_workers", workers) * worker;
    }

    /// Returns the number of parallel workers.
    private long parallelism() {
        long processes = ownNumber("max_worker_processes", 8);
        long workers = Math.min(node.processors(), processes);
        add(
                "max_parallel_workers",
                workers,
                "one for each processor, at most max_worker_processes");
        long each = Math.min(workers / 2, 4);
        add("max_parallel_workers_per_gather", each, "half of the parallel workers, at most 4");
        add("max_parallel_maintenance_workers", each, "half of the parallel workers, at most 4");
        if (node.processors() >= 2 * processes) {
            warnings.add(
                    "max_worker_processes lets parallel queries use only %d of %d processors, and must be the same on all members. To raise it, run: tamada config edit --pg max_worker_processes=%2$d"
                            .formatted(processes, node.processors()));
        }
        return ownNumber("max_parallel_workers", workers);
    }

    /// Divides the rest among the processes, of which each may sort and hash at the same time. A
    /// quarter stays free for the page cache and for larger queries.
    private void queryMemory(long rest, long buffers, long processes) {
        long eachKb =
                (rest
                                - processes
                                        * (BACKEND
                                                + Math.min(
                                                        buffers / PAGE_TABLE_RATIO,
                                                        MAX_PAGE_TABLE)))
                        * 1024
                        / processes;
        long shareKb = eachKb * 3 / 4 / 3;
        long workKb = Math.clamp(shareKb, MIN_WORK_MEM_KB, MAX_WORK_MEM_KB);
        workKb -= workKb % (workKb >= 8192 ? 1024 : WORK_MEM_STEP_KB);
        add(
                "work_mem",
                workKb % 1024 == 0 ? size(workKb / 1024) : workKb + "kB",
                "lets %d connections sort and hash at the same time".formatted(connections));
        if (shareKb < MIN_WORK_MEM_KB) {
            add("hash_mem_multiplier", 1, "the memory does not allow larger hash tables");
        }
        if (eachKb < JIT * 1024) {
            add("jit", "off", "the compiler would need more memory than a connection has");
        }
        if (eachKb < MIN_WORK_MEM_KB && own.containsKey("shared_buffers") && buffers > usable / 2) {
            warnings.add(
                    "Your shared_buffers of %s leaves too little of the %d MB of memory, so the server may be killed or fail to start. Lower or remove that value."
                            .formatted(size(buffers), node.memoryMb()));
        } else if (eachKb < MIN_WORK_MEM_KB) {
            warnings.add(
                    "%d MB of memory may not suffice if all %d connections are busy. Add memory, or lower max_connections and use the poolers."
                            .formatted(node.memoryMb(), connections));
        }
    }

    /// More WAL between checkpoints means fewer full-page writes, but a longer crash recovery.
    private void wal() {
        long byDisk = Math.min(node.diskMb() / 8, node.freeDiskMb() / 4);
        long byMemory = Math.clamp(node.memoryMb(), 1024, 16_384);
        long max = Long.highestOneBit(Math.clamp(byDisk, 256, byMemory));
        String reason =
                byDisk < byMemory
                        ? "at most an eighth of the disk and a quarter of its free space"
                        : "about the memory, from 1 to 16 GB, to limit crash recovery";
        // A server does not start unless both sizes hold two segments. One with large segments
        // therefore has its own min_wal_size.
        long ownMinimum = ownSize("min_wal_size", 1024, 0);
        if (max < ownMinimum) {
            max = ownMinimum;
            reason = "at least your min_wal_size";
        }
        add("max_wal_size", size(max), reason);
        max = ownSize("max_wal_size", 1024, max);
        add(
                "min_wal_size",
                size(Math.clamp(max / 16, 80, 1024)),
                "a sixteenth of max_wal_size is kept for reuse");
        add(
                "checkpoint_timeout",
                max >= 4096 ? "10min" : "5min",
                max >= 4096
                        ? "max_wal_size allows fewer checkpoints and full-page writes"
                        : "max_wal_size is too small for a longer interval");
    }

    private void add(String name, Object value, String reason) {
        parameters.add(new Recommendation(name, value.toString(), reason));
    }

    private long ownNumber(String name, long otherwise) {
        String value = own.getOrDefault(name, "").strip();
        return value.matches("\\d{1,6}") ? Long.parseLong(value) : otherwise;
    }

    /// @param unitKb the unit of a value that has none.
    private long ownSize(String name, long unitKb, long otherwise) {
        String value = own.getOrDefault(name, "").strip();
        return value.matches("\\d{1,10}")
                ? Long.parseLong(value) * unitKb / 1024
                : Objects.requireNonNullElse(SettingType.SIZE.parse(value), otherwise << 20) >> 20;
    }

    private static String size(long megabytes) {
        if (megabytes % 1024 != 0) {
            return megabytes + "MB";
        }
        return megabytes % (1 << 20) == 0 ? (megabytes >> 20) + "TB" : (megabytes >> 10) + "GB";
    }
}
