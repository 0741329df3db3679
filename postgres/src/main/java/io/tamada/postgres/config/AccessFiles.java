package io.tamada.postgres.config;

import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.text.Quoting;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Writes `pg_hba.conf` and `pg_ident.conf`, which say who may connect. What users have in them
/// stays where no list of the configuration replaces it.
public final class AccessFiles {

    private static final String HEADER = ConfigurationFiles.HEADER;

    private static final String HBA = "pg_hba.conf";
    private static final String ASIDE = "pg_hba.conf.tamada-open";

    private static final String IDENT = "pg_ident.conf";

    /// The suffix of the general rules while the list of a role replaces them.
    private static final String GENERAL = ".tamada-general";

    private static final String SCRAM = "scram-sha-256";

    /// The first version that keeps passwords so where nothing else is said.
    private static final int SCRAM_BY_DEFAULT = 14;

    private static final String ADMITTED = "# the bootstrap of this cluster is under way";
    private static final String ADMITTED_END = "# end of the bootstrap";

    private final InstanceSettings settings;

    AccessFiles(InstanceSettings settings) {
        this.settings = settings;
    }

    /// Returns the user's `pg_hba.conf` in a directory, or null if it has none. While client
    /// connections are blocked, and in a backup that was taken then, that file has another name.
    public static @Nullable String readUsersHba(Path directory) throws IOException {
        String general = DurableFiles.readOrNull(directory.resolve(HBA + GENERAL));
        return general != null ? general : readOpenHba(directory);
    }

    /// Returns the rules that apply while client connections are not blocked.
    static @Nullable String readOpenHba(Path directory) throws IOException {
        String aside = DurableFiles.readOrNull(directory.resolve(ASIDE));
        return aside != null ? aside : DurableFiles.readOrNull(directory.resolve(HBA));
    }

    /// Saves the general rules before the list of a role replaces them, and restores them for a
    /// role without a list. The server would otherwise keep the rules of its previous role.
    ///
    /// @return whether a file was restored.
    boolean prepareFor(ConfiguredRole role, PostgresSection general, ClientAdmission admission)
            throws IOException {
        Path hba = settings.configFiles().resolve(HBA);
        Path aside = hba.resolveSibling(ASIDE);
        Path ident = hba.resolveSibling(IDENT);
        List<String> ownHba = general.byRole().hbaOf(role);
        // The user's rules must not reach the server while client connections are blocked.
        boolean isAside =
                Files.exists(aside) || (admission == ClientAdmission.SHUT && ownHba.isEmpty());
        boolean restored = saveOrRestore(hba, isAside ? aside : hba, general.hba(), ownHba);
        return saveOrRestore(ident, ident, general.ident(), general.byRole().identOf(role))
                || restored;
    }

    /// @param place where the contents of the file are at present.
    private boolean saveOrRestore(Path file, Path place, List<String> general, List<String> ofRole)
            throws IOException {
        Path saved = file.resolveSibling(file.getFileName() + GENERAL);
        String text = DurableFiles.readOrNull(saved);
        if (!ofRole.isEmpty()) {
            if (!general.isEmpty()) {
                // If the general list is removed later, its last version stays in force.
                DurableFiles.rewrite(saved, textOf(file.getFileName().toString(), general));
            } else if (text == null) {
                supplyMissing(file);
                DurableFiles.replace(
                        saved, Objects.requireNonNullElse(DurableFiles.readOrNull(place), ""));
            }
            return false;
        }
        if (text == null) {
            return false;
        }
        boolean restored = general.isEmpty() && DurableFiles.rewrite(place, text);
        DurableFiles.remove(saved);
        return restored;
    }

    /// Writes the files that say who may connect.
    ///
    /// @return whether anything has changed.
    boolean write(
            ServerParameters parameters,
            PostgresSection dynamic,
            ClientAdmission admission,
            @Nullable String passwordless)
            throws IOException {
        String file = parameters.all().get("hba_file");
        boolean changed =
                admission == ClientAdmission.SHUT
                        ? blockConnections(file, dynamic)
                        : open(file, dynamic);
        changed |=
                lines(parameters.all().get("ident_file"), IDENT, settings.ident(), dynamic.ident());
        return admit(passwordless) || changed;
    }

    /// The local lines, or else the dynamic ones, or else what is there.
    private boolean lines(
            @Nullable String file, String ours, List<String> local, List<String> dynamic)
            throws IOException {
        Path path = settings.configFiles().resolve(ours);
        // A file that the user has named is the user's.
        if (file != null && !Path.of(file).equals(path)) {
            return false;
        }
        List<String> lines = local.isEmpty() ? dynamic : local;
        if (lines.isEmpty()) {
            return supplyMissing(path);
        }
        return DurableFiles.rewrite(path, textOf(ours, lines));
    }

    private String textOf(String name, List<String> lines) {
        return HEADER
                + (name.equals(HBA) ? AgentHbaLine.of(settings.roles().superuser()) : "")
                + String.join("\n", lines)
                + "\n";
    }

