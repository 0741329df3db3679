package io.tamada.features.backup.sheet;

import io.tamada.command.ShellWord;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.features.backup.repository.StorageType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// The text that lists what an operator must keep outside the cluster, and how to rebuild it.
///
/// @param options the options of `tamada setup` that reproduce the ports of this cluster.
/// @param isContainer whether the nodes are containers, which variables configure.
/// @param secret the cluster secret; empty if the cluster has none.
public record RecoverySheet(
        RepositoryNumber number,
        String cluster,
        Repository repository,
        RepositorySecrets secrets,
        String secret,
        String postgresMajor,
        List<String> options,
        boolean isContainer) {

    /// @param showsSecrets whether the command has the values of the secrets, or placeholders.
    public String text(boolean showsSecrets) {
        List<String> lines = new ArrayList<>();
        lines.add(
                "Recovery sheet of the cluster %s. Keep these things outside the cluster:"
                        .formatted(cluster));
        lines.add(
                "  - This sheet, and access to the repository %s."
                        .formatted(repository.location()));
        if (repository.usesIdentity()) {
            lines.add(
                    "  - The name of the role or the managed identity that may use it. The new nodes need that identity.");
        } else if (repository.type() == StorageType.S3) {
            lines.add("  - The S3 access key and its secret key.");
        } else if (repository.type() == StorageType.AZURE) {
            lines.add(
                    "  - The Azure account key, or a shared access signature that has not expired.");
        }
        if (!repository.caFile().isEmpty()) {
            lines.add(
                    "  - The CA certificate of the %s server, %s."
                            .formatted(repository.type().title(), repository.caFile()));
        }
        if (!secrets.passphrase().isEmpty()) {
            lines.add("  - The passphrase. Without it, the backups cannot be restored.");
        }
        if (secret.isEmpty()) {
            lines.add(
                    "  - The certificates of the servers, and the file that tamada.secret_file names.");
        } else {
            lines.add(
                    "  - The cluster secret, which is not in the repository. Without it, the rebuilt cluster gets a new");
            lines.add(
                    "    CA certificate, which locks out clients with sslmode=verify-full, and new passwords for its own roles.");
        }
        lines.add(
                "  - The configuration of one node, and a list of the extensions and locales in use.");
        lines.add(
                isContainer
                        ? "To rebuild the cluster, start containers of PostgreSQL %s with empty volumes, with their present variables\nexcept TAMADA_BACKUP_REPOSITORY, and with:"
                                .formatted(postgresMajor)
                        : "To rebuild the cluster, install Tamada, pgBackRest and PostgreSQL %s on a new machine, and run as root:"
                                .formatted(postgresMajor));
        variables(showsSecrets)
                .forEach((name, value) ->
                        lines.add(
                                (isContainer ? "  " : "  export ")
                                        + name
                                        + "="
                                        + ShellWord.of(value)));
        List<String> words = new ArrayList<>();
        if (isContainer) {
            lines.add("Then run in one of them:");
            words.addAll(
                    List.of(
                            "tamada",
                            "backup",
                            "setup",
                            "--to",
                            repository.location(),
                            "--take-over"));
        } else {
            words.addAll(
                    List.of(
                            "tamada",
                            "setup",
                            "--cluster",
                            cluster,
                            "--restore-from",
                            repository.location(),
                            "--backup-to",
                            "same"));
            words.addAll(options);
        }
        repository
                .settings()
                .forEach((name, value) ->
                        words.addAll(List.of("--" + name.replace('_', '-'), value)));
        if (isContainer && !secrets.passphrase().isEmpty()) {
            // Only the variables of the restore have the passphrase, so the command prompts for it.
            words.add("--encrypt");
        }
        lines.add("  " + words.stream().map(ShellWord::of).collect(Collectors.joining(" ")));
        lines.add(
                "This takes over the repository. For a rehearsal, %s."
                        .formatted(isContainer ? "omit that command" : "use --backup-to none"));
        if (!showsSecrets) {
            lines.add(
                    "To print this sheet with the secrets filled in, run: %s --show-secrets"
                            .formatted(number.command("backup recovery-sheet")));
        }
        return String.join("\n", lines) + "\n";
    }

    private Map<String, String> variables(boolean showsSecrets) {
        Map<String, String> variables = new LinkedHashMap<>();
        String prefix = isContainer ? "RESTORE_" : RepositorySecrets.VARIABLE_PREFIX;
        variables.put(isContainer ? "CLUSTER_SECRET" : "TAMADA_SECRET", secret);
        secrets.variables()
                .forEach((name, value) ->
                        variables.put(
                                name.replace(RepositorySecrets.VARIABLE_PREFIX, prefix), value));
        variables.values().removeIf(String::isEmpty);
        if (!showsSecrets) {
            variables.replaceAll((_, _) -> "...");
        }
        if (isContainer) {
            variables.put("RESTORE_FROM", repository.location());
            variables.put("RESTORE_CLUSTER", cluster);
            repository
                    .settings()
                    .forEach((name, value) ->
                            variables.put(prefix + name.toUpperCase(Locale.ROOT), value));
        }
        return variables;
    }

    @Override
    public String toString() {
        return "RecoverySheet[" + cluster + "]";
    }
}
