package io.tamada.features.upgrade;

import io.tamada.features.logical.ExtensionCopy;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Gives applications their extensions back, which `pg_upgrade` leaves to the superuser. The owners
/// are recorded in the new cluster's directory while the old version still runs.
final class ExtensionOwners {

    private static final String FILE = "tamada-extension-owners.json";

    private record OwnedExtension(String database, String name, String owner) {}

    private ExtensionOwners() {}

    static void record(UpgradeSite site) throws IOException, SqlFailure {
        List<OwnedExtension> all = new ArrayList<>();
        for (String database : site.databases()) {
            try (SqlSession session = site.connect(database)) {
                session.rows(
                                "SELECT extname, extowner::regrole::text FROM pg_extension WHERE extowner <> 10")
                        .forEach(row ->
                                all.add(new OwnedExtension(database, row.text(1), row.text(2))));
            }
        }
        DurableFiles.replace(site.directory().fresh().resolve(FILE), ApiJson.text(all));
    }

    /// A database or a role may have been dropped since.
    static void restore(UpgradeDirectory directory, NewClusterServer server)
            throws IOException, SqlFailure {
        Path file = directory.fresh().resolve(FILE);
        String text = Objects.requireNonNullElse(DurableFiles.readOrNull(file), "[]");
        Map<String, List<OwnedExtension>> byDatabase =
                Stream.of(ApiJson.read(text, OwnedExtension[].class))
                        .collect(Collectors.groupingBy(OwnedExtension::database));
        for (String database : byDatabase.isEmpty() ? List.<String>of() : server.databases()) {
            if (byDatabase.containsKey(database)) {
                try (SqlSession session = server.connect(database, UpgradeRules.LONG_TIMEOUT)) {
                    restore(byDatabase.get(database), session);
                }
            }
        }
        Files.deleteIfExists(file);
    }

    private static void restore(List<OwnedExtension> extensions, SqlSession session)
            throws SqlFailure {
        for (OwnedExtension extension : extensions) {
            if (session.row("SELECT to_regrole(?) IS NOT NULL", extension.owner()).isTrue(1)) {
                session.execute(
                        ExtensionCopy.newOwner(
                                SqlSession.literal(extension.name()),
                                SqlSession.literal(extension.owner())));
            }
        }
    }
}
