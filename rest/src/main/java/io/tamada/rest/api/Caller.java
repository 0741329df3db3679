package io.tamada.rest.api;

import io.tamada.core.cluster.ConfigChange.Author;
import java.net.InetAddress;
import java.security.Principal;
import java.time.Instant;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The client of a request that has passed the access rule. A controller method receives it by
/// declaring a parameter of this type.
///
/// @param account anonymous for a public endpoint, unless reads require a login.
/// @param operator the unverified name in the header [#OPERATOR_HEADER], or null.
/// @param authorization the `Authorization` header, for requests to other members on the client's
///     behalf.
/// @param request the method and the path, such as `POST /restart`.
/// @param isStillAdmitted repeats the access check, for a response that lasts long.
public record Caller(
        InetAddress address,
        Account account,
        @Nullable String operator,
        @Nullable String authorization,
        String request,
        AuditNote audit,
        BooleanSupplier isStillAdmitted)
        implements Principal {

    /// The header in which `tamada` and the dashboard send the name of their user.
    public static final String OPERATOR_HEADER = "Tamada-Operator";

    private static final int MAX_NAME_LENGTH = 60;

    /// The name under which a change is recorded, such as `ann@db1 (10.0.0.7)`. The name of a
    /// token overrides the header.
    public String actor() {
        String name =
                account.verification() == Account.Verification.TOKEN
                        ? account.name()
                        : Objects.requireNonNullElse(operator, "").strip();
        if (name.isEmpty()) {
            return address.getHostAddress();
        }
        String shortened = name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH));
        String origin = " (" + address.getHostAddress() + ")";
        // A member that relays the request of a local command has already added this address.
        return shortened.endsWith(origin) ? shortened : shortened + origin;
    }

    /// Refuses the token of an operator, for a request that only members send to each other.
    ///
    /// @param alternative a sentence that says what to use instead.
    public void requireMember(String alternative) {
        if (account.verification() == Account.Verification.TOKEN) {
            throw new ProblemException(
                    403, "members_only", "Only members send this request. " + alternative);
        }
    }

    /// The OpenAPI generator knows that a [Principal] parameter is not part of the request.
    @Override
    public String getName() {
        return actor();
    }

    /// The actor, the request and the current time, for the configuration history and for events.
    public Author author() {
        return new Author(actor(), request, Instant.now().toEpochMilli());
    }

    /// The credentials are omitted.
    @Override
    public String toString() {
        return request + " from " + address.getHostAddress();
    }
}
