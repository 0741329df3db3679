package io.tamada.features.access;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.annotation.Status;
import io.tamada.command.RemoteCluster.ClientDescription;
import io.tamada.config.AgentSettings;
import io.tamada.features.access.TokenDocument.TokenList;
import io.tamada.features.api.RunningFeatures;
import io.tamada.platform.audit.AuditEntry;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Manages the access tokens, and shows the audit log.
@Controller
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class AccessController {

    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 500;

    /// @param entries the oldest first.
    record AuditEntryList(List<AuditEntry> entries) {}

    private final RunningFeatures features;

    AccessController(RunningFeatures features) {
        this.features = features;
    }

    /// Returns the name and the role of the client, and the name of the cluster.
    @Get(ClientDescription.PATH)
    @RequiresRole(AccessRole.VIEWER)
    ClientDescription describeClient(Caller caller) {
        AgentSettings settings = features.get(AccessFeature.class).context().settings();
        return new ClientDescription(
                caller.account().name(),
                caller.account().role().label(),
                settings.scope(),
                settings.namespace());
    }

    /// Lists the access tokens without their secrets.
    @Get(TokenDocument.PATH)
    @RequiresRole(AccessRole.ADMIN)
    TokenList listTokens() {
        return withEtcd(features, it -> new TokenList(it.tokens().documents()));
    }

    /// Creates an access token. Only this response contains its secret.
    @Post(TokenDocument.PATH)
    @RequiresRole(AccessRole.ADMIN)
    @Status(HttpStatus.CREATED)
    TokenDocument createToken(Caller caller, @Body TokenRequest request) {
        return withEtcd(features, it -> it.tokens().create(request, caller.actor()));
    }

    /// Revokes an access token, and responds with the remaining ones when no member accepts it.
    @Delete(TokenDocument.PATH + "/{name}")
    @RequiresRole(AccessRole.ADMIN)
    TokenList revokeToken(String name) {
        return withEtcd(
                features,
                it -> {
                    it.tokens().revoke(name);
                    return new TokenList(it.tokens().documents());
                });
    }

    /// Lists the latest entries of the audit log.
    ///
    /// @param limit the number of entries, from 1 to 500. The default is 100.
    @Get("/v1/audit")
    @RequiresRole(AccessRole.ADMIN)
    AuditEntryList listAuditEntries(@QueryValue("limit") @Nullable Integer limit) {
        int count = Objects.requireNonNullElse(limit, DEFAULT_LIMIT);
        if (count < 1 || count > MAX_LIMIT) {
            throw ProblemException.invalidRequest(
                    "limit: found %d, expected 1 to %d; tamada access audit exports the whole log"
                            .formatted(count, MAX_LIMIT));
        }
        return withEtcd(features, it -> new AuditEntryList(it.auditLog().read(_ -> true, count)));
    }

    interface EtcdWork<T> {
        T run(AccessFeature feature) throws IOException;
    }

    static <T> T withEtcd(RunningFeatures features, EtcdWork<T> work) {
        try {
            return work.run(features.get(AccessFeature.class));
        } catch (IOException failure) {
            throw ProblemException.unavailable(
                    "The request to etcd has failed: " + failure.getMessage());
        }
    }
}
