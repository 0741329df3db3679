package io.tamada.postgres.files;

import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterRecords;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.json.Json;
import io.tamada.platform.os.FileFailure;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Stores the cluster record in a file next to the data directory. A separate thread writes it,
/// because a hung disk must not block the HA loop.
///
/// The record is bound to the scope and the member name. A record with other names is ignored and
/// moved aside. It is used again when the configuration has those names again.
public final class ClusterRecordFile implements ClusterRecords, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterRecordFile.class);
    private static final String FILE = "cluster.json";
    private static final String PATRONIS_FILE = "patroni.dynamic.json";
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration LAST_WRITE_TIMEOUT = Duration.ofSeconds(2);

    private final Path file;
    private final Path dataDirectory;
    private final String scope;
    private final MemberName member;
    private final Runnable written;
    private final AtomicReference<@Nullable ClusterRecord> wanted = new AtomicReference<>();
    private final AtomicReference<@Nullable ClusterRecord> durable = new AtomicReference<>();
    private final Thread thread;
    private @Nullable ClusterRecord earlier;
    private @Nullable String configInData;
    private volatile boolean closed;

    /// @param written called whenever a record has reached the disk.
    public ClusterRecordFile(
            Path stateDirectory,
            Path dataDirectory,
            String scope,
            MemberName member,
            Runnable written) {
        this.file = stateDirectory.resolve(FILE);
        this.dataDirectory = dataDirectory;
        this.scope = scope;
        this.member = member;
        this.written = written;
        this.thread = Thread.ofPlatform().name("cluster-record").daemon().unstarted(this::write);
    }

    /// Reads the record of the previous run of the agent, and starts the writer thread.
    public void open() throws IOException {
        putAside(DurableFiles.readOrNull(file));
        String text = DurableFiles.readOrNull(file);
        earlier = text == null ? null : decode(text, file, scope, member);
        durable.set(earlier);
        wanted.set(earlier);
        String kept = DurableFiles.readOrNull(dataDirectory.resolve(PATRONIS_FILE));
        configInData = kept == null || kept.isBlank() ? null : kept;
        if (earlier != null && kept == null && Files.exists(dataDirectory.resolve("PG_VERSION"))) {
            earlier = withoutPause(earlier);
        }
        thread.start();
    }

    /// With Patroni, deleting the cluster's keys and `patroni.dynamic.json` ends a pause. Pigsty's
    /// point-in-time recovery relies on that. A pause that etcd still has applies in any case.
    private static ClusterRecord withoutPause(ClusterRecord record) {
        try {
            return record.configJson() != null
                            && Json.MAPPER.readTree(record.configJson())
                                    instanceof ObjectNode config
                            && config.remove("pause") != null
                    ? record.withConfigJson(config.toString())
                    : record;
        } catch (JacksonException _) {
            return record;
        }
    }

    /// Reads the stored record of a member without changing it. Returns null if there is no
    /// readable record.
    public static @Nullable ClusterRecord stored(
            Path stateDirectory, String scope, MemberName member) {
        Path file = stateDirectory.resolve(FILE);
        try {
            String text = DurableFiles.readOrNull(file);
            return text == null ? null : decode(text, file, scope, member);
        } catch (IOException unreadable) {
            LOG.warn("{} cannot be read: {}", file, unreadable.getMessage());
            return null;
        }
    }

    /// Moves the record of another member aside, and restores this member's own record if it was
    /// moved aside earlier.
    private void putAside(@Nullable String text) throws IOException {
        Owner owner = text == null ? null : ownerOf(text);
        Owner us = new Owner(scope, member.value());
        if (owner != null && !owner.equals(us)) {
            Path other = file.resolveSibling(owner.asideName());
            LOG.warn(
                    "{} is the cluster record of member {} in cluster {}, but the"
                            + " configuration names this member {} in cluster {} (the settings name and"
                            + " scope). The record is ignored and kept as {}. It is used again if you"
                            + " change the settings back",
                    file,
                    owner.member(),
                    owner.scope(),
                    us.member(),
                    us.scope(),
                    other.getFileName());
            move(file, other);
        }
        Path own = file.resolveSibling(us.asideName());
        if (Files.exists(own) && !Files.exists(file)) {
            LOG.info("Using {} again, because it is the cluster record of this member", own);
            move(own, file);
        }
    }

    private static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(Objects.requireNonNull(to.toAbsolutePath().getParent()));
    }

    /// The member that a record belongs to.
    private record Owner(String scope, String member) {

        String asideName() {
            return FILE + "." + encoded(member) + "@" + encoded(scope);
        }

        private static String encoded(String name) {
            return URLEncoder.encode(name, StandardCharsets.UTF_8);
        }
    }

    /// Returns null if the text names no owner.
    private static @Nullable Owner ownerOf(String text) {
        try {
            JsonNode json = Json.MAPPER.readTree(text);
            return json.path("scope").isString() && json.path("member").isString()
                    ? new Owner(json.get("scope").asString(""), json.get("member").asString(""))
                    : null;
        } catch (JacksonException unreadable) {
            return null;
        }
    }

    @Override
    public @Nullable ClusterRecord earlier() {
        return earlier;
    }

    @Override
    public @Nullable String configInData() {
        return configInData;
    }

    @Override
    public void keep(ClusterRecord record) {
        wanted.set(record);
        LockSupport.unpark(thread);
    }

    @Override
    public @Nullable ClusterRecord durable() {
        return durable.get();
    }

    /// Writes the pending record, unless the disk is too slow.
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
        try {
            thread.join(LAST_WRITE_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void write() {
        boolean complained = false;
        while (true) {
            ClusterRecord next = wanted.get();
            if (next == null || next.equals(durable.get())) {
                if (closed) {
                    return;
                }
                LockSupport.park(this);
                continue;
            }
            try {
                DurableFiles.replace(file, encode(next));
                durable.set(next);
                complained = false;
                keepForPatroni(next);
                written.run();
            } catch (IOException | RuntimeException failure) {
                if (!complained) {
                    complained = true;
                    LOG.warn(
                            "Cannot save the cluster record: {}",
                            failure instanceof IOException io
                                    ? FileFailure.text(io)
                                    : failure.toString());
                }
                if (closed) {
                    return;
                }
                LockSupport.parkNanos(this, RETRY.toNanos());
            }
        }
    }

    /// Writes the dynamic configuration where Patroni keeps it. Otherwise a Patroni agent that
    /// takes over, or a tool that reads the file, would find an old version. The file is written
    /// only while the server runs, because pg_rewind fails if a file that it has listed vanishes.
    private void keepForPatroni(ClusterRecord record) {
        String config = record.configJson();
        if (config == null || !Files.exists(dataDirectory.resolve("postmaster.pid"))) {
            return;
        }
        try {
            DurableFiles.replace(dataDirectory.resolve(PATRONIS_FILE), config);
        } catch (IOException failure) {
            LOG.warn("Cannot write {}: {}", PATRONIS_FILE, FileFailure.text(failure));
        }
    }

    private String encode(ClusterRecord record) {
        ObjectNode json = Json.MAPPER.createObjectNode();
        json.put("scope", scope);
        json.put("member", member.value());
        SystemIdentifier system = record.system();
        if (system != null) {
            json.put("system", system.value());
        }
        ObjectNode members = json.putObject("members");
        record.members().forEach(members::put);
        MemberName leader = record.leader();
        if (leader != null) {
            json.put("leader", leader.value());
        }
        if (record.leaderConnUrl() != null) {
            json.put("leader_conn_url", record.leaderConnUrl());
        }
        json.put("timeline", record.timeline().id());
        json.put("revision", record.revision());
        if (record.configJson() != null) {
            json.put("config", record.configJson());
        }
        json.put("failsafe_mode", record.failsafe().on());
        if (record.failsafe().released()) {
            json.put("released", true);
        }
        if (record.pinned()) {
            json.put("pinned", true);
        }
        json.put("ttl_ms", record.failsafe().ttl().toMillis());
        json.put("leader_optime", record.leaderState().optime().value());
        json.put("taken_timeline", record.leaderState().highestTimeline().id());
        SyncState sync = record.leaderState().sync();
        if (sync != null) {
            ObjectNode reported = json.putObject("sync");
            reported.put("leader", sync.leader());
            sync.standbys().forEach(reported.putArray("standbys")::add);
            reported.put("quorum", sync.quorum());
        }
        try {
            return Json.MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(json) + "\n";
        } catch (JacksonException impossible) {
            throw new IllegalStateException("a JSON tree can always be serialized", impossible);
        }
    }

    /// Returns null if the text is not a record of this member.
    private static @Nullable ClusterRecord decode(
            String text, Path file, String scope, MemberName member) {
        try {
            JsonNode json = Json.MAPPER.readTree(text);
            if (!scope.equals(json.path("scope").asString(""))
                    || !member.value().equals(json.path("member").asString(""))) {
                LOG.warn("Ignoring {}, because it is not the cluster record of this member", file);
                return null;
            }
            SortedMap<String, String> members = new TreeMap<>();
            for (Map.Entry<String, JsonNode> entry : json.path("members").properties()) {
                members.put(entry.getKey(), entry.getValue().asString(""));
            }
            return new ClusterRecord(
                    json.has("system")
                            ? new SystemIdentifier(json.get("system").asString(""))
                            : null,
                    members,
                    json.has("leader") ? new MemberName(json.get("leader").asString("")) : null,
                    json.has("leader_conn_url") ? json.get("leader_conn_url").asString("") : null,
                    new Timeline(json.path("timeline").asInt(1)),
                    json.path("revision").asLong(0),
                    json.has("config") ? json.get("config").asString("") : null,
                    new ClusterRecord.RecordedFailsafe(
                            json.path("failsafe_mode").asBoolean(false),
                            Duration.ofMillis(json.path("ttl_ms").asLong(0)),
                            json.path("released").asBoolean(false)),
                    leaderState(json),
                    json.path("pinned").asBoolean(false));
        } catch (JacksonException | IllegalArgumentException unreadable) {
            LOG.warn("{} cannot be read: {}", file, unreadable.getMessage());
            return null;
        }
    }

    private static ClusterRecord.LastLeaderState leaderState(JsonNode json) {
        JsonNode sync = json.path("sync");
        List<String> standbys = new ArrayList<>();
        sync.path("standbys").forEach(name -> standbys.add(name.asString("")));
        return new ClusterRecord.LastLeaderState(
                new Lsn(json.path("leader_optime").asLong(0)),
                sync.isObject()
                        ? new SyncState(
                                sync.path("leader").stringValue(null),
                                standbys,
                                sync.path("quorum").asInt(0))
                        : null,
                new Timeline(json.path("taken_timeline").asInt(1)));
    }
}
