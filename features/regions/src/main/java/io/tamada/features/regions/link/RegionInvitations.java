package io.tamada.features.regions.link;

import io.tamada.command.DedicatedFiles;
import io.tamada.command.JoinCommandSource;
import io.tamada.command.JoinToken;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.text.Quoting;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.JoinTokenStore;
import io.tamada.features.api.link.RegionLink;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Issues and redeems the token with which the first node of a standby region is set up. The link
/// begins when the token is used, so an unused token retains no WAL.
public record RegionInvitations(FeatureContext context, LocalRegion region) {

    public static final String PATH = "/v1/region/invitations";

    private static final String DEFAULT_NAME = "origin";

    /// @param name the name of the new region.
    /// @param localName the name of this region. The default is its earlier name, or `origin`.
    public record InvitationRequest(@Nullable String name, @Nullable String localName) {}

    /// @param command the line to run as root on the first machine, which contains the token.
    public record RegionInvitation(String name, String command, Instant expiresAt) {
        @Override
        public String toString() {
            return name;
        }
    }

    public RegionInvitation invite(InvitationRequest request, String actor)
            throws UnavailableException {
        String name = checked("NAME", request.name());
        RegionConfig config = region.config();
        String localName =
                request.localName() == null
                        ? localName(config)
                        : checked("--local-name", request.localName());
        if (name.equals(localName)) {
            throw ProblemException.invalidRequest(
                    "NAME: found '%s', which is the name of this region, expected another name"
                            .formatted(name));
        }
        JoinCommandSource.JoinDetails details = details(name);
        requireUnlinked(config);
        ClusterView view = region.cluster().view();
        for (Member member : view.members()) {
            // A member of an earlier release would not stop when the other region is promoted.
            var _ = region.cluster().members().get(member, RegionStatus.PATH, RegionStatus.class);
        }
        String obstacle =
                config.link() != null
                        ? null
                        : Dependencies.of(view)
                                .conflict(ClusterResource.DATA, "A region cannot be added");
        ClusterConfig decoded = Objects.requireNonNull(view.config());
        if (obstacle != null) {
            throw RegionRules.conflict(obstacle);
        } else if (!decoded.postgres().usePgRewind() || !decoded.postgres().useSlots()) {
            throw RegionRules.conflict(
                    "A standby region needs pg_rewind and replication slots. Run tamada config edit -s postgresql.use_pg_rewind=true -s postgresql.use_slots=true.");
        }
        var _ =
                region.update(
                        actor,
                        it -> {
                            requireUnlinked(it);
                            it.json().withObject("/tamada/region").put("name", localName);
                        });
        JoinTokenStore.IssuedToken token =
                new JoinTokenStore(context).issue(JoinToken.ofRegion(name));
        return new RegionInvitation(name, token.before(details.command()), token.expiresAt());
    }

    /// Links the regions, and returns the secrets and the first configuration of the new one.
    /// Returns null if the token is unknown, wrong, used or expired.
    public JoinToken.@Nullable JoinResponse redeem(JoinToken.JoinRequest request)
            throws UnavailableException {
        String prefix = JoinToken.ofRegion("");
        ClusterView view = region.cluster().view();
        Member primary = view.runningPrimary();
        Upstream server = primary == null ? null : Upstream.ofConnUrl(primary.connUrl());
        if (server == null) {
            throw new UnavailableException("The cluster has no primary.");
        }
        JoinToken token =
                String.valueOf(request.node()).startsWith(prefix)
                        ? new JoinTokenStore(context).redeem(request)
                        : null;
        if (token == null) {
            return null;
        }
        String name = request.node().substring(prefix.length());
        Map<String, String> variables = new HashMap<>(details(name).variables());
        RegionConfig linked =
                region.update(
                        "",
                        config -> {
                            requireUnlinked(config);
                            RegionRules.link(
                                    config, UUID.randomUUID().toString(), localName(config), name);
                        });
        variables.put(
                JoinToken.STANDBY_CONFIG,
                linked.forStandby(LocalRegion.addresses(view), server.host(), server.port())
                        .json()
                        .toString());
        return token.seal(request.node(), variables);
    }

    private JoinCommandSource.JoinDetails details(String name) {
        Path file = context.configFile();
        JoinCommandSource.JoinDetails details =
                file == null || DedicatedFiles.isMarked(file)
                        ? null
                        : JoinCommandSource.installed()
                                .describeRegion(context.settings(), file, name);
        if (details == null) {
            throw RegionRules.conflict(
                    "Only a cluster that tamada setup has created can have a standby region. For any other cluster, configure standby_cluster.");
        }
        return details;
    }

    /// A link is replaced if the setup of its region has failed before the first contact.
    private static void requireUnlinked(RegionConfig config) {
        RegionLink link = config.link();
        if (link != null && !link.addresses().isEmpty()) {
            throw RegionRules.conflict(
                    "The cluster is already linked with the region %s, and can have only one other region. To replace that region, run tamada cluster region remove first."
                            .formatted(link.other()));
        } else if (config.isReadOnly()) {
            throw RegionRules.conflict(
                    "This is a standby cluster. Add the region to the cluster that it follows.");
        }
    }

    private static String localName(RegionConfig config) {
        return config.json().at("/tamada/region/name").asString(DEFAULT_NAME);
    }

    private static String checked(String where, @Nullable String text) {
        String name = Objects.requireNonNullElse(text, "").strip().toLowerCase(Locale.ROOT);
        if (!name.matches("[a-z][a-z0-9-]{0,31}")) {
            throw ProblemException.invalidRequest(
                    "%s: found '%.40s', expected up to 32 letters, digits and dashes that begin with a letter"
                            .formatted(where, Quoting.printable(name)));
        }
        return name;
    }
}
