package io.tamada.rest.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.tamada.platform.audit.AuditCategory;
import io.tamada.platform.audit.AuditDetails;
import io.tamada.platform.audit.AuditEntry;
import io.tamada.rest.api.AccessAuthority;
import io.tamada.rest.api.AccessPort;
import io.tamada.rest.api.Account;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.AuditNote;
import io.tamada.rest.api.Caller;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Records one request in the audit log. Entries are only queued, so a request never waits for
/// etcd.
final class RequestAudit {

    private final @Nullable AccessAuthority authority;
    private final RoutedRequest request;
    private final Account account;
    private final @Nullable AuditCategory category;
    private final boolean alsoRevealsPassword;
    private final AuditDetails details = new AuditDetails();
    private @Nullable AuditEntry entry;

    RequestAudit(AccessPort access, RoutedRequest request, EndpointRule rule, Account account) {
        this.authority = access.authority().get();
        this.request = request;
        this.account = account;
        this.category = rule.category(request.isRead());
        this.alsoRevealsPassword = rule.revealsPassword() && category == AuditCategory.CHANGE;
    }

    /// Records that the controller is about to run. The entry remains if the agent fails meanwhile.
    void begin(ByteBuffer body) {
        if (authority != null && category != null && isKnown()) {
            details.addFields(ApiJson.parse(request.charset().decode(body).toString()));
            authority.record(entry());
        }
    }

    /// Records the status of the response.
    void end(int status, AuditNote note) {
        if (authority == null) {
            return;
        }
        boolean isRefused = status >= 400 && (status < 500 || !isKnown());
        if (status == 401 || status == 403 || (category != null && !note.isOmitted())) {
            AuditEntry begun = entry();
            AuditCategory refusal =
                    isKnown() ? AuditCategory.REFUSED : AuditCategory.UNAUTHENTICATED;
            AuditEntry ended =
                    begun.with()
                            .category(isRefused ? refusal.label() : begun.category())
                            .details(note.details(begun.details()))
                            .result(result(status, isRefused))
                            .build();
            authority.record(ended);
            if (alsoRevealsPassword && status < 400) {
                authority.record(
                        ended.withId(AuditEntry.newId())
                                .withCategory(AuditCategory.PASSWORD.label()));
            }
        } else if (entry != null) {
            authority.withdraw(entry);
        }
    }

    private boolean isKnown() {
        return account.verification() != Account.Verification.NONE;
    }

    private static String result(int status, boolean isRefused) {
        if (status < 400) {
            return status == 202 ? "accepted" : "succeeded";
        }
        return "%s: %d %s"
                .formatted(
                        isRefused ? "refused" : "failed",
                        status,
                        HttpResponseStatus.valueOf(status).reasonPhrase());
    }

    private AuditEntry entry() {
        if (entry == null) {
            request.target().query().forEach(details::add);
            entry =
                    AuditEntry.begin(
                                    Objects.requireNonNullElse(category, AuditCategory.REFUSED),
                                    request.method() + " " + request.target().encodedEndpoint())
                            .actor(account.name().isEmpty() ? "anonymous" : account.name())
                            .verifiedBy(account.verification().label())
                            .claimedName(
                                    Objects.requireNonNullElse(
                                            request.header(Caller.OPERATOR_HEADER), ""))
                            .source(request.address().getHostAddress())
                            .details(details.text())
                            .build();
        }
        return entry;
    }
}