    private boolean open(@Nullable String file, PostgresSection dynamic) throws IOException {
        Path path = settings.configFiles().resolve(HBA);
        Path aside = path.resolveSibling(ASIDE);
        String kept = DurableFiles.readOrNull(aside);
        boolean changed = kept != null && DurableFiles.rewrite(path, kept);
        DurableFiles.remove(aside);
        return lines(file, HBA, settings.hba(), dynamic.hba()) || changed;
    }

    /// The users' file is put aside and comes back when the gate opens. A file of another name is
    /// not touched; rules that need the gate do without it then.
    private boolean blockConnections(@Nullable String file, PostgresSection dynamic)
            throws IOException {
        Path path = settings.configFiles().resolve(HBA);
        if (file != null && !Path.of(file).equals(path)) {
            return false;
        }
        Path aside = path.resolveSibling(ASIDE);
        List<String> lines = settings.hba().isEmpty() ? dynamic.hba() : settings.hba();
        if (lines.isEmpty() && !Files.exists(aside)) {
            supplyMissing(path);
            String users = DurableFiles.readOrNull(path);
            DurableFiles.replace(aside, users == null ? "" : users);
        }
        String whole = lines.isEmpty() ? DurableFiles.readOrNull(aside) : String.join("\n", lines);
        return DurableFiles.rewrite(
                path,
                HEADER
                        + AgentHbaLine.of(settings.roles().superuser())
                        + BlockingHba.of(
                                whole == null ? "" : whole,
                                settings.ownRoles(),
                                List.copyOf(settings.passwords().keySet()))
                        + BlockingHba.MARKER);
    }

    /// A restored backup has passwords of its own: until ours are set, the agent comes in without.
    private boolean admit(@Nullable String role) throws IOException {
        Path path = settings.configFiles().resolve(HBA);
        String text = DurableFiles.readOrNull(path);
        if (text == null) {
            return false;
        }
        int end = text.startsWith(ADMITTED) ? text.indexOf(ADMITTED_END) : -1;
        String rest = end < 0 ? text : text.substring(end + ADMITTED_END.length() + 1);
        String lines = "";
        if (role != null) {
            String name = Quoting.identifier(role);
            lines =
                    ADMITTED
                            + "\nlocal all "
                            + name
                            + " trust\nhost all "
                            + name
                            + " samehost trust\n"
                            + ADMITTED_END
                            + "\n";
        }
        return DurableFiles.rewrite(path, lines + rest);
    }

    /// Whether the lines that are there were written here, and a server has started with them.
    boolean hasOwnHba() throws IOException {
        String text = DurableFiles.readOrNull(settings.configFiles().resolve(HBA));
        return text != null && text.startsWith(HEADER);
    }

    private boolean supplyMissing(Path path) throws IOException {
        if (Files.exists(path)) {
            return false;
        }
        Path inData = settings.dataDirectory().resolve(path.getFileName());
        String text = Files.exists(inData) ? DurableFiles.readOrNull(inData) : null;
        return DurableFiles.rewrite(path, text == null ? HEADER : text);
    }

    /// Lines for a pg_hba.conf that our own initdb, or a restored backup, has left, where no list
    /// replaces it.
    public void appendAfterInitdb(PostgresSection dynamic, boolean isRestored) throws IOException {
        if (!settings.hba().isEmpty() || !dynamic.hba().isEmpty()) {
            return;
        }
        Path inData = settings.dataDirectory().resolve("pg_hba.conf");
        Path path = settings.configFiles().resolve("pg_hba.conf");
        if (!Files.exists(path)) {
            Files.copy(inData, path);
        }
        List<String> lines = new ArrayList<>(settings.bootstrap().hba());
        if (lines.isEmpty()) {
            // Without any list, members would be shut out from the first day on. Standbys ask for
            // failover slots in the database.
            String replication = role(settings.roles().replication());
            String method = passwordMethod(dynamic, isRestored);
            lines.add("host replication " + replication + " all " + method);
            lines.add(
                    "host "
                            + Quoting.identifier(settings.localAccess().database())
                            + " "
                            + role(settings.roles().forRewind())
                            + ","
                            + replication
                            + " all "
                            + method);
        }
        String text = DurableFiles.readOrNull(path);
        DurableFiles.rewrite(path, text + "\n" + String.join("\n", lines) + "\n");
    }

    /// How clients show their passwords. `md5` takes those that are kept either way, and is chosen
    /// where some are, or may be, kept in the old one.
    ///
    /// @param isRestored whether the cluster brings passwords along.
    public String passwordMethod(PostgresSection dynamic, boolean isRestored) throws IOException {
        String kept =
                ServerParameters.of(settings, dynamic.in(ConfiguredRole.PRIMARY), Map.of())
                        .all()
                        .getOrDefault("password_encryption", SCRAM);
        int major = ConfigurationFiles.major(settings);
        boolean mayBeOld =
                isRestored
                        || !kept.strip().equalsIgnoreCase(SCRAM)
                        || (major != 0 && major < SCRAM_BY_DEFAULT)
                        || settings.initdbOptions().stream()
                                .anyMatch(o -> o.startsWith("--auth") && o.endsWith("=md5"));
        return mayBeOld ? "md5" : SCRAM;
    }

    private static String role(InstanceSettings.DatabaseRole role) {
        return Quoting.identifier(role.name());
    }
}
