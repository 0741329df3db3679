package io.tamada.features.backup.diverged;

import io.tamada.command.DcsOptions;
import io.tamada.command.ShellWord;
import io.tamada.features.api.DivergedWalReport;
import io.tamada.features.api.DivergedWalReport.AbandonedDetails;
import io.tamada.features.api.DivergedWalReport.AbandonedTimeline;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.changes.CommitSummary;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.CatalogCache.CachedCatalog;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.postgres.diverged.KeptWal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Composes this member's [DivergedWalReport].
public record DivergedWalReporter(
        DivergedWalWatch watch,
        RepositoryConfig config,
        CatalogCache catalogs,
        String member,
        @Nullable Path agentConfigFile) {

    private static final Duration MAX_CATALOG_AGE = Duration.ofMinutes(1);
    private static final Duration CATALOG_TIMEOUT = Duration.ofSeconds(2);

    /// @param hasDetails whether the client may see the names of tables and files.
    public DivergedWalReport report(boolean hasDetails) throws IOException, InterruptedException {
        List<KeptWal> all = watch.kept();
        Catalog catalog = hasDetails && !all.isEmpty() ? catalog() : null;
        List<AbandonedTimeline> timelines = new ArrayList<>();
        for (KeptWal kept : all) {
            WalContents contents = watch.contentsOf(kept);
            CommitSummary commits = contents == null ? null : contents.commits();
            timelines.add(
                    new AbandonedTimeline(
                            kept.name(),
                            kept.timeline().id(),
                            kept.fork().toString(),
                            kept.bytes(),
                            kept.keptAt().plus(config.clusterConfig().divergedWal().maxAge()),
                            commits == null ? null : Long.valueOf(commits.transactions()),
                            commits == null ? null : commits.firstCommit(),
                            commits == null ? null : commits.lastCommit(),
                            LossText.regained(kept, watch.clusterHistory())
                                    + LossText.of(member, kept, contents),
                            hasDetails && commits != null
                                    ? details(kept, commits, catalog)
                                    : null));
        }
        return new DivergedWalReport(timelines);
    }

    /// Returns null unless the repository responds quickly.
    private @Nullable Catalog catalog() throws InterruptedException {
        if (config.settings().repository() == null) {
            return null;
        }
        CachedCatalog cached = catalogs.get(MAX_CATALOG_AGE, CATALOG_TIMEOUT);
        return cached.isCurrent() && cached.problem() == null ? cached.catalog() : null;
    }

    private AbandonedDetails details(KeptWal kept, CommitSummary commits, @Nullable Catalog catalog)
            throws IOException {
        String obstacle = DivergedRestore.whyNothingToRestore(kept, commits);
        if (obstacle == null && config.settings().repository() == null) {
            obstacle =
                    "The cluster has no backup repository, so Tamada cannot restore these transactions. A base backup from before the divergence can replay the WAL, and pg_waldump can read it.";
        } else if (obstacle == null && catalog != null) {
            // A gap in the archive is not reported, because the new leader may still be filling it.
            obstacle = DivergedRestore.timelineOf(kept).whyNoBackup(catalog);
        }
        return new AbandonedDetails(
                kept.directory().toString(),
                commits.tables(),
                obstacle == null ? command(kept) : null,
                obstacle);
    }

    private String command(KeptWal kept) {
        Path file = agentConfigFile;
        return "tamada%s restore --to-dir %s --diverged-wal %s"
                .formatted(
                        file == null || file.equals(DcsOptions.MACHINES_FILE)
                                ? ""
                                : " -c " + ShellWord.of(file),
                        ShellWord.of("/var/tmp/diverged-" + kept.name()),
                        ShellWord.of(kept.name()));
    }
}
