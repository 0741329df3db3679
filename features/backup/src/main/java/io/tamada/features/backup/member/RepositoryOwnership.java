package io.tamada.features.backup.member;

import io.tamada.config.AgentSettings;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.owner.OwnerRecord;
import io.tamada.features.backup.owner.OwnerRules;
import io.tamada.features.backup.owner.OwnerTokens;
import io.tamada.features.backup.report.ProofResult;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.CatalogReader;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.StanzaFiles;
import io.tamada.features.backup.settings.RepositorySettings;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Reads and writes the [OwnerRecord] of a repository, and collects the facts for [OwnerRules].
public final class RepositoryOwnership {

    /// The record in etcd that every setup of backups leaves.
    public static final String SETUP_RECORD = "before-setup";

    private final RepositoryConfig config;
    private final ClusterAccess cluster;
    private final Supplier<AgentSettings> agentSettings;
    private final MemberServer localServer;
    private final TokenStore tokens;
    private final BackupRecords records;

    /// Whether a release that records no owner has configured this member for a repository.
    private final boolean hasFormerScript;

    public RepositoryOwnership(
            RepositoryConfig config,
            ClusterAccess cluster,
            Supplier<AgentSettings> agentSettings,
            MemberServer localServer,
            TokenStore tokens,
            BackupRecords records) {
        this.config = config;
        this.cluster = cluster;
        this.agentSettings = agentSettings;
        this.localServer = localServer;
        this.tokens = tokens;
        this.records = records;

        this.hasFormerScript =
                config.number() == RepositoryNumber.FIRST
                        && ArchiveScript.ignoresOwner(localServer.settings().stateDirectory());
    }

    public TokenStore tokens() {
        return tokens;
    }

    /// Fails unless this cluster may write to the repository.
    public void require(PgBackRest pgBackRest) throws BackupException, InterruptedException {
        String refusal = refusal(pgBackRest);
        if (refusal != null) {
            throw new BackupException(refusal);
        }
    }

    /// Returns why this cluster may not write to the repository, or null if it may.
    public @Nullable String refusal(PgBackRest pgBackRest)
            throws BackupException, InterruptedException {
        OwnerRecord record = read(pgBackRest);
        if (isOwn(record)) {
            return null;
        }
        if (OwnerRules.passesTo(RegionLink.of(config.clusterConfig()), record)
                && cluster.isPrimaryLeader()) {
            return takeoverRefusal(pgBackRest);
        }
        String location = location(pgBackRest);
        OwnerTokens known = tokens.synchronize();
        boolean isInherited =
                record != null
                        && pgBackRest.config().repository().equals(config.settings().repository())
                        && cluster.isPrimaryLeader()
                        && OwnerRules.precedesLink(
                                RegionLink.of(config.clusterConfig()), record, known);
        String exclusion =
                record == null || isInherited
                        ? null
                        : OwnerRules.exclusion(config.number(), record, known, location);
        if (exclusion != null) {
            return exclusion;
        }
        boolean hasWritten =
                record != null
                        || !known.at(location).isEmpty()
                        || (known.equals(OwnerTokens.NONE)
                                && (hasFormerScript
                                        || tokens.find(SETUP_RECORD, JsonNode.class) != null));
        if (hasWritten && record == null && !cluster.isPrimaryLeader()) {
            // The leader runs a release that records no owner, and only a primary can compare WAL.
            return null;
        }
        Catalog catalog = new CatalogReader(pgBackRest).read();
        return OwnerRules.refusal(
                config.number(), catalog, localServer.applicant(hasWritten), location);
    }

    /// Returns why this cluster cannot replace the owner of the repository, or null if it can.
    public @Nullable String takeoverRefusal(PgBackRest pgBackRest)
            throws BackupException, InterruptedException {
        Catalog catalog = new CatalogReader(pgBackRest).read();
        return OwnerRules.takeoverRefusal(
                config.number(), catalog, localServer.applicant(false), location(pgBackRest));
    }

    /// Returns a refusal if the repository has a current token of the cluster's other repository. A
    /// takeover would then stop the archiving to that one.
    public @Nullable String aliasRefusal(PgBackRest pgBackRest)
            throws BackupException, InterruptedException {
        RepositoryNumber number = config.number().other();
        Repository other = RepositorySettings.repository(number, config.stored());
        OwnerRecord record = other == null ? null : read(pgBackRest);
        return other != null
                        && record != null
                        && tokens.sharedFor(number).at(other.location()).contains(record.token())
                ? "%s is another name for %s, the other repository of the cluster, or is a recent copy of it. Choose an empty location."
                        .formatted(location(pgBackRest), other.location())
                : null;
    }

    /// Whether the repository names this cluster as its owner.
    public boolean isOwner(PgBackRest pgBackRest) throws BackupException, InterruptedException {
        return isOwn(read(pgBackRest));
    }

    /// The record is read before the tokens, because a token is issued before it is written.
    private boolean isOwn(@Nullable OwnerRecord record) throws BackupException {
        return record != null && (tokens.local().own(record) || tokens.synchronize().own(record));
    }

    private static @Nullable OwnerRecord read(PgBackRest pgBackRest)
            throws BackupException, InterruptedException {
        String json = new StanzaFiles(pgBackRest).read(OwnerRecord.FILE, null);
        return json == null ? null : OwnerRecord.parse(json);
    }

    /// Names this cluster as the owner, whatever the repository has named before.
    ///
    /// @param token from [TokenStore#issue].
    public void write(PgBackRest pgBackRest, String token)
            throws BackupException, InterruptedException {
        RegionLink link = RegionLink.of(config.clusterConfig());
        var record =
                new OwnerRecord(
                        tokens.local().clusterId(),
                        token,
                        location(pgBackRest),
                        "%s (%s)"
                                .formatted(
                                        cluster.name(),
                                        agentSettings.get().postgresql().connectAddress()),
                        Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(),
                        link == null ? "" : link.identityOf(link.name()),
                        link == null || !link.mayAcceptWrites() ? 0 : link.term());
        new StanzaFiles(pgBackRest.guardedBy(null)).write(OwnerRecord.FILE, record);
    }

    private static String location(PgBackRest pgBackRest) {
        return pgBackRest.config().repository().location();
    }

    /// Returns the system identifier of the local server, which must be a primary.
    public String systemId() throws BackupException {
        return localServer.applicant(false).systemId();
    }

    /// Continues the repository with the major version that the primary runs now. The scheduler
    /// then finds no backup of that version, and takes a full one.
    public void adoptVersion(PgBackRest pgBackRest)
            throws BackupException, IOException, InterruptedException {
        var _ =
                localServer.runConnected(
                        pgBackRest, PgBackRest.SHORT_TIMEOUT, List.of("stanza-upgrade"));
        // The archive of the new version needs an owner before any WAL is accepted.
        write(pgBackRest, tokens.issue(location(pgBackRest), false));
        // The test restore has proven a backup of the other version.
        records.of(ProofResult.RECORD, ProofResult.class).remove();
    }
}
