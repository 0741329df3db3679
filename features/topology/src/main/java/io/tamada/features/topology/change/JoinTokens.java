package io.tamada.features.topology.change;

import io.tamada.command.JoinCommandSource;
import io.tamada.command.JoinToken;
import io.tamada.features.api.JoinTokenStore;
import io.tamada.rest.api.UnavailableException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Issues and redeems the tokens with which new nodes join.
public record JoinTokens(TopologySite site) {

    /// @param command the line to run as root on the new machine, which contains the token.
    public record JoinInvitation(String node, String command, Instant expiresAt) {
        @Override
        public String toString() {
            return node;
        }
    }

    /// Returns the unused token for this node, or a new one. Returns null if the nodes of this
    /// cluster are not created by `tamada setup`.
    public @Nullable JoinInvitation invite(String node, boolean isWitness)
            throws UnavailableException {
        JoinCommandSource.JoinDetails details = site.joinDetails();
        if (details == null) {
            return null;
        }
        JoinTokenStore.IssuedToken token = store().issue(node);
        return new JoinInvitation(
                node,
                token.before(
                        "%s --name %s%s"
                                .formatted(details.command(), node, isWitness ? " --witness" : "")),
                token.expiresAt());
    }

    /// Returns null if the token is unknown, wrong, used or expired.
    public JoinToken.@Nullable JoinResponse redeem(JoinToken.JoinRequest request)
            throws UnavailableException {
        JoinCommandSource.JoinDetails details = site.joinDetails();
        JoinToken token = details == null ? null : store().redeem(request);
        return details == null || token == null
                ? null
                : token.seal(request.node(), details.variables());
    }

    void revoke(String node) throws UnavailableException {
        store().revoke(node);
    }

    private JoinTokenStore store() {
        return new JoinTokenStore(site.context(), site.cluster());
    }
}
