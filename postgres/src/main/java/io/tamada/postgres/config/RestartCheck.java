package io.tamada.postgres.config;

import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.postgres.files.DirectoryWatch;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// Finds out whether the server would start again if it were stopped now. A running server does not
/// notice that a key, a library or a directory has changed since it started.
public final class RestartCheck {

    /// PostgreSQL does not start without these, and does not create them. Several are usually
    /// empty, so cleanup jobs remove them.
    private static final List<String> DIRECTORIES =
            List.of(
                    "pg_commit_ts",
                    "pg_logical/mappings",
                    "pg_logical/snapshots",
                    "pg_multixact/offsets",
                    "pg_notify",
                    "pg_replslot",
                    "pg_subtrans",
                    "pg_tblspc",
                    "pg_twophase",
                    "pg_wal",
                    "pg_xact");

    private final InstanceSettings settings;
    private final StateDirectory state;
    private final DirectoryWatch directory;
    private final LiveConfiguration configuration;
    private final ServerParameterCheck parameterCheck;

    RestartCheck(
            InstanceSettings settings,
            StateDirectory state,
            DirectoryWatch directory,
            LiveConfiguration configuration) {
        this.settings = settings;
        this.state = state;
        this.directory = directory;
        this.configuration = configuration;
        this.parameterCheck = new ServerParameterCheck(settings, state, "restart-check");
    }

    /// Runs the check. It does not touch the running server or its files.
    ///
    /// @return a sentence for each reason why the server would not start; empty if it would.
    /// @throws IOException if the check gives no result.
    @SuppressWarnings("MixedMutabilityReturnType")
    public List<String> whyNoStart() throws IOException, InterruptedException {
        Path data = settings.dataDirectory();
        if (!configuration.isKnown() || Files.notExists(data.resolve("PG_VERSION"))) {
            throw new IOException("the member has no data directory or no configuration yet");
        }
        String unusable = directory.whyNoStart();
        if (unusable != null) {
            return List.of(unusable);
        }
        List<String> reasons = new ArrayList<>();
        for (String name : DIRECTORIES) {
            if (!Files.isDirectory(data.resolve(name))) {
                reasons.add("the directory " + data.resolve(name) + " is missing");
            }
        }
        boolean isStandby = isStandby();
        PostgresSection wanted = configuration.dynamic().ofServer(isStandby);
        String lost =
                wanted.customConf() == null ? new BaseConfiguration(settings).whyLost() : null;
        if (lost != null) {
            reasons.add(lost);
        }
        String addresses = settings.listen().addresses();
        if (Arrays.stream(addresses.split(",", -1))
                .map(String::strip)
                .noneMatch(RestartCheck::canListenOn)) {
            reasons.add("postgresql.listen: " + addresses + " is not an address of this machine");
        }
        ServerParameters all = parameters(wanted);
        reasons.addAll(
                StartTrial.ofNextStart(
                        settings,
                        state.scratch(),
                        all.without(parameterCheck.refused(all.all())),
                        wanted,
                        isStandby));
        return reasons;
    }

    /// Returns a sentence for each configured parameter that is omitted, because the server does
    /// not know its name or rejects its value.
    public List<String> ignored() throws IOException, InterruptedException {
        PostgresSection wanted = configuration.dynamic().ofServer(isStandby());
        return List.copyOf(parameterCheck.refused(parameters(wanted).all()).values());
    }

    private boolean isStandby() {
        return Files.exists(settings.dataDirectory().resolve("standby.signal"));
    }

    private ServerParameters parameters(PostgresSection wanted)
            throws IOException, InterruptedException {
        return ServerParameters.of(settings, wanted, Map.of(), directory.serverMajor());
    }

    private static boolean canListenOn(String address) {
        if (address.isEmpty() || address.equals("*")) {
            return true;
        }
        try {
            return Arrays.stream(InetAddress.getAllByName(address)).anyMatch(RestartCheck::canBind);
        } catch (IOException unknownHost) {
            return false;
        }
    }

    private static boolean canBind(InetAddress address) {
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(address, 0));
            return true;
        } catch (IOException notLocal) {
            return false;
        }
    }
}
