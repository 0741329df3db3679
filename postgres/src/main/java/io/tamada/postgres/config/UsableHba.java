package io.tamada.postgres.config;

import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps `pg_hba` lines that would prevent a start out of `pg_hba.conf`. A running server ignores
/// such a file, but would fail at its next restart.
final class UsableHba {

    private static final Logger LOG = LoggerFactory.getLogger(UsableHba.class);

    private final InstanceSettings settings;
    private final StateDirectory state;
    private final AccessFiles files;

    /// The last lines of each role that passed the trial start.
    private final Map<ConfiguredRole, List<String>> good = new EnumMap<>(ConfiguredRole.class);

    private final Map<ConfiguredRole, List<String>> checkedInAdvance =
            new EnumMap<>(ConfiguredRole.class);

    UsableHba(InstanceSettings settings, StateDirectory state, AccessFiles files) {
        this.settings = settings;
        this.state = state;
        this.files = files;
    }

    /// Returns the lines to write, or none if the file must stay unchanged. A new cluster has no
    /// generated file yet, so there an error is left to fail the first start.
    ///
    /// @param former the role that the file is assumed to be for, unless the file names one.
    List<String> lines(
            PostgresSection general,
            ConfiguredRole role,
            ConfiguredRole former,
            ServerParameters parameters)
            throws IOException, InterruptedException {
        List<String> wanted = general.in(role).hba();
        boolean isByRole = general.byRole().hasHba();
        String present =
                isByRole
                        ? Objects.requireNonNullElse(
                                AccessFiles.readOpenHba(settings.configFiles()), "")
                        : "";
        boolean isOfOtherRole = !general.in(roleOf(present, former)).hba().equals(wanted);
        List<String> wrong =
                isOfOtherRole || files.hasOwnHba() ? errors(general, role, parameters) : List.of();
        if (wrong.isEmpty()) {
            return isByRole && !wanted.isEmpty() ? marked(role, wanted) : wanted;
        }
        if (!isOfOtherRole) {
            LOG.error(
                    "{}; pg_hba.conf is left unchanged. Correct the lines with tamada config edit",
                    String.join("; ", wrong));
            return List.of();
        }
        // The rules of the previous role may admit clients that this role excludes.
        LOG.error(
                "{}; only the agents' roles can log in. Correct the lines with tamada config edit",
                String.join("; ", wrong));
        List<String> withPassword = List.copyOf(settings.passwords().keySet());
        return marked(
                role, BlockingHba.of(present, settings.ownRoles(), withPassword).lines().toList());
    }

    /// Checks the lines of every role that has its own, so that an error is logged before a
    /// failover, and a promotion needs no trial start.
    void checkInAdvance(PostgresSection general, ServerParameters parameters)
            throws IOException, InterruptedException {
        if (!general.byRole().hasHba()) {
            return;
        }
        for (ConfiguredRole role : ConfiguredRole.values()) {
            List<String> lines = general.in(role).hba();
            if (!lines.equals(checkedInAdvance.put(role, lines))) {
                for (String error : errors(general, role, parameters)) {
                    LOG.error(
                            "{}; a server that changes to the role {} would admit no clients",
                            error,
                            role.label());
                }
            }
        }
    }

    private List<String> errors(
            PostgresSection general, ConfiguredRole role, ServerParameters parameters)
            throws IOException, InterruptedException {
        PostgresSection wanted = general.in(role);
        List<String> wrong =
                wanted.hba().isEmpty() || good.containsValue(wanted.hba())
                        ? List.of()
                        : StartTrial.wrongHba(settings, state.scratch(), parameters, wanted);
        if (wrong.isEmpty()) {
            good.put(role, wanted.hba());
        }
        return wrong.stream().map(it -> RoleMessages.renamed(it, general.byRole(), role)).toList();
    }

    private static String marker(ConfiguredRole role) {
        return "# These are the rules of the role " + role.label() + ".";
    }

    private static List<String> marked(ConfiguredRole role, List<String> lines) {
        List<String> all = new ArrayList<>(List.of(marker(role)));
        all.addAll(lines);
        return all;
    }

    private static ConfiguredRole roleOf(String file, ConfiguredRole otherwise) {
        for (ConfiguredRole role : ConfiguredRole.values()) {
            if (file.contains(marker(role))) {
                return role;
            }
        }
        return otherwise;
    }
}
